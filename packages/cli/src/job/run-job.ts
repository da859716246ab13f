import { setTimeout as sleep } from "node:timers/promises";
import type { Explanation, FinishedJobRun } from "@mesolite/api";
import { spanText } from "@mesolite/base/span-text";
import { withMachineNames } from "@mesolite/client";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { print, writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { stderrLines } from "../explain/app-report.ts";
import { CommandError } from "../report.ts";
import { runSummary } from "./run-summary.ts";
import { findJob, jobRequest } from "./jobs-api.ts";

const pollMs = 500;
/** Delay before the first message that explains what the run is waiting for. */
const firstExplainMs = 3_000;
/** Interval for checking whether that reason has changed. */
const explainIntervalMs = 10_000;

export interface RunJobOptions extends Addresses {
  readonly wait: boolean;
  readonly resume?: true;
  readonly upload?: string;
}

/**
 * Starts a run and waits until it finishes.
 * @throws CommandError if the run fails
 */
export async function runJob(id: string, { wait, resume, upload, ...addresses }: RunJobOptions): Promise<void> {
  if (resume || upload !== undefined) {
    const job = await findJob(addresses, id);
    if (resume && !job.array && !job.run.outputs)
      throw new CommandError(`--resume needs an array or a job with outputs, and ${id} is neither`);
    if (upload !== undefined) await (await import("../run/local-files.ts")).replaceUpload(job, upload, addresses.marathon);
  }
  const { body: run } = await jobRequest(marathonAt(addresses.marathon).jobs.startRun(id, { resume }));
  await print(`Started run ${run.id} of ${id}\n`);
  if (wait) await withProgress("Waiting for the run to finish", () => waitForRun(id, run.id, addresses));
}

async function waitForRun(id: string, runId: string, addresses: Addresses): Promise<void> {
  let reportedKind = "";
  let explainAtMs = performance.now() + firstExplainMs;
  for (;;) {
    await sleep(pollMs);
    const job = await findJob(addresses, id);
    const { history } = job;
    const isThisRun = (one: FinishedJobRun): boolean => one.id === runId;
    const done = history.successfulFinishedRuns.find(isThisRun);
    if (done)
      return print(
        `The run succeeded after ${spanText(Date.parse(done.finishedAt) - Date.parse(done.createdAt))}. Run "mesolite logs ${id}${done.rankTasks ? " --rank 0" : ""}" to see its output\n`,
      );
    const failed = history.failedFinishedRuns.find(isThisRun);
    if (failed) throw new CommandError((job.array && runSummary(job, failed)) ?? (await failureText(id, failed, addresses)));
    if (performance.now() < explainAtMs) continue;
    const cause = (await explained(id, addresses))?.causes.find(({ kind }) => kind !== "nothingToLaunch");
    if (cause && cause.kind !== reportedKind)
      writeErr(`${[withMachineNames(cause.text), ...stderrLines(cause, id)].join("\n")}\n`);
    reportedKind = cause?.kind ?? "";
    explainAtMs = performance.now() + explainIntervalMs;
  }
}

async function failureText(id: string, { reason, lastTask }: FinishedJobRun, addresses: Addresses): Promise<string> {
  if (reason === "stopped") return "The run was stopped";
  if (reason === "timeLimit") return "The run was stopped because it reached its time limit";
  const cause = (await explained(id, addresses))?.causes.find((one) => "taskId" in one && one.taskId === lastTask?.id);
  const where = lastTask?.rank === undefined ? "" : ` in rank ${lastTask.rank}`;
  return [`The run failed${where}: ${lastTask?.message ?? "no message"}`, ...(cause ? stderrLines(cause, id) : [])].join("\n");
}

function explained(id: string, { marathon }: Addresses): Promise<Explanation | undefined> {
  return bestEffort(marathonAt(marathon).jobs.explain(id));
}
