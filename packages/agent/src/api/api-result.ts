import type { UsagePeriod } from "@mesolite/api";
import type { ContentFormat, FilesResult, HttpReply, SetLoggingLevelResult } from "@mesolite/http-api";
import type { ContainerUsage } from "@mesolite/base";
import type { AgentEvent, ExecutorSubscribed } from "../state/event.ts";
import type { UsageSample } from "./monitoring/usage-sample.ts";
import type { UsageStore } from "./monitoring/usage-store.ts";
import type { ContainerCallResult } from "./operator/containers/container-call-result.ts";

/**
 * Asks the agent server to measure these containers and pass the results to `finish`, which builds the response. Containers that
 * are gone may be missing from the results.
 */
export interface UsageResult {
  readonly kind: "usage";
  readonly containerIds: readonly string[];
  readonly finish: (usages: ReadonlyMap<string, ContainerUsage>) => HttpReply;
}

/** Asks the agent server to pass a recent sample of all tasks, and the history, to `finish`, which builds the response. */
export interface SampleResult {
  readonly kind: "sample";
  readonly finish: (sample: UsageSample, stores: Readonly<Record<UsagePeriod, UsageStore>>) => HttpReply;
}

/** Asks the agent server to pass the used bytes of these volume directories to `finish`. Unmeasured ones are omitted. */
export interface VolumesResult {
  readonly kind: "volumes";
  readonly paths: readonly string[];
  /** Whether a user waits for the result, and expects it to include the latest writes. */
  readonly isFresh: boolean;
  /** @param contents by path, the volumes that are `partial`, `unused`, `mounted`, or old: `outdated`, `diverged` or `unchanged` */
  readonly finish: (
    sizes: ReadonlyMap<string, number | "missing">,
    contents: ReadonlyMap<string, string>,
    files?: ReadonlyMap<string, object | undefined>,
    diskProblemOf?: (path: string) => string | undefined,
  ) => HttpReply;
}

export interface TaskSandbox {
  readonly taskId: string;
  /** The virtual path. */
  readonly path: string;
  readonly endedAtMs?: number;
}

/** Asks the agent server to search task logs. */
export interface LogSearchResult {
  readonly kind: "searchLogs";
  /** Yields the tasks of an app or group that have run since a time, and undefined wherever the caller can pause. */
  readonly sandboxes: (appId: string, sinceMs: number) => Iterable<TaskSandbox | undefined>;
  /** The sandboxes of the tasks that ended earlier have been removed. */
  readonly keptSinceMs: number;
}

/** A valid call of a subscribed executor. The response is 202, or 503 if the core's queue is full. */
export interface ExecutorCallResult {
  readonly kind: "executorCall";
  /** The ID of the executor's event stream. */
  readonly streamId: string;
  /** Absent for a heartbeat. */
  readonly event?: Extract<AgentEvent, { kind: "executorUpdated" | "executorSpoke" }>;
}

/**
 * A result whose response is an event stream. The agent server generates the stream ID and passes it to the core in
 * `executorSubscribed`.
 */
export interface SubscribeExecutorResult extends Omit<ExecutorSubscribed, "kind" | "connection"> {
  readonly kind: "subscribeExecutor";
  readonly format: ContentFormat;
}

/** Asks the agent server to remove the unused images that the agent has pulled. */
interface PruneImagesResult {
  readonly kind: "pruneImages";
  readonly excludedImages: readonly string[];
}

export type ApiResult =
  | PruneImagesResult
  | HttpReply
  | ContainerCallResult
  | UsageResult
  | SampleResult
  | VolumesResult
  | LogSearchResult
  | FilesResult
  | SetLoggingLevelResult
  | ExecutorCallResult
  | SubscribeExecutorResult;
