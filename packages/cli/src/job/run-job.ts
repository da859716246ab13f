import { setTimeout as sleep } from "node:timers/promises";
import type { Explanation, FinishedJobRun } from "@mesolite/api";
import { spanText } from "@mesolite/base/span-text";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { print, writeErr } from "../terminal/print.ts";
import { stderrLines } from "../explain/app-report.ts";
import { CommandError } from "../report.ts";
import { findJob, jobRequest } from "./jobs-api.ts";

const pollMs = 500;
/** Who has waited for so long wants to know what for. */
const patienceMs = 3_000;
/** And what has changed after as long. */
const laterMs = 10_000;

/** Starts a run, and waits until it is over. @throws CommandError when it fails */
export async function runJob(id: string, { wait, ...addresses }: Addresses & { readonly wait: boolean }): Promise<void> {
  const { body: run } = await jobRequest(marathonAt(addresses.marathon).jobs.startRun(id));
  await print(`Started run ${run.id} of ${id}\n`);
  if (!wait) return;
  let told = "";
  let askAtMs = performance.now() + patienceMs;
  for (;;) {
    await sleep(pollMs);
    const { history } = await findJob(addresses, id);
    const isIt = (one: FinishedJobRun): boolean => one.id === run.id;
    const done = history.successfulFinishedRuns.find(isIt);
    if (done)
      return print(
        `The run succeeded after ${spanText(Date.parse(done.finishedAt) - Date.parse(done.createdAt))}. Run "mesolite logs ${id}" to see its output\n`,
      );
    const failed = history.failedFinishedRuns.find(isIt);
    if (failed) throw new CommandError(await failureText(id, failed, addresses));
    if (performance.now() < askAtMs) continue;
    const cause = (await explained(id, addresses))?.causes.find(({ kind }) => kind !== "nothingToLaunch");
    if (cause && cause.kind !== told) writeErr(`${[cause.text, ...stderrLines(cause, id)].join("\n")}\n`);
    told = cause?.kind ?? "";
    askAtMs = performance.now() + laterMs;
  }
}

async function failureText(id: string, { reason, lastTask }: FinishedJobRun, addresses: Addresses): Promise<string> {
  if (reason === "stopped") return "The run was stopped";
  const cause = (await explained(id, addresses))?.causes.find((one) => "taskId" in one && one.taskId === lastTask?.id);
  return [`The run failed: ${lastTask?.message ?? "no message"}`, ...(cause ? stderrLines(cause, id) : [])].join("\n");
}

function explained(id: string, { marathon }: Addresses): Promise<Explanation | undefined> {
  return bestEffort(marathonAt(marathon).jobs.explain(id));
}
