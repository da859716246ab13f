/** What the replicas of Compose services have written outside their volumes. The agents keep the files of an ended task in its sandbox. */
import { shellWord } from "@mesolite/base";
import { type AgentInfo, hasLiveTask, type Instance, isUnreachable } from "./instance.ts";

export interface LeftFiles extends Pick<Instance, "runSpecVersion" | "configVersion">, Pick<AgentInfo, "agentId" | "host"> {
  /** The ID of the first task that had these files, by which their agent knows them. */
  readonly filesId: string;
  /** The last task that had them. */
  readonly taskId: string;
  readonly replica: number;
  /** The directory that the agent has reported as data. */
  readonly dataPath?: string | undefined;
  readonly endedAtMs: number;
  /** The previous task had ended just before, so the machine may be the cause. */
  readonly isRepeated?: boolean | undefined;
}

/** The stored record of one replica, newest first. */
export interface ReplicaFiles {
  readonly appId: string;
  readonly replica: number;
  readonly left: readonly LeftFiles[];
}

export interface ContainerFiles {
  /** By app ID and replica. */
  readonly byApp: Map<string, Map<number, readonly LeftFiles[]>>;
  /** The files for whose machines the instances of an app are waiting. This map is not stored. */
  readonly awaited: Map<string, readonly (LeftFiles & { readonly untilMs: number })[]>;
}

/** The default of the agents' `--gc_delay`. */
export const filesLifetimeMs = 7 * 86_400_000;

export function newContainerFiles(records: readonly ReplicaFiles[]): ContainerFiles {
  const byApp = new Map<string, Map<number, readonly LeftFiles[]>>();
  for (const { appId, replica, left } of records)
    byApp.set(appId, (byApp.get(appId) ?? new Map<number, readonly LeftFiles[]>()).set(replica, left));
  return { byApp, awaited: new Map() };
}

/** Each instance gets its own directory, so that one download does not overwrite another. */
export function downloadCommand(taskId: string, path: string): string {
  return `mesolite cp ${shellWord(`${taskId}:${path}`)} files-${/instance-(\w+)/.exec(taskId)?.[1] ?? taskId}`;
}

export function filesIdOf({ task }: Instance): string | undefined {
  return task?.filesId ?? task?.id;
}

export function holdsFiles(instance: Instance): boolean {
  return hasLiveTask(instance) && !isUnreachable(instance);
}
