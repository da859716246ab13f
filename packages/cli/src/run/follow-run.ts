import { setTimeout as sleep } from "node:timers/promises";
import type { JobRun, JobRunTask } from "@mesolite/api";
import { ClientError, machineName, type MarathonClient } from "@mesolite/client";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { runSummary, progressText } from "../job/run-summary.ts";
import type { Job } from "../job/jobs-api.ts";
import { logFile, LogProblem } from "../logs/log-file.ts";
import { logOutput } from "../logs/log-output.ts";
import { note } from "../logs/note.ts";
import { cleanText } from "../terminal/print.ts";
import { forwardInput } from "./run-input.ts";
import { failureOf, hasExited, noExitStatus, type RunResult } from "./run-result.ts";
import { TaskOutput } from "./task-output.ts";
import { waitReason } from "./wait-reason.ts";

/** Short commands are polled often. The interval grows to the maximum within five seconds. */
const pollMs = { min: 25, max: 1_000 } as const;
/** After a keystroke, the output is polled at this interval for this long, so that the echo is immediate. */
const echoMs = { interval: 20, duration: 2_000, idleInterval: 200 } as const;
const firstExplainMs = 3_000;
const explainIntervalMs = 10_000;
/** How long to keep trying for the last output of a task. It covers a failover and the restart of an agent. */
const lastOutputMs = 60_000;

/** The same after an interrupt, when the output may be closed. */
const stoppedOutputMs = 3_000;

/** Repeats a request while no leader responds. @throws ClientError if the leader rejects it */
export async function throughFailover<T>(request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof ClientError) || (error.status >= 400 && error.status <= 500)) throw error;
      if (attempt === 2) note("Marathon does not respond. Retrying");
      await sleep(pollMs.max);
    }
  }
}

export interface FollowedRun {
  readonly jobId: string;
  /** Empty if Marathon had not registered yet. */
  readonly knownFrameworkId: string;
  readonly addresses: Addresses;
  /** Stops the run when it is aborted. */
  readonly stop: AbortSignal;
  /** Set if the command reads our standard input. */
  readonly input?: "pipe" | "terminal" | undefined;
}

/** Prints the output of every attempt of a one-off run, until the run has finished. */
export async function followRun({ jobId, knownFrameworkId, addresses, stop, input }: FollowedRun): Promise<RunResult> {
  const client = marathonAt(addresses.marathon);
  const startMs = performance.now();
  const pause = (): Promise<void> => sleep(Math.min(pollMs.max, Math.max(pollMs.min, (performance.now() - startMs) / 5)));
  const explain = waitReporter(client, jobId);
  const reportProgress = progressReporter(jobId);
  const copies = new Map<string, Promise<boolean>>();
  const latest = new Map<string, JobRunTask>();
  const preempted = new Set<string>();
  let [live, runId, frameworkId] = [new Set<string>(), "", knownFrameworkId];
  const stateOf = (task: JobRunTask) => (): TaskState => ({ ...task, ...latest.get(task.id), isLive: live.has(task.id) });
  let typedAtMs = -Infinity;
  let reader: string | undefined;
  let inputProblem: string | undefined;
  const echoPause = async (): Promise<void> => {
    const endMs = performance.now() + echoMs.idleInterval;
    do await sleep(echoMs.interval);
    while (performance.now() < endMs && performance.now() > typedAtMs + echoMs.duration);
  };
  const attach = async (taskId: string): Promise<void> => {
    reader = taskId;
    const onInput = (): void => void (typedAtMs = performance.now());
    const problem = await forwardInput(taskId, addresses, input === "terminal", onInput).catch((error: Error) => error.message);
    if (live.has(taskId)) inputProblem = problem;
  };
  for (; ; await pause()) {
    const job = await throughFailover(() => client.jobs.get(jobId, { embed: ["activeRuns", "history"] }));
    const { id, tasks, result, isStopping, ranks } = progressOf(job, runId);
    runId = id;
    live = new Set(tasks.filter(({ completedAt }) => completedAt === null).map((task) => task.id));
    for (const task of tasks) latest.set(task.id, task);
    const started = tasks.find((task) => live.has(task.id) && task.status === "TASK_RUNNING");
    if (input && started && reader === undefined) void attach(started.id);
    if (reader !== undefined && !live.has(reader) && !result)
      inputProblem ??= "the run was interrupted, and cannot read its input again";
    if (job.array && ranks) reportProgress(progressText(ranks, isStopping === true));
    for (const task of job.array ? [] : tasks) {
      frameworkId ||= (await throughFailover(() => client.info())).frameworkId ?? "";
      if (!copies.has(task.id))
        copies.set(
          task.id,
          copyOutput(outputsOf(task, job, frameworkId, addresses), stateOf(task), input === "terminal" ? echoPause : pause),
        );
      if (!task.isPreempted || preempted.has(task.id)) continue;
      preempted.add(task.id);
      note(
        `${cleanText(task.message ?? "Preempted")}. The run is queued again, and will start ${job.run.outputs ? "with its saved outputs" : "from the beginning"}`,
      );
    }
    if (result && job.array) return result;
    if (result) {
      if (stop.aborted) return Promise.race([Promise.allSettled(copies.values()), sleep(stoppedOutputMs)]).then(() => result);
      const lastAttempt = new Map(tasks.map((task) => [task.rank, task.id]));
      const isComplete = (await Promise.all([...lastAttempt.values()].map(async (taskId) => copies.get(taskId)))).every(Boolean);
      await Promise.all(copies.values());
      if (inputProblem !== undefined) return { exitStatus: noExitStatus, problem: inputProblem };
      if (isComplete || result.exitStatus !== 0) return result;
      return { exitStatus: noExitStatus, problem: "the run has succeeded, but its output is incomplete" };
    }
    if ((stop.aborted || inputProblem !== undefined) && !isStopping) await bestEffort(client.jobs.stopRun(jobId, runId));
    else await explain(!started && !isStopping && !(job.array && tasks.length > 0));
  }
}

