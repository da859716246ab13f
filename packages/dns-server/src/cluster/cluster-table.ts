import { isSameJson } from "@mesolite/base";
import { sharedJson } from "@mesolite/service/discovery";
import { type master, parseUpid } from "@mesolite/wire";
import { type ClusterTask, clusterTaskOf, isAddress, isLive, withSharedParts, withStatus } from "./cluster-task.ts";
import { type TaskKey, TaskMap } from "./task-map.ts";

export interface ClusterAgent {
  readonly id: string;
  readonly address: string;
  readonly port: number;
}

export interface ClusterFramework {
  readonly id: string;
  readonly name: string;
  /** The host name or address of the scheduler. */
  readonly host?: string | undefined;
  /** Only a scheduler with a libprocess PID has a known port. */
  readonly port?: number | undefined;
}

export interface Masters {
  readonly leader?: { readonly host: string; readonly port: number } | undefined;
  /** The masters that are configured or registered in ZooKeeper. */
  readonly hosts: readonly string[];
}

/** The complete state of a master. */
export interface ClusterState {
  readonly agents: ClusterAgent[];
  /** The agents that have not reregistered since a failover. The master does not know their addresses and tasks yet. */
  readonly recoveredAgentIds: string[];
  readonly frameworks: ClusterFramework[];
  readonly tasks: ClusterTask[];
}

export interface ClusterObserver {
  taskChanged(before: ClusterTask | undefined, after: ClusterTask | undefined): void;
  agentChanged(before: ClusterAgent | undefined, after: ClusterAgent | undefined): void;
  frameworkChanged(before: ClusterFramework | undefined, after: ClusterFramework | undefined): void;
}

interface TaskSlot {
  task: ClusterTask;
  /** The subscription in which the master last listed the task. */
  subscription: number;
}

export function clusterAgentOf({ agent_info, pid }: master.Response_GetAgents_Agent): ClusterAgent | undefined {
  const { host = "", port = 0 } = parseUpid(pid ?? "") ?? {};
  return agent_info.id && isAddress(host) ? { id: agent_info.id.value, address: host, port } : undefined;
}

export function clusterFrameworkOf({ framework_info, pid }: master.Response_GetFrameworks_Framework): ClusterFramework {
  const { id, name, hostname } = framework_info;
  const upid = parseUpid(pid ?? "");
  return { id: id?.value ?? "", name, host: upid?.host ?? (hostname || undefined), port: upid?.port };
}

/** The agents, frameworks and live tasks of the cluster, as the master's event stream reports them. */
export class ClusterTable {
  readonly agents = new Map<string, ClusterAgent>();
  readonly frameworks = new Map<string, ClusterFramework>();
  /** The addresses of the host names of masters, ZooKeeper servers and schedulers. */
  readonly hosts = new Map<string, readonly string[]>();
  masters: Masters = { hosts: [] };
  /** Whether a complete state has been applied, from a master or from the cache. */
  isLoaded = false;
  /** Increases with each change of the agents or frameworks. */
  epoch = 0;

  readonly #observer: ClusterObserver;
  readonly #tasks = new TaskMap<TaskSlot>();
  readonly #awaitedAgents = new Set<string>();
  /** The frameworks that the current master does not know. Their tasks may be on the awaited agents. */
  readonly #unconfirmedFrameworks = new Set<string>();
  #subscription = 0;

  constructor(observer: ClusterObserver) {
    this.#observer = observer;
  }

  /** Whether some agents have neither reregistered nor been removed since a failover. */
  get awaitsAgents(): boolean {
    return this.#awaitedAgents.size > 0;
  }

  get taskCount(): number {
    return this.#tasks.size;
  }

  task(key: TaskKey): ClusterTask | undefined {
    return this.#tasks.get(key)?.task;
  }

  /** Returns an equal task that takes less memory: the stored one, or one with shared parts. */
  intern(task: ClusterTask): ClusterTask {
    const known = this.task(task);
    return known && isSameJson(known, task) ? known : withSharedParts(task);
  }

