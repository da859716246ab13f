import type { ContainerSpec } from "@mesolite/base";
import type { App, MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the check reads. */
export type MarathonView = Pick<MarathonState, "root" | "versions" | "deployments" | "instances">;

/**
 * Checks at quiescence that the desired state is running. All deployments must have finished, and every app must run exactly its
 * target number of containers. Marathon's list of running tasks must match those containers. Each container must run the command
 * of the app version that Marathon has recorded for it.
 * @param alive Marathon's containers on all machines
 * @param upToDate apps that must run the current version, unless their update is blocked by a gone agent
 * @param isGone whether an agent will never return under this ID. Apps with `unreachableStrategy: "disabled"` intentionally keep
 * waiting for their instances on such an agent until an operator wipes the instances.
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
  const blocked = blockedApps(view);
  const byTask = new Map([...view.instances.all()].flatMap(tasksOf));
  const running = new Map<string, number>();
  for (const { taskId, command } of alive) {
    const task = byTask.get(taskId);
    if (!task) throw new Violation("wanted", `task ${taskId} runs and belongs to no instance`);
    const { condition, container, instance } = task;
    const { appId, runSpecVersion } = instance;
    const app = view.root.apps.get(appId);
    if (!app) throw new Violation("wanted", `task ${taskId} runs and its app is deleted`);
    if (condition !== "Running") throw new Violation("wanted", `task ${taskId} runs, but is ${condition} in Marathon`);
    const isUpdated = upToDate.has(appId) && !blocked.has(appId);
    checkCommand(taskId, command, isUpdated ? app : view.versions.get(appId)?.get(runSpecVersion), container);
    byTask.delete(taskId);
    if (container === undefined) running.set(appId, (running.get(appId) ?? 0) + 1);
  }
  for (const [taskId, { condition }] of byTask) {
    if (condition === "Running") throw new Violation("wanted", `task ${taskId} is Running in Marathon, but does not run`);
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

/** A task that should be running on a machine. */
interface Part {
  readonly instance: Instance;
  readonly condition: string;
  /** The name of a pod's container. Absent for the pod's executor, which represents the whole instance. */
  readonly container?: string;
}

/**
 * Returns the tasks of an instance, keyed by task ID. For a pod, the result has one entry for the executor and one for each
 * container. The executor and every unfinished container are expected to be running.
 */
function tasksOf(instance: Instance): [string, Part][] {
  const { task, condition } = instance;
  if (!task) return [];
  const containers = (task.containers ?? []).map((one): [string, Part] => {
    return [one.task.id, { instance, condition: one.condition, container: one.name }];
  });
  return [[task.id, { instance, condition }], ...containers];
}

/**
 * Counts, per app, the instances that are waiting for an agent that will never return. Instances that Marathon intends to stop
 * are not counted.
 */
export function countAwaited({ instances }: MarathonView, isGone: (agentId: string) => boolean): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const { appId, goal, condition, unreachableStrategy, agent } of instances.all()) {
    const isLost = condition === "Unreachable" && unreachableStrategy === "disabled" && agent && isGone(agent.agentId);
    if (isLost) found.set(appId, (found.get(appId) ?? 0) + (goal === "Running" ? 1 : 0));
  }
  return found;
}

/**
 * Returns the apps whose rolling update is still blocked at quiescence. An update is blocked when it cannot keep the required
 * number of instances healthy, because one instance is waiting for an agent that will never return.
 */
export function blockedApps({ deployments }: MarathonView): ReadonlySet<string> {
  const actions = [...deployments.values()].flatMap(({ open }) => [...open.values()]);
  return new Set(actions.filter(({ action }) => action === "RestartApplication").map(({ app }) => app));
}

function checkDeployments({ deployments }: MarathonView, awaited: ReadonlyMap<string, number>): void {
  const unfinished = [...deployments.values()].find(({ open }) => ![...open.keys()].every((appId) => awaited.has(appId)));
  if (!unfinished) return;
  const open = [...unfinished.open.values()].map(({ action, app }) => `${action} ${app}`).join(", ");
  throw new Violation("wanted", `deployment ${unfinished.plan.id} is unfinished at quiescence: ${open}`);
}

/** @param app the definition, or undefined if Marathon no longer keeps it */
function checkCommand(taskId: string, command: ContainerSpec["command"], app: App | undefined, container?: string): void {
  if (app?.pod && container === undefined && command.kind === "none") return;
  const wanted = app?.pod ? app.pod.containers.find(({ name }) => name === container)?.exec?.command.shell : app?.cmd;
  if (!app || (command.kind === "shell" && command.value === wanted)) return;
  throw new Violation("wanted", `task ${taskId} does not run the command of ${app.id} at version ${app.version}`);
}

/**
 * Checks that no task was stopped or started by a restart of the daemons.
 * @param stranded the number of instances that were waiting for agents that will never return. Marathon may relaunch these
 * instances elsewhere: if the new master's registry no longer lists their agents, the master reports their tasks as unknown.
 */
export function checkKept(before: readonly ContainerSpec[], after: readonly ContainerSpec[], stranded = 0): void {
  const ids = (specs: readonly ContainerSpec[]): Set<string> => new Set(specs.map(({ taskId }) => taskId));
  const [old, now] = [ids(before), ids(after)];
  for (const id of old) if (!now.has(id)) throw new Violation("kept", `task ${id} did not survive restarts at quiescence`);
  const begun = after.filter(({ taskId }) => !old.has(taskId));
  const instances = begun.filter(({ parent }) => parent === undefined).length;
  const [one] = begun;
  if (one && instances > stranded)
    throw new Violation("kept", `task ${one.taskId} was launched because of restarts at quiescence`);
}
