import { useQueries } from "@tanstack/react-query";
import { useMemo, useRef } from "react";
import { marathon } from "./client.ts";
import type { Instance } from "./app.ts";

/** The current resource usage of an instance. */
export interface Usage {
  /** Undefined until there are two samples. */
  readonly cpus: number | undefined;
  readonly memMiB: number;
}

/** One container in an agent's /monitor/statistics. A command task's executor has the task's id. */
export interface Statistics {
  readonly executor_id: string;
  readonly statistics?: {
    /** Seconds since the epoch. */
    readonly timestamp: number;
    readonly cpus_user_time_secs?: number;
    readonly cpus_system_time_secs?: number;
    readonly mem_rss_bytes?: number;
    readonly mem_anon_bytes?: number;
  };
}

const pollMs = 5000;
/**
 * The maximum number of agents to query, because each needs a separate request. If an app runs on more agents, its usage on the
 * remaining agents is not shown.
 */
const maxAgents = 8;

/** Returns the usage of each instance by id, as measured by its agent. */
export function useUsage(instances: readonly Instance[]): ReadonlyMap<string, Usage> {
  const agents = [...new Set(instances.flatMap(({ slaveId }) => slaveId ?? []))].slice(0, maxAgents);
  const before = useRef<ReadonlyMap<string, Statistics>>(new Map());
  const last = useRef<ReadonlyMap<string, Usage>>(new Map());
  const results = useQueries({
    queries: agents.map((id) => ({
      queryKey: ["usage", id],
      queryFn: ({ signal }: { signal: AbortSignal }) =>
        marathon.connection.get<Statistics[]>(`/agents/${encodeURIComponent(id)}/monitor/statistics`, { signal }),
      refetchInterval: pollMs,
      staleTime: pollMs,
      gcTime: 0,
    })),
  });
  const stamp = results.map(({ dataUpdatedAt }) => dataUpdatedAt).join(" ");
  return useMemo(() => {
    const now = new Map(results.flatMap(({ data = [] }) => data.map((one) => [one.executor_id, one] as const)));
    last.current = new Map([...now].map(([id, one]) => [id, usageOf(before.current.get(id), one, last.current.get(id))]));
    before.current = now;
    return last.current;
    // oxlint-disable-next-line react-hooks/exhaustive-deps -- the results are new objects on every render; their timestamps show whether they changed
  }, [stamp]);
}

/**
 * Computes CPU usage from the processor time between two samples. If `now` is no newer than `before`, the CPU usage in `last` is
 * kept.
 */
export function usageOf(before: Statistics | undefined, now: Statistics, last: Usage | undefined): Usage {
  const memMiB = (now.statistics?.mem_anon_bytes ?? now.statistics?.mem_rss_bytes ?? 0) / 2 ** 20;
  const seconds = (now.statistics?.timestamp ?? 0) - (before?.statistics?.timestamp ?? 0);
  if (!before || seconds <= 0) return { cpus: last?.cpus, memMiB };
  return { cpus: Math.max(0, cpuSeconds(now) - cpuSeconds(before)) / seconds, memMiB };
}

function cpuSeconds({ statistics }: Statistics): number {
  return (statistics?.cpus_user_time_secs ?? 0) + (statistics?.cpus_system_time_secs ?? 0);
}
