import type { MasterState } from "@mesolite/master";
import { type master, isTerminal, type TaskState } from "@mesolite/wire";
import { Violation } from "../violation.ts";

type Framework = master.Response_GetFrameworks_Framework;
type FrameworkTasks = NonNullable<ReturnType<MasterState["tasks"]["get"]>>;
type TaskRecord = NonNullable<ReturnType<FrameworkTasks["active"]["get"]>>;

/** The cluster state that an operator API subscriber reconstructs from the initial snapshot and all later events. */
export class OperatorView {
  /** The IP address and hostname of each agent. */
  readonly #agents = new Map<string, string>();
  readonly #recovered = new Set<string>();
  readonly #frameworks = new Map<string, string>();
  /** Keyed by framework, task and agent, because a task ID may be reused on another agent. */
  readonly #tasks = new Map<string, TaskState>();
  /** The keys of the tasks that are neither terminal nor unreachable. */
  readonly #open = new Set<string>();
  readonly #sees: (framework: { readonly user: string }) => boolean;

  /** @param sees which frameworks the subscriber is authorized to view; it must receive events for exactly those */
  constructor(sees: (framework: { readonly user: string }) => boolean = () => true) {
    this.#sees = sees;
  }

  receive(event: master.Event): void {
    const { subscribed, agent_added, agent_removed, framework_added, framework_updated, framework_removed } = event;
    if (subscribed?.get_state) this.#begin(subscribed.get_state);
    if (agent_added) this.#agentAdded(agent_added.agent);
    if (agent_removed) this.#agentRemoved(agent_removed.agent_id.value);
    for (const { framework } of [framework_added, framework_updated].flatMap((change) => change ?? []))
      this.#frameworks.set(idOf(framework), phaseOf(framework));
    if (framework_removed) this.#frameworkRemoved(framework_removed.framework_info.id?.value ?? "");
    const { task_added, task_updated } = event;
    if (task_added) {
      const { framework_id, task_id, agent_id, state } = task_added.task;
      this.#recordTask(`${framework_id.value}/${task_id.value}/${agent_id.value}`, state);
    }
    if (!task_updated) return;
    const { framework_id, status, state } = task_updated;
    const key = `${framework_id.value}/${status.task_id.value}/${status.agent_id?.value}`;
    if (!this.#tasks.has(key)) throw new Violation("events", `an update of task ${key} comes before the task`);
    this.#recordTask(key, state);
  }

  #recordTask(key: string, state: TaskState): void {
    this.#tasks.set(key, state);
    if (isTerminal(state) || state === "TASK_UNREACHABLE") this.#open.delete(key);
    else this.#open.add(key);
  }

  /**
   * @param state the master's state at a time when all published events have been received
   * @throws Violation if GET_STATE would differ from this view
   */
  check(state: MasterState): void {
    same("agents", new Set(this.#agents.keys()), state.agents);
    for (const { id, pid, info } of state.agents.values())
      if (this.#agents.get(id) !== addressOf(pid, info.hostname))
        throw new Violation("events", `agent ${id} is at ${pid}, but a subscriber has ${this.#agents.get(id)}`);
    same("recovered agents", this.#recovered, state.recoveredAgents);
    for (const framework of state.frameworks.values()) {
      const [received, phase] = [this.#frameworks.get(framework.id), this.#sees(framework.info) ? framework.phase : undefined];
      if (received !== phase)
        throw new Violation("events", `framework ${framework.id} is ${phase}, but a subscriber has ${received}`);
    }
    for (const id of this.#frameworks.keys())
      if (!state.frameworks.has(id) && !state.leavingFrameworks.has(id))
        throw new Violation("events", `framework ${id} is gone, but a subscriber was not notified`);
    this.#checkTasks(state);
  }

  #checkTasks({ tasks, frameworks, completedFrameworks }: MasterState): void {
    let open = 0;
    for (const [id, { active, unreachable }] of tasks) {
      const framework = frameworks.get(id) ?? completedFrameworks.get(id)?.framework;
      if (framework && !this.#sees(framework.info)) continue;
      for (const task of active.values()) {
        this.#checkTask(task);
        if (!isTerminal(task.state)) open++;
      }
      for (const task of unreachable.values()) this.#checkTask(task);
    }
    if (this.#open.size !== open)
      throw new Violation("events", `${open} tasks are active, but a subscriber has ${[...this.#open].join(", ")}`);
  }

  #checkTask(task: TaskRecord): void {
    const received = this.#tasks.get(keyOf(task));
    if (received !== task.state)
      throw new Violation("events", `task ${task.id} is ${task.state}, but a subscriber has ${received}`);
  }

  #begin({ get_agents, get_frameworks, get_tasks }: master.Response_GetState): void {
    for (const agent of get_agents?.agents ?? []) this.#agentAdded(agent);
    for (const { id } of get_agents?.recovered_agents ?? []) this.#recovered.add(id?.value ?? "");
    for (const framework of get_frameworks?.frameworks ?? []) this.#frameworks.set(idOf(framework), phaseOf(framework));
    for (const task of [...(get_tasks?.tasks ?? []), ...(get_tasks?.unreachable_tasks ?? [])])
      this.receive({ type: "TASK_ADDED", task_added: { task } });
  }

  #agentAdded({ agent_info, pid = "" }: master.Response_GetAgents_Agent): void {
    const [id, address] = [agent_info.id?.value ?? "", addressOf(pid, agent_info.hostname)];
    this.#recovered.delete(id);
    if (this.#agents.get(id) === address) throw new Violation("events", `agent ${id} is added twice`);
    this.#agents.set(id, address);
  }

  #agentRemoved(id: string): void {
    if (!this.#agents.delete(id) && !this.#recovered.delete(id))
      throw new Violation("events", `agent ${id} is removed, but was never added`);
  }

  #frameworkRemoved(id: string): void {
    this.#frameworks.delete(id);
    for (const [key, state] of this.#tasks) {
      if (!key.startsWith(`${id}/`)) continue;
      if (!isTerminal(state)) throw new Violation("events", `framework ${id} is removed, but its task ${key} is still ${state}`);
      this.#tasks.delete(key);
      this.#open.delete(key);
    }
  }
}

const keys = new WeakMap<TaskRecord, string>();

/** Returns a task's key. Keys are cached per task record, because all tasks are checked after every event. */
function keyOf(task: TaskRecord): string {
  const known = keys.get(task);
  if (known !== undefined) return known;
  const key = `${task.frameworkId}/${task.id}/${task.agentId}`;
  keys.set(task, key);
  return key;
}

function addressOf(pid: string, hostname: string): string {
  return `${pid.slice(pid.indexOf("@") + 1, pid.lastIndexOf(":"))} (${hostname})`;
}

function idOf({ framework_info }: Framework): string {
  return framework_info.id?.value ?? "";
}

function phaseOf({ active, connected, recovered }: Framework): string {
  if (active) return "active";
  if (connected) return "inactive";
  return recovered ? "recovered" : "disconnected";
}

function same(what: string, received: ReadonlySet<string>, there: ReadonlyMap<string, unknown>): void {
  if (isSame(received, there)) return;
  const missed = [...there.keys()].find((id) => !received.has(id));
  const wrong = [...received].find((id) => !there.has(id));
  throw new Violation("events", `a subscriber's list of ${what} ${missed ? `lacks ${missed}` : `still contains ${wrong}`}`);
}

function isSame(received: ReadonlySet<string>, there: ReadonlyMap<string, unknown>): boolean {
  if (received.size !== there.size) return false;
  for (const id of there.keys()) if (!received.has(id)) return false;
  return true;
}
