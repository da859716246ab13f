import type { Addresses } from "../cluster/addresses.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { change, marathonAt } from "../cluster/request.ts";
import { marathonId, shortId, type Task } from "../cluster/task.ts";
import { targetOf } from "../logs/find-tasks.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { print } from "../terminal/print.ts";

export interface KillOptions extends Addresses, ConfirmOptions {
  readonly wipe?: true;
}

/** Kills one instance of an app or pod, which Marathon then replaces. */
export async function kill(name: string, options: KillOptions): Promise<void> {
  const { tasks, problem } = await clusterTasks(options);
  if (problem !== undefined && targetOf(tasks, name) === undefined) throw new CommandError(problem);
  const task = taskToKill(tasks, name);
  const what = `${shortId(task)} of ${task.app} on ${task.host}`;
  const { wipe } = options;
  if (wipe) await requireConfirmation(`Delete the volumes of ${what} permanently?`, "Nothing was deleted.", options);
  await change(task.app, marathonAt(options.marathon).tasks.kill([task.id], { wipe }));
  await print(wipe ? `Killing ${what}, and deleting its volumes\n` : `Killing ${what}\n`);
}

/** @throws CommandError unless the name identifies one existing instance */
export function taskToKill(tasks: readonly Task[], name: string): Task {
  const target = targetOf(tasks, name) ?? `Task ${name} not found. Run "mesolite ps" to list tasks`;
  if (typeof target === "string") throw new CommandError(target);
  // A stopped instance with volumes still exists.
  const existing = tasks.filter((task) => target.includes(task) && (!task.hasEnded || task.idle));
  const [task, ...others] = existing;
  if (!task) throw new CommandError(`${target.name} has already terminated`);
  if (!marathonId(task.id)) throw new CommandError(`${name} belongs to the framework ${task.framework}, which must kill it`);
  if (!task.app.startsWith("/")) throw new CommandError(`${name} belongs to a job. Run "mesolite job stop ${task.app}"`);
  if (others.length > 0)
    throw new CommandError(`${name} has ${others.length + 1} tasks. Specify one from "mesolite ps ${task.app}"`);
  return task;
}