  *tasks(): Generator<ClusterTask> {
    for (const { task } of this.#tasks.values()) yield task;
  }

  tasksOf(agentId: string): ClusterTask[] {
    return this.#tasks.ofAgent(agentId).map(({ task }) => task);
  }

  addressesOf(host: string | undefined): readonly string[] {
    if (host === undefined) return [];
    return isAddress(host) ? [host] : (this.hosts.get(host) ?? []);
  }

  /**
   * Replaces the contents with a master's state, and yields after each item. Recovered agents keep their addresses and tasks
   * until the master adds or removes them. No event may be applied before the generator has finished.
   */
  *replace(state: ClusterState): Generator<void> {
    this.#subscription++;
    this.#awaitedAgents.clear();
    for (const id of state.recoveredAgentIds) this.#awaitedAgents.add(id);
    for (const id of this.frameworks.keys()) this.#unconfirmedFrameworks.add(id);
    for (const framework of state.frameworks) yield this.#setFramework(framework.id, framework);
    for (const agent of state.agents) yield this.#setAgent(agent.id, agent);
    for (const task of state.tasks) yield this.#setTask(task);
    const listed = new Set(state.agents.map(({ id }) => id));
    for (const id of this.agents.keys()) if (!listed.has(id) && !this.#awaitedAgents.has(id)) yield this.#removeAgent(id);
    for (const id of this.#tasks.agentIds()) if (!this.#awaitedAgents.has(id)) yield this.#removeUnconfirmedTasks(id);
    this.#removeUnconfirmedFrameworks();
    this.isLoaded = true;
  }

  apply(event: master.Event): void {
    const { task_added, task_updated, agent_added, agent_removed, framework_removed } = event;
    const framework = (event.framework_added ?? event.framework_updated)?.framework;
    if (task_added && isLive(task_added.task.state)) this.#setTask(this.intern(clusterTaskOf(task_added.task)));
    if (task_updated) this.#updateTask(task_updated);
    if (framework) this.#setFramework(framework.framework_info.id?.value ?? "", clusterFrameworkOf(framework));
    if (framework_removed) this.#setFramework(framework_removed.framework_info.id?.value ?? "", undefined);
    if (agent_added) {
      const id = agent_added.agent.agent_info.id?.value ?? "";
      this.#setAgent(id, clusterAgentOf(agent_added.agent));
      // The master publishes the tasks of an agent before the agent, so any task that it has not published has exited.
      this.#removeUnconfirmedTasks(id);
      this.#stopAwaiting(id);
    }
    if (agent_removed) {
      this.#removeAgent(agent_removed.agent_id.value);
      this.#stopAwaiting(agent_removed.agent_id.value);
    }
  }

  #stopAwaiting(agentId: string): void {
    if (this.#awaitedAgents.delete(agentId)) this.#removeUnconfirmedFrameworks();
  }

  #removeUnconfirmedFrameworks(): void {
    if (!this.awaitsAgents) for (const id of this.#unconfirmedFrameworks) this.#setFramework(id, undefined);
  }

  #setFramework(id: string, framework: ClusterFramework | undefined): void {
    this.#unconfirmedFrameworks.delete(id);
    const before = this.frameworks.get(id);
    if (before?.name === framework?.name && before?.host === framework?.host && before?.port === framework?.port) return;
    if (framework) this.frameworks.set(id, framework);
    else this.frameworks.delete(id);
    this.epoch++;
    this.#observer.frameworkChanged(before, framework);
  }

  #setAgent(id: string, agent: ClusterAgent | undefined): void {
    const before = this.agents.get(id);
    if (before?.address === agent?.address && before?.port === agent?.port) return;
    if (agent) this.agents.set(id, agent);
    else this.agents.delete(id);
    this.epoch++;
    this.#observer.agentChanged(before, agent);
  }

  #removeAgent(id: string): void {
    for (const { task } of this.#tasks.ofAgent(id)) this.#removeTask(task);
    this.#setAgent(id, undefined);
  }

  #setTask(task: ClusterTask): void {
    const slot = this.#tasks.get(task);
    if (slot) return this.#replaceTask(slot, task);
    this.#tasks.set(task, { task, subscription: this.#subscription });
    this.#observer.taskChanged(undefined, task);
  }

  #replaceTask(slot: TaskSlot, task: ClusterTask): void {
    const before = slot.task;
    slot.subscription = this.#subscription;
    if (isSameJson(before, task)) return;
    slot.task = task;
    this.#observer.taskChanged(before, task);
  }

  #updateTask({ framework_id, status, state }: master.Event_TaskUpdated): void {
    const slot = this.#tasks.get({
      frameworkId: framework_id.value,
      agentId: status.agent_id?.value ?? "",
      id: status.task_id.value,
    });
    if (!slot) return;
    if (!isLive(state)) return this.#removeTask(slot.task);
    const task = withStatus(slot.task, status, state);
    this.#replaceTask(slot, { ...task, addresses: sharedJson(task.addresses) });
  }

  #removeUnconfirmedTasks(agentId: string): void {
    for (const { task, subscription } of this.#tasks.ofAgent(agentId))
      if (subscription !== this.#subscription) this.#removeTask(task);
  }

  #removeTask(task: ClusterTask): void {
    this.#tasks.delete(task);
    this.#observer.taskChanged(task, undefined);
  }
}
