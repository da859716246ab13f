import { setTimeout as delay } from "node:timers/promises";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import type { Task } from "../cluster/task.ts";
import { CredentialsError } from "../report.ts";
import type { Target } from "./find-tasks.ts";
import { LogProblem } from "./log-file.ts";
import { endText } from "./end-text.ts";
import { note } from "./note.ts";
import { closeTask, type LogChoice, type OpenedTask, openTask, printNewOutput } from "./task-logs.ts";
import { pollMs, type Timeline } from "./timeline.ts";

/** Maximum number of tasks to follow. Each is polled once a second. */
export const maxTasks = 50;
/**
 * The delay between two requests for the task list is at least this factor times the duration of the last request. This limits
 * the load that a large list causes.
 */
const listDelayFactor = 20;

/**
 * The maximum number of terminated tasks to remember. They are remembered so that their logs are not printed twice when a new
 * master reports them again.
 */
const maxSeen = 10_000;

/** Prints new output, including that of tasks that start later. If the target is a single task, returns when it terminates. */
export async function follow(
  target: Target,
  known: readonly Task[],
  first: readonly OpenedTask[],
  timeline: Timeline,
  options: LogChoice,
): Promise<void> {
  const open = new Set<string>();
  let latest = new Map(known.filter((task) => target.includes(task)).map((task) => [task.id, task]));
  let seen = new Set(latest.keys());
  const begin = (one: OpenedTask): void => {
    const { id } = one.task;
    open.add(id);
    const state = (): Task | undefined => latest.get(id);
    void followTask(one, state, timeline).then(() => open.delete(id));
  };
  for (const one of first) if (!one.task.hasEnded) begin(one);
  for await (const listed of listings(options)) {
    latest = new Map(listed.filter((task) => target.includes(task)).map((task) => [task.id, task]));
    const added = [...latest.values()].filter(({ id }) => !seen.has(id)).slice(0, maxTasks - open.size);
    seen = new Set([...(seen.size > maxSeen ? [] : seen), ...latest.keys()]);
    timeline.isLabelled ||= [...latest.values()].filter(({ hasEnded }) => !hasEnded).length > 1;
    for (const task of added) begin(openTask(task, options));
    if (target.kind === "task" && open.size === 0) return;
  }
}

/** Copies a task's output unchanged until the timeline is needed, for example because a second instance has started. */
async function followTask(one: OpenedTask, state: () => Task | undefined, timeline: Timeline): Promise<void> {
  let ended: Task | undefined;
  // Get the task's state before reading its logs. If the state is terminal, the read then includes all of the task's output.
  const hasEnded = (): boolean => {
    const task = state();
    if (task?.hasEnded) ended = task;
    return ended !== undefined;
  };
  while (!timeline.isNeeded) {
    const isLast = hasEnded();
    for (const reading of one.readings) await printNewOutput(reading).catch(ignoreProblem);
    if (isLast) break;
    await delay(pollMs);
  }
  if (ended === undefined) await timeline.follow(one, hasEnded);
  await closeTask(one);
  if (ended) note(endText(ended, Date.now()));
}

/** Polls the cluster's tasks, and keeps retrying if the master does not respond. @throws CredentialsError */
async function* listings(options: LogChoice): AsyncGenerator<readonly Task[]> {
  let problem: string | undefined;
  for (;;) {
    const requestedAtMs = performance.now();
    const result = await clusterTasks(options).catch((error: Error) => {
      if (error instanceof CredentialsError) throw error;
      return error.message;
    });
    if (typeof result !== "string") yield result.tasks;
    else if (result !== problem) note(`${result.trimEnd()}. Retrying`);
    problem = typeof result === "string" ? result : undefined;
    await delay(Math.max(pollMs, (performance.now() - requestedAtMs) * listDelayFactor));
  }
}

/** Ignores an unresponsive agent, because the next poll retries. */
function ignoreProblem(error: unknown): void {
  if (!(error instanceof LogProblem)) throw error;
}
