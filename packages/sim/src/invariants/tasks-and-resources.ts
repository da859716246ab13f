import type { ContainerSpec } from "@mesolite/base";
import type { AgentRecord, MasterState } from "@mesolite/master";
import type { Range, Resources } from "@mesolite/resources";
import { isTerminal, type Resource, type TaskState, type TaskStatus } from "@mesolite/wire";
import { isExecutor } from "../containers/executor-container.ts";
import type { RunningTask } from "../containers/scripted-host.ts";
import { Violation } from "../violation.ts";
import { type Amounts, amounts, isSamePorts, portsOf, portsText, scalars, sharedPort, thousandths } from "./amounts.ts";

const executorMemMiB = 32;

/** The part of the master's state that the check reads. */
export type ResourcesView = Pick<MasterState, "agents" | "offers" | "tasks" | "tasksByAgent" | "executors">;

/**
 * An agent's free resources according to the allocator. `scalars` are in thousandths, and `others` holds the non-scalar
 * resources.
 */
export interface Free {
  readonly scalars: ReadonlyMap<string, number>;
  readonly others: readonly Resource[];
}

/**
 * Checks that no resource is lost or allocated twice. On every agent, the master's accounting must match the resources that
 * offers and tasks hold. Those resources plus the allocator's free resources must equal the agent's total.
 * @param isSpared whether an agent is exempt; see `OverbookedAgents`. The function is slow, so it is called only after a
 * mismatch.
 * @returns the agents that were exempted
 */
export function checkResources(
  state: ResourcesView,
  freeOn: (agentId: string) => Free,
  isSpared: (agentId: string) => boolean = () => false,
): ReadonlySet<string> {
  const offeredOn = new Map<string, Resources[]>();
  for (const { agentId, resources } of state.offers.values()) {
    const lists = offeredOn.get(agentId);
    if (lists) lists.push(resources);
    else offeredOn.set(agentId, [resources]);
  }
  const spared = new Set<string>();
  let checked = checkedByMaster.get(state);
  if (!checked) checkedByMaster.set(state, (checked = new Map()));
  for (const agent of state.agents.values()) {
    try {
      const { id } = agent;
      checked.set(id, checkAgent(state, agent, offeredOn.get(id) ?? [], freeOn(id), checked.get(id)));
    } catch (error) {
      if (!isSpared(agent.id)) throw error;
      spared.add(agent.id);
    }
  }
  return spared;
}

/** The resource lists of an agent that last passed the check, and their sums. */
interface Checked extends Pick<AgentRecord, "total" | "used" | "offered"> {
  readonly inOffers: readonly Resources[];
  readonly inTasks: readonly Resources[];
  readonly others: Resources;
  readonly sums: { readonly total: Amounts; readonly held: Amounts };
}

/**
 * The last successful check by master state and agent ID. Daemons never mutate resource lists, and each event replaces only a few
 * of them, so a comparison is repeated only if one of its lists was replaced.
 */
const checkedByMaster = new WeakMap<ResourcesView, Map<string, Checked>>();

function checkAgent(
  state: ResourcesView,
  agent: AgentRecord,
  inOffers: readonly Resources[],
  { others, scalars: free }: Free,
  before: Checked | undefined,
): Checked {
  const { id, total, used, offered } = agent;
  if (before?.offered !== offered || !isSame(before.inOffers, inOffers)) expectEqual("offered", id, offered, joined(inOffers));
  const inTasks = tasksOn(state, id);
  if (before?.used !== used || !isSame(before.inTasks, inTasks)) expectEqual("used", id, used, joined(inTasks));
  const isUnchanged = before?.total === total && before.used === used && before.offered === offered && before.others === others;
  const sums = isUnchanged ? before.sums : checkedSums(id, total, joined([used, offered, others]));
  checkScalars(id, sums.total, sums.held, free);
  return { total, used, offered, others, inOffers, inTasks, sums };
}

