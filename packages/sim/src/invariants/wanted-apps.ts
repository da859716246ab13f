import type { ContainerSpec } from "@mesolite/base";
import type { App, MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** What the check reads of Marathon's state. */
export type MarathonView = Pick<MarathonState, "root" | "versions" | "deployments" | "instances">;

/**
 * In calm: wanted = running. No deployment is unfinished; of every app exactly the wanted number of containers runs; Marathon holds
 * exactly those for running, and each has the command of the definition that Marathon believes it was launched from.
 * @param alive Marathon's containers of all machines
 * @param upToDate apps of which that must be the present definition, unless their update waits in vain
 * @param isGone whether an agent will not come back under this id. What it had of apps with `unreachableStrategy: "disabled"` is waited for
 *   all the same, until somebody wipes it: that is what such apps ask for.
 */
export function checkWanted(
  view: MarathonView,
  alive: readonly ContainerSpec[],
  upToDate: ReadonlySet<string>,
  isGone: (agentId: string) => boolean = () => false,
): void {
  const awaited = countAwaited(view, isGone);
  checkDeployments(view, awaited);
  checkNumbers(view);
  const heldUp = heldUpApps(view);
  const byTask = new Map([...view.instances.all()].flatMap(tasksOf));
  const running = new Map<string, number>();
  for (const { taskId, command } of alive) {
    const task = byTask.get(taskId);
    if (!task) throw new Violation("wanted", `task ${taskId} runs and belongs to no instance`);
    const { condition, container, instance } = task;
    const { appId, runSpecVersion } = instance;
    const app = view.root.apps.get(appId);
    if (!app) throw new Violation("wanted", `task ${taskId} runs and its app is deleted`);
    if (condition !== "Running") throw new Violation("wanted", `task ${taskId} runs and is ${condition} to Marathon`);
    const isUpdated = upToDate.has(appId) && !heldUp.has(appId);
    checkCommand(taskId, command, isUpdated ? app : view.versions.get(appId)?.get(runSpecVersion), container);
    byTask.delete(taskId);
    if (container === undefined) running.set(appId, (running.get(appId) ?? 0) + 1);
  }
  for (const [taskId, { condition }] of byTask) {
    if (condition === "Running") throw new Violation("wanted", `task ${taskId} is Running to Marathon, and does not run`);
  }
  for (const { id, instances, onEveryAgent } of view.root.apps.values()) {
    if (onEveryAgent) continue; // See `checkCovered`.
    const count = running.get(id) ?? 0;
    if (count + (awaited.get(id) ?? 0) !== instances)
      throw new Violation("wanted", `${id} wants ${instances} instances, ${count} run`);
  }
}

function checkNumbers({ instances }: MarathonView): void {
  const taken = new Set<string>();
  for (const { appId, goal, number } of instances.all()) {
    if (goal !== "Running" || number === undefined) continue;
    const key = `${appId} ${number}`;
    if (taken.has(key)) throw new Violation("numbers", `two instances of ${appId} have the number ${number}`);
    taken.add(key);
  }
}

type Instance = NonNullable<ReturnType<MarathonView["instances"]["get"]>>;

/** What should run on a machine. */
interface Part {
  readonly instance: Instance;
  readonly condition: string;
  /** Of a pod; absent for the executor around its containers, which stands for the instance. */
  readonly container?: string;
}

/** No container of a pod may be alone: each that has not finished its work runs, and so does what holds them. */
function tasksOf(instance: Instance): [string, Part][] {
  const { task, condition } = instance;
  if (!task) return [];
  const containers = (task.containers ?? []).map((one): [string, Part] => {
    return [one.task.id, { instance, condition: one.condition, container: one.name }];
  });
  return [[task.id, { instance, condition }], ...containers];
}

/** By app: instances that are waited for in vain. One that is to be stopped when its agent comes back is none of those that are wanted. */
export function countAwaited({ instances }: MarathonView, isGone: (agentId: string) => boolean): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const { appId, goal, condition, unreachableStrategy, agent } of instances.all()) {
    const isLost = condition === "Unreachable" && unreachableStrategy === "disabled" && agent && isGone(agent.agentId);
    if (isLost) found.set(appId, (found.get(appId) ?? 0) + (goal === "Running" ? 1 : 0));
  }
  return found;
}

/** In calm: apps whose update can't go on, as they must keep instances healthy while one is waited for in vain. */
export function heldUpApps({ deployments }: MarathonView): ReadonlySet<string> {
  const actions = [...deployments.values()].flatMap(({ open }) => [...open.values()]);
  return new Set(actions.filter(({ action }) => action === "RestartApplication").map(({ app }) => app));
}

function checkDeployments({ deployments }: MarathonView, awaited: ReadonlyMap<string, number>): void {
  const unfinished = [...deployments.values()].find(({ open }) => ![...open.keys()].every((appId) => awaited.has(appId)));
  if (!unfinished) return;
  const open = [...unfinished.open.values()].map(({ action, app }) => `${action} ${app}`).join(", ");
  throw new Violation("wanted", `deployment ${unfinished.plan.id} is unfinished in calm: ${open}`);
}

/** @param app the definition; absent when Marathon no longer keeps it */
function checkCommand(taskId: string, command: ContainerSpec["command"], app: App | undefined, container?: string): void {
  if (app?.pod && container === undefined && command.kind === "none") return;
  const wanted = app?.pod ? app.pod.containers.find(({ name }) => name === container)?.exec?.command.shell : app?.cmd;
  if (!app || (command.kind === "shell" && command.value === wanted)) return;
  throw new Violation("wanted", `task ${taskId} does not run the command of ${app.id} at version ${app.version}`);
}

/**
 * Restarts of daemons end no task and begin none.
 * @param inVain instances that waited for agents which will not come back. A new master whose registry has forgotten these does not know what
 *   they had, and Marathon launches it elsewhere.
 */
export function checkKept(before: readonly ContainerSpec[], after: readonly ContainerSpec[], inVain = 0): void {
  const ids = (specs: readonly ContainerSpec[]): Set<string> => new Set(specs.map(({ taskId }) => taskId));
  const [old, now] = [ids(before), ids(after)];
  for (const id of old) if (!now.has(id)) throw new Violation("kept", `task ${id} did not survive restarts in calm`);
  const begun = after.filter(({ taskId }) => !old.has(taskId));
  const instances = begun.filter(({ parent }) => parent === undefined).length;
  const [one] = begun;
  if (one && instances > inVain) throw new Violation("kept", `task ${one.taskId} was launched because of restarts in calm`);
}