type TaskState = JobRunTask & { readonly isLive: boolean };

interface Progress {
  readonly id: string;
  readonly tasks: readonly JobRunTask[];
  readonly isStopping?: true | undefined;
  readonly ranks?: JobRun["ranks"];
  readonly result?: RunResult;
}

/** @param runId empty until the ID of the job's only run is known */
function progressOf(job: Job, runId: string): Progress {
  const { activeRuns, history } = job;
  const isOwn = ({ id }: { readonly id: string }): boolean => runId === "" || id === runId;
  const active = activeRuns.find(isOwn);
  if (active) return active;
  const succeeded = history.successfulFinishedRuns.find(isOwn);
  const run = succeeded ?? history.failedFinishedRuns.find(isOwn);
  if (!run) return { id: runId, tasks: [], result: { exitStatus: noExitStatus, problem: "the run no longer exists" } };
  const tasks = run.rankTasks ?? (run.lastTask ? [run.lastTask] : []);
  const { exitStatus, problem }: RunResult = succeeded ? { exitStatus: 0 } : failureOf(run);
  return {
    id: run.id,
    tasks,
    result: { exitStatus, problem: [problem, runSummary(job, run)].filter(Boolean).join(". ") || undefined },
  };
}

function outputsOf(
  { id, agentId = "", rank }: JobRunTask,
  { parallelism = 1, run }: Job,
  frameworkId: string,
  addresses: Addresses,
): TaskOutput[] {
  return (["stdout", "stderr"] as const).map((name) => {
    const file = logFile({ id, executorId: id, frameworkId, agentId }, name, addresses);
    // A program on a terminal needs its control sequences.
    const output = logOutput({ to: process[name], isTerminal: process[name].isTTY && !run.tty, isRed: false });
    return new TaskOutput(file, output, parallelism > 1 ? String(rank) : undefined);
  });
}

/** Each task is copied independently, so that a lost agent delays no other output. @returns whether the output is complete */
async function copyOutput(outputs: readonly TaskOutput[], state: () => TaskState, pause: () => Promise<void>): Promise<boolean> {
  for (let deadlineMs = Infinity; ; await pause()) {
    // A read that starts after the task has terminated includes all its output.
    const task = state();
    const problem = (await Promise.all(outputs.map((output) => output.copy()))).find(Boolean);
    if (task.isLive) continue;
    // A task without an exit status has never started or was lost with its agent, so it may have no logs.
    const timeoutMs = task.status === "TASK_FINISHED" || hasExited(task) ? lastOutputMs : 0;
    deadlineMs = Math.min(deadlineMs, performance.now() + timeoutMs);
    const isFinal = performance.now() >= deadlineMs || (problem instanceof LogProblem && problem.isForbidden);
    if (problem && !isFinal) continue;
    for (const output of outputs) await output.end().catch(() => {}); // The command handles a closed output.
    if (problem && (timeoutMs > 0 || problem instanceof LogProblem))
      note(`cannot read all output of the task on ${machineName(task.host ?? "its agent")}: ${problem.message}`);
    return !problem;
  }
}

function progressReporter(jobId: string): (text: string) => void {
  let [reported, dueAtMs] = ["", performance.now() + firstExplainMs];
  return (text) => {
    if (text === reported || performance.now() < dueAtMs) return;
    [reported, dueAtMs] = [text, performance.now() + explainIntervalMs];
    note(`${jobId}: ${text}`);
  };
}

/** Returns a function that reports why the run waits, whenever the reason has changed. */
function waitReporter(client: MarathonClient, jobId: string): (isWaiting: boolean) => Promise<void> {
  let [reported, dueAtMs] = ["", performance.now() + firstExplainMs];
  return async (isWaiting) => {
    if (!isWaiting) [reported, dueAtMs] = ["", performance.now() + firstExplainMs];
    if (performance.now() < dueAtMs) return;
    const explanation = await bestEffort(client.jobs.explain(jobId));
    dueAtMs = performance.now() + explainIntervalMs;
    if (explanation?.runId === undefined) return;
    const { key, text } = waitReason(explanation);
    if (key !== reported && key !== "") note(`${jobId} is waiting: ${cleanText(text)}`);
    reported = key;
  };
}