function checkedSums(agentId: string, total: Resources, held: Resources): Checked["sums"] {
  checkPorts(agentId, portsOf(total), portsOf(held));
  return { total: amounts(total), held: amounts(held) };
}

/** Concatenates the lists. This loop is several times faster than `Array.prototype.flat`. */
function joined(lists: readonly Resources[]): Resources {
  const all: Resource[] = [];
  for (const list of lists) for (const resource of list) all.push(resource);
  return all;
}

function isSame(before: readonly Resources[], now: readonly Resources[]): boolean {
  if (before.length !== now.length) return false;
  for (let i = 0; i < now.length; i++) if (before[i] !== now[i]) return false;
  return true;
}

function checkScalars(agentId: string, total: Amounts, held: Amounts, free: Free["scalars"]): void {
  for (const name of scalars) {
    if (held[name] + (free.get(name) ?? 0) === total[name]) continue;
    throw new Violation(
      "resources",
      `${agentId} has ${total[name]} ${name}, of which ${held[name]} are allocated and ${free.get(name) ?? 0} free (in thousandths)`,
    );
  }
}

function checkPorts(agentId: string, total: readonly Range[], found: readonly Range[]): void {
  const twice = sharedPort(found);
  if (twice !== undefined)
    throw new Violation("resources", `port ${twice} of ${agentId} is allocated twice, or both allocated and free`);
  if (!isSamePorts(total, found))
    throw new Violation("resources", `${agentId} has ports ${portsText(total)}; allocated or free ports are ${portsText(found)}`);
}

function tasksOn(state: ResourcesView, agentId: string): Resources[] {
  const held: Resources[] = [];
  for (const [frameworkId, taskIds] of state.tasksByAgent.get(agentId) ?? []) {
    const active = state.tasks.get(frameworkId)?.active;
    for (const taskId of taskIds) {
      const task = active?.get(taskId);
      if (task && !isTerminal(task.state)) held.push(task.resources);
    }
  }
  for (const executors of state.executors.get(agentId)?.values() ?? [])
    for (const executor of executors.values()) held.push(executor.resources);
  return held;
}

/**
 * Checks that the containers that actually run on a machine fit its resources, regardless of the master's accounting.
 * @param alive the running containers, except those of removed frameworks. As in Apache Mesos, their resources are freed
 * immediately, although the containers still run for their grace period
 */
export function checkMachine(name: string, total: Amounts, alive: readonly ContainerSpec[]): void {
  const outer = alive.filter(({ parent }) => parent === undefined); // Nested containers use their parent's resources.
  const cpus = outer.reduce((sum, spec) => sum + thousandths(spec.cpus - (spec.lowPriorityCpus ?? 0)), 0);
  // As in Apache Mesos, the agent adds 32 MiB for the command executor, and the master does not account for that memory.
  const mem = outer.reduce((sum, spec) => sum + thousandths(spec.memMiB - (isExecutor(spec) ? 0 : executorMemMiB)), 0);
  if (cpus <= total.cpus && mem <= total.mem) return;
  const each = outer.map((spec) => `${spec.taskId} (${spec.cpus}, ${spec.memMiB})`).join(", ");
  throw new Violation(
    "resources",
    `${name} runs ${alive.length} containers of ${cpus} cpus and ${mem} mem (thousandths): ${each}`,
  );
}

/**
 * Checks that no task runs twice anywhere in the cluster, and that no two containers on one machine use the same host port.
 * @param removed the removed frameworks, whose ports are freed immediately; see `checkMachine`
 */
