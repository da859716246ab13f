import { setTimeout as delay } from "node:timers/promises";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { shortId, type Task } from "../cluster/task.ts";
import type { Target } from "./find-tasks.ts";
import { LogProblem } from "./log-file.ts";
import { endText, note } from "./note.ts";
import { closeTask, type LogChoice, type OpenedTask, openTask, readOn } from "./task-logs.ts";

/** Each is asked for its news once a second. */
export const maxTasks = 50;
const pollMs = 1_000;
/** The list of all tasks may be large: the master spends at most a part of its time on it. */
const listShare = 20;

/** So many ended tasks are remembered, so that none is printed twice when a new master hears of it again. */
const maxSeen = 10_000;

/** Prints what comes, also of tasks that begin later. Returns when the one task that was asked for has ended. */
export async function follow(
  target: Target,
  known: readonly Task[],
  first: readonly OpenedTask[],
  options: LogChoice,
): Promise<void> {
  const open = new Set<string>();
  let latest = new Map(known.filter((task) => target.includes(task)).map((task) => [task.id, task]));
  let seen = new Set(latest.keys());
  let isMany = first.length > 1;
  const begin = (one: OpenedTask): void => {
    const { id } = one.task;
    open.add(id);
    const state = (): Task | undefined => latest.get(id);
    const label = (): string | undefined => (isMany ? shortId(one.task) : undefined);
    void followTask(one, state, label).then(() => open.delete(id));
  };
  for (const one of first) if (!one.task.hasEnded) begin(one);
  for await (const listed of listings(options)) {
    latest = new Map(listed.filter((task) => target.includes(task)).map((task) => [task.id, task]));
    const added = [...latest.values()].filter(({ id }) => !seen.has(id)).slice(0, maxTasks - open.size);
    seen = new Set([...(seen.size > maxSeen ? [] : seen), ...latest.keys()]);
    isMany ||= [...latest.values()].filter(({ hasEnded }) => !hasEnded).length > 1;
    for (const task of added) begin(openTask(task, options));
    if (target.kind === "task" && open.size === 0) return;
  }
}

/** Each task has a loop of its own: an agent that does not answer keeps only its own tasks waiting. */
async function followTask(one: OpenedTask, state: () => Task | undefined, label: () => string | undefined): Promise<void> {
  for (;;) {
    // Looked up first: all that a task printed before it ended is there to be read then.
    const task = state();
    for (const reading of one.readings) await readOn(reading, label()).catch(ignoreProblem);
    if (task?.hasEnded) {
      await closeTask(one, label());
      note(endText(task, Date.now()));
      return;
    }
    await delay(pollMs);
  }
}

/** The cluster's tasks again and again. A master that does not answer is asked on. */
async function* listings(options: LogChoice): AsyncGenerator<readonly Task[]> {
  let problem: string | undefined;
  for (;;) {
    const askedAtMs = performance.now();
    const answer = await clusterTasks(options).catch((error: Error) => error.message);
    if (typeof answer !== "string") yield answer.tasks;
    else if (answer !== problem) note(`${answer}. Retrying`);
    problem = typeof answer === "string" ? answer : undefined;
    await delay(Math.max(pollMs, (performance.now() - askedAtMs) * listShare));
  }
}

/** An agent that does not answer for a while is asked again. */
function ignoreProblem(error: unknown): void {
  if (!(error instanceof LogProblem)) throw error;
}
