// What /v1/jobs of Marathon answers, as far as it is printed, and how it is asked.
import { askUrl, shownUrl } from "@mesolite/net";
import { problemText } from "../cluster/error-text.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { noAnswer, wantsLogin } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

export interface Job {
  readonly id: string;
  readonly description?: string;
  readonly schedules: readonly Schedule[];
  readonly dependencies: readonly { readonly id: string }[];
  readonly activeRuns: readonly ActiveRun[];
  readonly history: History;
}

export interface Schedule {
  readonly id: string;
  readonly cron: string;
  readonly timezone: string;
  readonly enabled: boolean;
  /** Absent when it is disabled, or never due again. */
  readonly nextRunAt?: string;
}

export interface RunTask {
  readonly id: string;
  readonly status: string;
  readonly host?: string;
  readonly message?: string;
}

export interface ActiveRun {
  readonly id: string;
  readonly status: string;
  readonly createdAt: string;
  readonly tasks: readonly RunTask[];
  readonly isStopping?: boolean;
}

export interface FinishedRun {
  readonly id: string;
  readonly createdAt: string;
  readonly finishedAt: string;
  readonly taskCount: number;
  readonly lastTask?: RunTask;
  /** Why it ended before its task did. */
  readonly reason?: "stopped" | "startedTooLate";
}

export interface History {
  readonly successfulFinishedRuns: readonly FinishedRun[];
  readonly failedFinishedRuns: readonly FinishedRun[];
}

type Marathon = Pick<Addresses, "marathon">;

/** @param path below /v1/jobs. @throws CommandError with what Marathon says against it */
export async function askJobs<T>(
  { marathon }: Marathon,
  path: string,
  { method, body }: { readonly method?: "POST" | "PUT" | "DELETE"; readonly body?: unknown } = {},
): Promise<T> {
  const json = method && method !== "DELETE" ? JSON.stringify(body ?? {}) : undefined;
  const asked = askUrl(`${marathon}/v1/jobs${path}`, { json, method, trustsRedirects: true }).catch((error: unknown) => {
    throw new CommandError(noAnswer(error, shownUrl(marathon), "--marathon"));
  });
  const { status, text } = await asked;
  if (status === 401) throw new CommandError(wantsLogin(shownUrl(marathon), "--marathon", text));
  if (status === 404 && !text.includes("does not exist"))
    throw new CommandError(`${shownUrl(marathon)} does not support jobs: it is Apache Marathon, or an older release of Mesolite`);
  if (status === 404) throw new CommandError(`${problemText(text)}. Run "mesolite job" to list jobs`);
  if (status < 200 || status > 299) throw new CommandError(problemText(text));
  return (text === "" ? undefined : JSON.parse(text)) as T;
}

/** What of it is under way is ended. */
export function removeJob(addresses: Marathon, id: string): Promise<void> {
  return askJobs(addresses, `/${encodeURIComponent(id)}?stopCurrentJobRuns=true`, { method: "DELETE" });
}

/** A job with its runs, also those that are over. */
export function findJob(addresses: Marathon, id: string): Promise<Job> {
  return askJobs(addresses, `/${encodeURIComponent(id)}?embed=activeRuns&embed=history`);
}