export function checkOnce(
  machines: readonly { readonly name: string; readonly alive: readonly RunningTask[] }[],
  removed: ReadonlySet<string> = new Set(),
): void {
  const machineOf = new Map<string, string>();
  for (const { name, alive } of machines) {
    const taskOn = new Map<string, string>();
    for (const { taskId, frameworkId, environment, docker, network } of alive) {
      const elsewhere = machineOf.get(taskId);
      if (elsewhere !== undefined) throw usedTwice(`task ${taskId}`, elsewhere, name);
      machineOf.set(taskId, name);
      // On the cluster network, PORT0 can be a port of the container's own address.
      const joining = network ?? docker;
      const port = joining?.networks ? joining.portMappings[0]?.hostPort.toString() : environment["PORT0"];
      if (port === undefined || removed.has(frameworkId)) continue;
      const other = taskOn.get(port);
      if (other !== undefined) throw usedTwice(`port ${port} of ${name}`, other, taskId);
      taskOn.set(port, taskId);
    }
  }
}

function usedTwice(what: string, one: string, other: string): Violation {
  return new Violation("resources", `${what} is used twice: by ${one} and by ${other}`);
}

function expectEqual(what: string, agentId: string, counted: Resources, held: Resources): void {
  const [a, b] = [amounts(counted), amounts(held)];
  for (const name of scalars) {
    if (a[name] !== b[name])
      throw new Violation("resources", `${what} on ${agentId}: ${a[name]} ${name} counted, ${b[name]} held (thousandths)`);
  }
  const [c, d] = [portsOf(counted), portsOf(held)];
  if (!isSamePorts(c, d))
    throw new Violation("resources", `${what} on ${agentId}: ports ${portsText(c)} counted, ${portsText(d)} held`);
}

const goneStates: ReadonlySet<TaskState> = new Set<TaskState>([
  "TASK_FINISHED",
  "TASK_FAILED",
  "TASK_KILLED",
  "TASK_ERROR",
  "TASK_LOST",
  "TASK_DROPPED",
  "TASK_GONE",
  "TASK_GONE_BY_OPERATOR",
]);

/**
 * Returns whether a status guarantees that the task is no longer running. TASK_LOST does not always guarantee that, because
 * frameworks that are not partition-aware also receive it for an unreachable agent or an unknown task. A task may also keep
 * running after an operator has marked its agent as gone.
 */
function guaranteesTermination({ state, reason, source }: TaskStatus): boolean {
  if (state === "TASK_GONE_BY_OPERATOR" && source === "SOURCE_MASTER") return false; // The agent may not know yet that it was marked as gone.
  if (reason === "REASON_AGENT_DISCONNECTED") return false; // The task keeps running until its agent reconnects and kills it.
  if (state === "TASK_LOST" && (reason === "REASON_AGENT_REMOVED" || reason === "REASON_RECONCILIATION")) return false;
  return goneStates.has(state);
}

/** Tracks the status updates that agents sent and that frameworks received, for the update invariants. */
export class UpdateHistory {
  readonly #sent = new Map<string, string[]>();
  readonly #delivered = new Map<string, string[]>();
  readonly #endsByUuid = new Map<string, TaskState>();
  readonly #removed = new Set<string>();
  readonly #owners = new Map<string, string>();
  readonly #gone = new Map<string, TaskState>();
  /** The agent that sent each update. After a restore, the same task ID may be used on several agents. */
  readonly #agentsByUuid = new Map<string, string>();
  readonly #shutDown = new Set<string>();
  readonly #reusable = new Set<string>();

  /** Records that the framework may reuse these task IDs. Updates with the same task ID may then belong to different tasks. */
  mayBeReused(taskIds: Iterable<string>): void {
    for (const id of taskIds) this.#reusable.add(id);
  }

  isReusable(taskId: string): boolean {
    return this.#reusable.has(taskId);
  }

