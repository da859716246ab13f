import { ask } from "../cluster/request.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { shortId, type Task } from "../cluster/task.ts";
import { CommandError } from "../report.ts";
import { presentTasks, type Target, targetOf } from "./find-tasks.ts";
import { follow, maxTasks } from "./follow.ts";
import { endText, note } from "./note.ts";
import { closeTask, type LogChoice, openTask, printEnd } from "./task-logs.ts";

export interface LogsOptions extends LogChoice {
  readonly follow?: true;
  /** Lines; Infinity for all. Absent: all of one task, the last ten of each of several. */
  readonly tail?: number;
}

const linesOfSeveral = 10;

/** `mesolite logs`. @throws CommandError */
export async function logs(name: string, options: LogsOptions): Promise<void> {
  const { tasks, hidden } = await clusterTasks(options);
  const target = targetOf(tasks, name) ?? (await appWithoutTasks(name, options, hidden));
  if (typeof target === "string") throw new CommandError(target);
  const all = presentTasks(tasks, target);
  const present = all.slice(0, maxTasks);
  if (all.length > maxTasks)
    note(`only ${maxTasks} of ${all.length} instances are shown: name a task to see another one (mesolite ps lists them)`);
  const tail = options.tail ?? (present.length > 1 ? linesOfSeveral : Number.POSITIVE_INFINITY);
  if (options.tail === undefined && present.length > 1)
    note(`${present.length} instances, the last ${linesOfSeveral} lines of each (-n LINES for more)`);
  const followed = present.map((task) => openTask(task, options));
  let isSilent = tail > 0;
  for (const one of followed) {
    const label = present.length > 1 ? shortId(one.task) : undefined;
    if (await printEnd(one, tail, label)) isSilent = false;
    if (options.follow !== true || one.task.hasEnded) await closeTask(one, label);
  }
  // Last, as a long log would carry it away.
  for (const task of present) if (task.hasEnded) note(endText(task, Date.now()));
  if (options.follow !== true) {
    if (isSilent) note(nothingText(target, present, options) + beforeText(target, tasks));
    return;
  }
  if (present.length === 0)
    note(`no task of ${target.name} runs yet: waiting for the first (mesolite explain ${target.name} says why)`);
  await follow(target, tasks, followed, options);
}

/**
 * An app or a job that Marathon knows and that has had no task.
 * @param hidden why there may be one
 * @throws CommandError when nobody knows the name
 */
async function appWithoutTasks(name: string, { marathon, follow }: LogsOptions, hidden: string | undefined): Promise<Target> {
  const none = (sentence: string): CommandError => new CommandError(hidden === undefined ? sentence : `${sentence}. ${hidden}`);
  const job = await ask<{ readonly id?: unknown }>(`${marathon}/v1/jobs/${encodeURIComponent(name)}`, "--marathon");
  if (job.kind === "found" && job.answer.id === name) {
    if (follow !== true) throw none(`${name} has had no task yet. mesolite job run ${name} starts it`);
    return { kind: "app", name, includes: ({ app }) => app === name };
  }
  const appId = `/${name.replace(/^\/+|\/+$/g, "")}`;
  const path = appId.split("/").map(encodeURIComponent).join("/");
  const asked = await ask<{ readonly app?: unknown }>(`${marathon}/v2/apps${path}`, "--marathon");
  if (asked.kind !== "found" || asked.answer.app === undefined) {
    const unsure = asked.kind === "failed" ? ` Whether an app without tasks is called so is not known: ${asked.message}` : "";
    throw none(`No app, job or task is called ${name}. mesolite ps -a lists what there is.${unsure}`);
  }
  if (follow !== true) throw none(`${appId} has had no task yet. mesolite explain ${appId} says why`);
  return { kind: "app", name: appId, includes: ({ app }) => app === appId };
}

/** What crashes again and again has mostly just been started, and its reason is in the log of the task before. */
function beforeText({ kind, includes }: Target, tasks: readonly Task[]): string {
  const ended = tasks.filter((task) => task.hasEnded && includes(task)).toSorted((a, b) => b.sinceMs - a.sinceMs);
  const [last] = kind === "task" ? [] : ended;
  return last ? `. Before it ${endText(last, Date.now())}. "mesolite logs ${shortId(last)}" shows what that one said` : "";
}

function nothingText({ name }: Target, [task]: readonly Task[], { stdout, stderr }: LogsOptions): string {
  const what = stdout === stderr ? "nothing" : `nothing to ${stderr ? "stderr" : "stdout"}`;
  if (task?.state === "staging" || task?.state === "starting") return `${name} is being started and has printed ${what} yet`;
  return `${name} has printed ${what}${task?.hasEnded ? "" : " yet; -f waits for it"}`;
}
