import { jobIdOfApp } from "@mesolite/api/job-id";
import { attempt, bestEffort, marathonAt } from "../cluster/request.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import type { Task } from "../cluster/task.ts";
import { CommandError } from "../report.ts";
import { presentTasks, previousTask, type Target, targetOf, withRank } from "./find-tasks.ts";
import { follow, maxTasks } from "./follow.ts";
import { lastFailureText, noOutputText, noSandboxText, ranksText } from "./messages.ts";
import { endText } from "./end-text.ts";
import { note } from "./note.ts";
import { withEndedTasks } from "./search-agents.ts";
import { closeTask, type LogChoice, type OpenedTask, openTask, pathOfTask, printTail } from "./task-logs.ts";
import { tasksForName } from "./tasks-for-name.ts";
import { Timeline } from "./timeline.ts";

export interface LogsOptions extends LogChoice {
  readonly follow?: true;
  readonly previous?: true;
  readonly rank?: number;
  /**
   * The number of lines to print, or Infinity for all. By default, all lines are printed for a single task or with `since`,
   * and otherwise the last ten lines of each task.
   */
  readonly tail?: number;
}

const linesOfSeveral = 10;

/**
 * Runs `mesolite logs`.
 * @throws CommandError
 */
export async function logs(name: string, options: LogsOptions): Promise<void> {
  const { since, until, grep, previous, rank } = options;
  const isSearch = (since ?? until ?? grep) !== undefined && (previous ?? rank) === undefined;
  const selection = isSearch && name.includes("/") ? undefined : await selectTasks(name, options, true);
  const app = selection ? searchablePath(selection) : `/${name.replace(/^\/+|\/+$/g, "")}`;
  const untilMs = isSearch && app ? await (await import("./past-logs.ts")).printPastLogs(app, options) : undefined;
  if (untilMs === undefined) await printPresent(selection ?? (await selectTasks(name, options, true)), options);
  else if (options.follow)
    await printPresent(await selectTasks(name, options, true), { ...options, since: untilMs, tail: Infinity });
}

function searchablePath({ target: { kind, name }, all: [first] }: Selection): string | undefined {
  return kind === "group" ? name : kind === "app" && first ? pathOfTask(first.id) : undefined;
}

async function printPresent({ tasks, target, all }: Selection, options: LogsOptions): Promise<void> {
  const present = all.slice(0, maxTasks);
  if (all.length > maxTasks)
    note(`showing only ${maxTasks} of ${all.length} instances; specify a task to see another one ("mesolite ps" lists them)`);
  const isShortened = options.tail === undefined && options.since === undefined && present.length > 1;
  const tail = options.tail ?? (isShortened ? linesOfSeveral : Number.POSITIVE_INFINITY);
  if (isShortened)
    note(`showing the last ${linesOfSeveral} lines of each of ${present.length} instances (use -n LINES for more)`);
  const followed = present.map((task) => openTask(task, options));
  const timeline = target.kind === "group" ? new Timeline(options, true, target.name) : new Timeline(options, present.length > 1);
  const isSilent = await printExisting(followed, tail, timeline, options);
  // Print these notes last, so that a long log does not scroll them out of view.
  for (const task of present) if (task.hasEnded) note(endText(task, Date.now()));
  if (options.follow !== true) {
    const [first] = followed;
    if (isSilent && tail > 0)
      note(first && (await lacksSandbox(first)) ? noSandboxText(first.task) : noOutputText(target, present, tasks, options));
    const hint = options.previous && first ? lastFailureText(target, first.task, tasks) : undefined;
    if (hint !== undefined) note(hint);
    return;
  }
  if (present.length === 0)
    note(`${target.name} has no running tasks yet; waiting for the first one (run "mesolite explain ${target.name}" to see why)`);
  await follow(target, tasks, followed, timeline, options);
}

interface Selection {
  /** Every known task. */
  readonly tasks: readonly Task[];
  readonly target: Target;
  /** The tasks that the name and the options select. */
  readonly all: readonly Task[];
}

/** @throws CommandError */
export async function selectTasks(name: string, options: LogsOptions, acceptsGroup = false): Promise<Selection> {
  const { tasks: listed, hidden } = await clusterTasks(options);
  const group = groupTarget(name);
  // A name without a slash may also be a part of a task's ID.
  if (acceptsGroup && name.includes("/") && !targetOf(listed, name) && listed.some(group.includes))
    return {
      tasks: listed,
      target: group,
      all: options.previous ? [requirePrevious(listed, group)] : tasksOfGroup(listed, group),
    };
  const known = await tasksForName(listed, name, options);
  const searched = await withEndedTasks(known, name, options);
  const tasks = searched === known ? known : await tasksForName(searched, name, options);
  const named = targetOf(tasks, name) ?? (await appWithoutTasks(name, options, hidden));
  if (typeof named === "string") throw new CommandError(named);
  const { rank } = options;
  const target = rank === undefined ? named : withRank(named, rank);
  const all = options.previous ? [requirePrevious(tasks, target)] : presentTasks(tasks, target);
  if (rank !== undefined && all.length === 0 && options.follow !== true)
    throw new CommandError(`${named.name} has no task with rank ${rank}. ${ranksText(named, tasks, rank)}`);
  return { tasks, target, all };
}

