import { machineName } from "@mesolite/client";
import { lastEnded, shortId, type Task } from "../cluster/task.ts";
import type { Target } from "./find-tasks.ts";
import { endText } from "./end-text.ts";
import type { LogChoice } from "./task-logs.ts";

/** Explains why the target has no task with the `wanted` rank. */
export function ranksText({ includes }: Target, tasks: readonly Task[], wanted: number): string {
  const ranks = tasks.flatMap((task) => (includes(task) ? (task.rank ?? []) : [])).toSorted((a, b) => a - b);
  const [lowest, highest] = [ranks[0], ranks.at(-1)];
  if (highest === undefined) return "Only jobs with parallelism or gang have ranks, from 0 upwards";
  if (wanted < highest) return "The task has not started yet, or the master no longer lists it";
  return lowest === highest ? `Its only rank with a task is ${highest}` : `Its tasks have ranks ${lowest} to ${highest}`;
}

/** Reports that the `present` tasks have no output. */
export function noOutputText(target: Target, present: readonly Task[], tasks: readonly Task[], choice: LogChoice): string {
  // For a terminated task, a separate note already gives the reason.
  const before = present.some(({ hasEnded }) => hasEnded) ? "" : beforeText(target, tasks);
  return nothingText(target, present, choice) + before;
}

export function noSandboxText(task: Task): string {
  return `no log of ${shortId(task)} was found on ${machineName(task.host)}: its sandbox was removed or never created, or the agent is not registered`;
}

/** A deployment or a scale-down also terminates tasks, but a user of `--previous` usually looks for a crash. */
export function lastFailureText({ includes }: Target, shown: Task, tasks: readonly Task[]): string | undefined {
  const failed =
    shown.state === "failed" ? undefined : lastEnded(tasks.filter((task) => task.state === "failed" && includes(task)));
  return failed && `${endText(failed, Date.now())}. Run "mesolite logs ${shortId(failed)}" to see its output`;
}

/**
 * Returns a hint that tells the user how to see the previous task's log. In a crash loop, the current task has usually just
 * started, and the cause of the crash is in the previous task's log.
 */
function beforeText({ kind, includes }: Target, tasks: readonly Task[]): string {
  const ended = tasks.filter((task) => task.hasEnded && includes(task)).toSorted((a, b) => b.sinceMs - a.sinceMs);
  const [last] = kind === "task" ? [] : ended;
  return last ? `. The previous task ${endText(last, Date.now())}. Run "mesolite logs ${shortId(last)}" to see its output` : "";
}

function nothingText({ name }: Target, [task]: readonly Task[], { stdout, stderr, since }: LogChoice): string {
  const what = stdout === stderr ? "nothing" : `nothing to ${stderr ? "stderr" : "stdout"}`;
  if (since !== undefined) return `${name} has printed ${what} since ${new Date(since).toISOString()}`;
  if (task?.state === "staging" || task?.state === "starting") return `${name} is starting and has printed ${what} so far`;
  return `${name} has printed ${what}${task?.hasEnded ? "" : " so far; use -f to wait for output"}`;
}
