import type { JobWith } from "@mesolite/client";
import { queryOptions } from "@tanstack/react-query";
import { marathon } from "../client.ts";

/**
 * A job with its active runs. The query for the job list also embeds `historySummary`, and the query for one job also embeds
 * `history`.
 */
export type Job = JobWith<"activeRuns">;

/** The poll interval. Events already report all changes, so polling only serves to keep the relative times up to date. */
const pollMs = 15_000;

export const jobs = queryOptions({
  queryKey: ["jobs"],
  queryFn: ({ signal }) => marathon.jobs.list({ embed: ["activeRuns", "historySummary"], signal }),
  refetchInterval: pollMs,
});

export const jobQuery = (id: string) =>
  queryOptions({
    queryKey: ["jobs", id],
    queryFn: ({ signal }) => marathon.jobs.get(id, { embed: ["activeRuns", "history"], signal }),
    refetchInterval: pollMs,
  });

export const runNow = (id: string): Promise<unknown> => marathon.jobs.startRun(id);
export const stopRun = (id: string, runId: string): Promise<unknown> => marathon.jobs.stopRun(id, runId);
export const deleteJob = (id: string): Promise<unknown> => marathon.jobs.remove(id, { stopRuns: true });
