import type { JobWith } from "@mesolite/client";
import type { Addresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { marathonAt, required } from "../cluster/request.ts";

/** A job with its active and finished runs. */
export type Job = JobWith<"activeRuns" | "history">;

const embed = ["activeRuns", "history"] as const;

/** Waits for a request to the jobs API. @throws CommandError */
export function jobRequest<T>(request: Promise<T>): Promise<T> {
  return required(request, ({ code, status, server, body }) => {
    if (code === "routeNotFound") return `${server} does not support jobs: it is Apache Marathon`;
    return status === 404 ? `${problemText(body)}. Run "mesolite job" to list jobs` : problemText(body);
  });
}

/** Waits for a request of `mesolite run` or `mesolite queue`, whose routes Metronome lacks. */
export function queueRequest<T>(request: Promise<T>): Promise<T> {
  return required(request, ({ code, server, body }) =>
    code === "routeNotFound" || code === "methodNotAllowed"
      ? `${server} does not support this command: it is Apache Marathon`
      : problemText(body),
  );
}

export function listJobs({ marathon }: Addresses): Promise<readonly Job[]> {
  return jobRequest(marathonAt(marathon).jobs.list({ embed }));
}

export function findJob({ marathon }: Addresses, id: string): Promise<Job> {
  return jobRequest(marathonAt(marathon).jobs.get(id, { embed }));
}