  /** Records that an agent sent or resent an update. */
  sent(status: TaskStatus, frameworkId = ""): void {
    this.#owners.set(status.task_id.value, frameworkId);
    this.#agentsByUuid.set(textOf(status.uuid), status.agent_id?.value ?? "");
    if (addOnce(this.#sent, status) && goneStates.has(status.state)) this.#endsByUuid.set(textOf(status.uuid), status.state);
  }

  /** Returns the task state of the update with this UUID, or undefined if that state is not terminal. */
  endOf(uuid: Uint8Array): TaskState | undefined {
    return this.#endsByUuid.get(textOf(uuid));
  }

  /**
   * Records that a framework received a status update. Updates must arrive in the order in which the agent sent them. None may be
   * skipped, unless a master has removed the framework.
   */
  received(status: TaskStatus): void {
    if (guaranteesTermination(status)) this.#gone.set(status.task_id.value, status.state);
    if (!status.uuid) return;
    const taskId = status.task_id.value;
    const sent = this.#sent.get(taskId) ?? [];
    const last = this.#delivered.get(taskId)?.at(-1);
    const next = last === undefined ? 0 : sent.indexOf(last) + 1;
    if (!addOnce(this.#delivered, status)) return;
    const position = sent.indexOf(textOf(status.uuid));
    const mayMiss = this.#removed.has(this.#owners.get(taskId) ?? "");
    if ((position < next || (position > next && !mayMiss)) && !this.#reusable.has(taskId))
      throw new Violation(
        "updates",
        `${status.state} of task ${taskId} arrived out of order: it is not update ${next + 1} of the task`,
      );
  }

  /** Returns whether the framework has received this update. */
  wasReceived(status: TaskStatus): boolean {
    return this.#delivered.get(status.task_id.value)?.includes(textOf(status.uuid)) ?? false;
  }

  /** Checks that no task is still running after its framework received a terminal status for it. */
  checkGone(alive: readonly RunningTask[]): void {
    for (const { taskId } of alive) {
      const state = this.#gone.get(taskId);
      if (state && !this.#reusable.has(taskId))
        throw new Violation("gone", `task ${taskId} runs, but its framework received ${state}`);
    }
  }

  /**
   * Records that a master removed the framework, so its updates no longer have to be delivered. The framework may resubscribe to
   * a second master that is unaware of the removal. It stays exempt even then, because any updates that agents still send to the
   * first master are lost.
   */
  removed(frameworkId: string): void {
    this.#removed.add(frameworkId);
  }

  /** Records that a master shut down an agent after reporting its tasks as lost. The agent discards its pending updates. */
  agentShutDown(agentId: string): void {
    this.#shutDown.add(agentId);
  }

  /** Returns whether the status comes from an agent that was shut down, and therefore need not be delivered. */
  isSilent({ agent_id }: Pick<TaskStatus, "agent_id">): boolean {
    return this.#shutDown.has(agent_id?.value ?? "");
  }

  /**
   * Checks at quiescence that every update that an agent sent has reached its framework, unless that agent was shut down.
   * @param isRemoved whether a framework is gone, in which case no delivery is required
   */
  checkAllDelivered(isRemoved: (frameworkId: string) => boolean = () => false): void {
    for (const [taskId, sent] of this.#sent) {
      const owner = this.#owners.get(taskId) ?? "";
      if (this.#removed.has(owner) || isRemoved(owner)) continue;
      const delivered = this.#delivered.get(taskId) ?? [];
      const missing = sent.filter((uuid) => !delivered.includes(uuid) && !this.#shutDown.has(this.#agentsByUuid.get(uuid) ?? ""));
      if (missing.length > 0)
        throw new Violation("updates", `${missing.length} of ${sent.length} updates of task ${taskId} never arrived`);
    }
  }

  get count(): number {
    return [...this.#sent.values()].reduce((sum, uuids) => sum + uuids.length, 0);
  }
}

/** @returns whether the update is new */
function addOnce(history: Map<string, string[]>, status: TaskStatus): boolean {
  const uuid = textOf(status.uuid);
  const known = history.get(status.task_id.value) ?? [];
  if (known.includes(uuid)) return false;
  history.set(status.task_id.value, [...known, uuid]);
  return true;
}

function textOf(uuid: Uint8Array | undefined): string {
  return String.fromCharCode(...(uuid ?? []));
}
