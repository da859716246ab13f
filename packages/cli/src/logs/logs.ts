import { attempt, bestEffort, marathonAt } from "../cluster/request.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { shortId } from "../cluster/task.ts";
import { CommandError } from "../report.ts";
import { presentTasks, type Target, targetOf, withRank } from "./find-tasks.ts";
import { follow, maxTasks } from "./follow.ts";
import { noOutputText, ranksText } from "./messages.ts";
import { endText, note } from "./note.ts";
import { closeTask, type LogChoice, openTask, printTail } from "./task-logs.ts";

export interface LogsOptions extends LogChoice {
  readonly follow?: true;
  readonly rank?: number;
  /**
   * The number of lines to print, or Infinity for all. By default, all lines are printed for a single task, and the last ten
   * lines of each task if there are several.
   */
  readonly tail?: number;
}

const linesOfSeveral = 10;

/**
 * Runs `mesolite logs`.
 * @throws CommandError
 */
export async function logs(name: string, options: LogsOptions): Promise<void> {
  const { tasks, hidden } = await clusterTasks(options);
  const named = targetOf(tasks, name) ?? (await appWithoutTasks(name, options, hidden));
  if (typeof named === "string") throw new CommandError(named);
  const { rank } = options;
  const target = rank === undefined ? named : withRank(named, rank);
  const all = presentTasks(tasks, target);
  if (rank !== undefined && all.length === 0 && options.follow !== true)
    throw new CommandError(`${named.name} has no task with rank ${rank}. ${ranksText(named, tasks, rank)}`);
  const present = all.slice(0, maxTasks);
  if (all.length > maxTasks)
    note(`showing only ${maxTasks} of ${all.length} instances; specify a task to see another one ("mesolite ps" lists them)`);
  const tail = options.tail ?? (present.length > 1 ? linesOfSeveral : Number.POSITIVE_INFINITY);
  if (options.tail === undefined && present.length > 1)
    note(`showing the last ${linesOfSeveral} lines of each of ${present.length} instances (use -n LINES for more)`);
  const followed = present.map((task) => openTask(task, options));
  let isSilent = tail > 0;
  for (const one of followed) {
    const label = present.length > 1 ? shortId(one.task) : undefined;
    if (await printTail(one, tail, label)) isSilent = false;
    if (options.follow !== true || one.task.hasEnded) await closeTask(one, label);
  }
  // Print these notes last, so that a long log does not scroll them out of view.
  for (const task of present) if (task.hasEnded) note(endText(task, Date.now()));
  if (options.follow !== true) {
    if (isSilent) note(noOutputText(target, present, tasks, options));
    return;
  }
  if (present.length === 0)
    note(`${target.name} has no running tasks yet; waiting for the first one (run "mesolite explain ${target.name}" to see why)`);
  await follow(target, tasks, followed, options);
}

/**
 * Resolves a name that matches no task. The name may belong to an app or job that exists in Marathon but has had no tasks yet.
 * @param hidden a message that says why tasks may be hidden
 * @throws CommandError if the name is unknown
 */
async function appWithoutTasks(name: string, { marathon, follow }: LogsOptions, hidden: string | undefined): Promise<Target> {
  const none = (message: string): CommandError => new CommandError(hidden === undefined ? message : `${message}. ${hidden}`);
  const client = marathonAt(marathon);
  if ((await bestEffort(client.jobs.get(name)))?.id === name) {
    if (follow !== true) throw none(`${name} has not had any tasks yet. Start it with "mesolite job run ${name}"`);
    return { kind: "app", name, includes: ({ app }) => app === name };
  }
  const appId = `/${name.replace(/^\/+|\/+$/g, "")}`;
  const outcome = await attempt(client.apps.get(appId));
  if (outcome.kind !== "found" || outcome.value === undefined) {
    const unsure = outcome.kind === "failed" ? ` Could not check whether it is an app without tasks: ${outcome.message}` : "";
    throw none(`App, job or task ${name} not found. Run "mesolite ps -a" to list all tasks.${unsure}`);
  }
  if (follow !== true) throw none(`${appId} has not had any tasks yet. Run "mesolite explain ${appId}" to see why`);
  return { kind: "app", name: appId, includes: ({ app }) => app === appId };
}
