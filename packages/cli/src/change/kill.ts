import type { Volume } from "@mesolite/api";
import { machineName } from "@mesolite/client";
import type { Addresses } from "../cluster/addresses.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { change, ifAvailable, marathonAt } from "../cluster/request.ts";
import { marathonId, shortId, type Task } from "../cluster/task.ts";
import { targetOf } from "../logs/find-tasks.ts";
import { tasksForName } from "../logs/tasks-for-name.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { print } from "../terminal/print.ts";

export interface KillOptions extends Addresses, ConfirmOptions {
  readonly wipe?: true;
}

/** Kills one instance of an app or pod, which Marathon then replaces. */
export async function kill(name: string, options: KillOptions): Promise<void> {
  const { tasks, problem } = await clusterTasks(options);
  const { wipe } = options;
  const volumes = wipe ? await ifAvailable(marathonAt(options.marathon).volumes.list()) : undefined;
  const stopped = stoppedOwner(volumes ?? [], tasks, name);
  if (!stopped && problem !== undefined && targetOf(tasks, name) === undefined) throw new CommandError(problem);
  const task = stopped
    ? { id: stopped.instanceId, app: stopped.appId, host: stopped.host }
    : taskToKill(await tasksForName(tasks, name, options), name);
  const what = `${stopped ? name : shortId(task)} of ${task.app} on ${machineName(task.host)}`;
  if (wipe) await requireConfirmation(`Delete the volumes of ${what} permanently?`, "Nothing was deleted.", options);
  await change(task.app, marathonAt(options.marathon).tasks.kill([task.id], { wipe }));
  await print(wipe ? `Killing ${what}, and deleting its volumes\n` : `Killing ${what}\n`);
}

/**
 * Returns a volume of the instance that a full or short task ID names, if that instance is not running. Only Marathon knows that
 * such an instance still exists.
 */
export function stoppedOwner<One extends Pick<Volume, "instanceId" | "state" | "name" | "retainedAt">>(
  volumes: readonly One[],
  tasks: readonly Task[],
  name: string,
): One | undefined {
  const short = /^([0-9a-f]{8})(?:\.|$)/.exec(name)?.[1];
  const isNamed = (id: string): boolean => `${name}.`.startsWith(`${id}.`) || id.slice(-36, -28) === short;
  const isRunning = (id: string): boolean =>
    tasks.some((task) => task.id.startsWith(id) && !task.hasEnded && task.state !== "unreachable");
  const owned = volumes.filter((one) => one.name === undefined && one.retainedAt === undefined && one.state !== "deleting");
  return owned.find(({ instanceId }) => isNamed(instanceId) && !isRunning(instanceId));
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
  if (others.some(({ id }) => marathonId(id)?.instance !== marathonId(task.id)?.instance))
    throw new CommandError(`${name} has ${others.length + 1} tasks. Specify one from "mesolite ps ${task.app}"`);
  return task;
}