function groupTarget(name: string): Target {
  const id = `/${name.replace(/^\/+|\/+$/g, "")}`;
  return { kind: "group", name: id, includes: (task) => pathOfTask(task.id)?.startsWith(`${id}/`) === true };
}

/** A service that does not run is represented by its last task. */
function tasksOfGroup(tasks: readonly Task[], group: Target): readonly Task[] {
  const own = tasks.filter(group.includes);
  return [...new Set(own.map(({ app }) => app))].flatMap((id) =>
    presentTasks(own, { ...group, includes: ({ app }) => app === id }),
  );
}

function requirePrevious(tasks: readonly Task[], target: Target): Task {
  const task = previousTask(tasks, target);
  if (task !== undefined) return task;
  throw new CommandError(`${target.name} has no previous task: none has terminated, or the agents have removed their sandboxes`);
}

/** Prints the output that exists already. Returns whether there was no output and no error. */
async function printExisting(
  opened: readonly OpenedTask[],
  tail: number,
  timeline: Timeline,
  options: LogsOptions,
): Promise<boolean> {
  const [only] = opened;
  const willFollow = options.follow === true;
  const { isSilent, hasUntimed } =
    only && !timeline.isNeeded
      ? { isSilent: !(await printTail(only, tail)), hasUntimed: false }
      : await timeline.printTails(opened, tail, willFollow);
  for (const one of opened) if (!willFollow || one.task.hasEnded) await closeTask(one);
  if (hasUntimed && options.since !== undefined) note("some lines have no recorded time and may be older than --since");
  return isSilent;
}

/** Whether the task has terminated and its agent has no log of it. */
async function lacksSandbox({ task, readings: [reading] }: OpenedTask): Promise<boolean> {
  return task.hasEnded && (await reading?.file.exists().catch(() => true)) === false;
}

/**
 * Resolves a name that matches no task. The name may belong to an app or job that exists in Marathon but has had no tasks yet.
 * @param hidden a message that says why tasks may be hidden
 * @throws CommandError if the name is unknown
 */
async function appWithoutTasks(name: string, options: LogsOptions, hidden: string | undefined): Promise<Target> {
  const { marathon, follow } = options;
  const none = (message: string): CommandError => new CommandError(hidden === undefined ? message : `${message}. ${hidden}`);
  const client = marathonAt(marathon);
  const job = await attempt(client.jobs.get(name));
  if (job.kind === "found" && job.value.id === name) {
    if (follow !== true && (await bestEffort(client.jobs.runs(name)))?.some(({ tasks }) => tasks.length === 0))
      throw new CommandError(`${name} is waiting to start. Run "mesolite queue" to see why`);
    if (follow !== true) throw none(`${name} has not had any tasks yet. Start it with "mesolite job run ${name}"`);
    return { kind: "app", name, includes: ({ app }) => app === name };
  }
  const appId = `/${name.replace(/^\/+|\/+$/g, "")}`;
  const outcome = await attempt(client.apps.get(appId));
  if (outcome.kind !== "found" || outcome.value === undefined) {
    if (appId !== "/" && (await bestEffort(client.groups.get(appId)))?.id === appId)
      throw none(
        `${appId} is a group. Specify one of its apps, which "mesolite apps ${appId}" lists, or run "mesolite logs ${appId} --since 7d"`,
      );
    const failure = outcome.kind !== "failed" && job.kind === "failed" && !job.isForbidden && !name.includes("/") ? job : outcome;
    const unsure =
      failure.kind === "failed" && (name.includes("/") || !failure.isForbidden)
        ? ` Could not check whether it is an app without tasks: ${failure.message}`
        : "";
    throw none(`App, job or task ${name} not found. Run "mesolite ps -a" to list all tasks.${unsure}`);
  }
  if (outcome.value.schedule !== undefined && name.includes("/")) return appWithoutTasks(jobIdOfApp(appId), options, hidden);
  if (follow !== true) throw none(`${appId} has not had any tasks yet. Run "mesolite explain ${appId}" to see why`);
  return { kind: "app", name: appId, includes: ({ app }) => app === appId };
}
