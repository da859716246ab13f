import type { Agent, AgentEvent } from "@mesolite/agent";
import type { Marathon, MarathonEvent } from "@mesolite/marathon";
import type { Master, MasterEvent } from "@mesolite/master";
import type { internal } from "@mesolite/wire";
import { executorCell } from "./executor-cell.ts";

const plain = (name: string): string => name.replace("mesos.internal.", "").replace("Message", "");

/**
 * Records which events occurred in which states, as `machine: state x event`. It inspects each state machine just before the
 * machine handles an event.
 */
export class CoverageRecorder {
  readonly cells = new Set<string>();
  /**
   * The same data as `cells`, indexed by state, event and machine. Most events repeat a combination that is already recorded, and
   * this index detects that without building the string key.
   */
  readonly #seen = new Map<string, Map<string, Set<string>>>();

  agent(agent: Agent | undefined, event: AgentEvent): void {
    if (!agent) return;
    const { state } = agent;
    this.#note("agent", state.phase, event.kind === "messageReceived" ? plain(event.message.name) : event.kind);
    const executor = executorCell(state, event);
    if (executor) this.#note("executor", executor.state, executor.event);
    const met = containerEvent(event);
    if (!met) return;
    const owner = met.taskId === undefined ? state.containers.get(met.containerId ?? "") : runOf(state, met.taskId);
    if (owner && (owner.kind === "hosted" || !("task" in owner))) return; // Skip executor containers and the tasks that run inside them.
    this.#note("container", owner ? (owner.kill ? `${owner.phase}, killed` : owner.phase) : "unknown", met.name);
  }

  master({ state }: Master, event: MasterEvent): void {
    this.#note("master", "leading", masterEvent(event));
    if (event.kind === "messageReceived") {
      const { name, body } = event.message;
      this.#note("master's agent", agentState(state, state.agentsByPid.get(event.from), body as AgentBody), plain(name));
      if (name === "mesos.internal.StatusUpdateMessage") {
        const { update } = body as internal.StatusUpdateMessage;
        this.#masterTask(state, update.framework_id.value, update.status.task_id.value, update.status.state);
      }
    }
    if (event.kind === "linkBroken" && event.pid.startsWith("slave"))
      this.#note("master's agent", agentState(state, state.agentsByPid.get(event.pid)), event.kind);
    if (event.kind === "agentReregisterTimedOut" || event.kind === "pingDue")
      this.#note("master's agent", agentState(state, event.agentId), event.kind);
    this.#masterFramework(state, event);
  }

  marathon(marathon: Marathon | undefined, event: MarathonEvent): void {
    if (!marathon) return;
    const { state } = marathon;
    const kind = marathonEvent(event);
    for (const { open } of state.deployments.values())
      for (const { action } of open.values()) this.#note("deployment", action, kind);
    if (event.kind !== "schedulerEvent" || !event.event.update) return;
    const { status } = event.event.update;
    const instance = withTask(state, status.task_id.value);
    const condition = instance?.condition ?? "forgotten";
    this.#note("instance", terminalStates.has(condition) ? "ended" : condition, status.state);
  }

  #masterFramework(state: Master["state"], event: MasterEvent): void {
    if (event.kind === "schedulerSubscribed")
      return this.#note("master's framework", phaseOf(state, event.frameworkId), event.kind);
    if (event.kind === "schedulerStreamClosed")
      return this.#note("master's framework", phaseOf(state, state.frameworksByStream.get(event.streamId)), event.kind);
    if (event.kind === "failoverTimedOut") return this.#note("master's framework", phaseOf(state, event.frameworkId), event.kind);
    if (event.kind === "jobDue" && event.job.kind === "removeFramework")
      return this.#note("master's framework", phaseOf(state, event.job.frameworkId), event.job.kind);
    if (event.kind !== "schedulerCall") return;
    const { call } = event;
    const id = call.framework_id?.value;
    this.#note("master's framework", phaseOf(state, id), call.type ?? "UNKNOWN");
    const taskId = call.kill?.task_id ?? call.acknowledge?.task_id ?? call.reconcile?.tasks?.[0]?.task_id;
    if (taskId) this.#masterTask(state, id ?? "", taskId.value, call.type ?? "UNKNOWN");
  }

  #masterTask(state: Master["state"], frameworkId: string, taskId: string, event: string): void {
    const tasks = state.tasks.get(frameworkId);
    const known = tasks?.active.get(taskId) ?? tasks?.unreachable.get(taskId);
    const taskState = known?.state ?? "forgotten";
    this.#note("master's task", terminalStates.has(taskState) ? "ended" : taskState, event);
  }

  #note(machine: string, state: string, event: string): void {
    let events = this.#seen.get(state);
    if (!events) this.#seen.set(state, (events = new Map()));
    let machines = events.get(event);
    if (!machines) events.set(event, (machines = new Set()));
    if (machines.has(machine)) return;
    machines.add(machine);
    this.cells.add(`${machine}: ${state} x ${event}`);
  }
}

function withTask({ instances }: Marathon["state"], taskId: string) {
  for (const instance of instances.all()) if (instance.task?.id === taskId) return instance;
  return undefined;
}

/** Terminal task states and instance conditions. Coverage treats them all as one state. */
const terminalStates = new Set([
  ...[
    "TASK_FINISHED",
    "TASK_FAILED",
    "TASK_KILLED",
    "TASK_ERROR",
    "TASK_LOST",
    "TASK_DROPPED",
    "TASK_GONE",
    "TASK_GONE_BY_OPERATOR",
  ],
  ...["Error", "Failed", "Finished", "Killed", "Gone", "Dropped", "Unknown"],
]);

interface ContainerEvent {
  readonly name: string;
  readonly containerId?: string;
  readonly taskId?: string;
}

function runOf({ frameworks }: Agent["state"], taskId: string) {
  for (const { runs } of frameworks.values()) {
    const run = runs.get(taskId);
    if (run) return run;
  }
  return undefined;
}

function containerEvent(event: AgentEvent): ContainerEvent | undefined {
  switch (event.kind) {
    case "containerStarted":
    case "containerLaunchFailed":
    case "containerExited":
    case "killGraceExpired":
      return { name: event.kind, containerId: event.containerId };
    case "checkFinished":
      return { name: event.kind, containerId: event.checkId.split("/", 1)[0] ?? "" };
    case "updateRetryDue":
      return { name: event.kind, taskId: event.taskId };
    case "messageReceived": {
      const { name, body } = event.message;
      if (name === "mesos.internal.KillTaskMessage" || name === "mesos.internal.StatusUpdateAcknowledgementMessage")
        return { name: plain(name), taskId: body.task_id.value };
      if (name === "mesos.internal.RunTaskMessage") return { name: plain(name), taskId: body.task.task_id.value };
      return undefined;
    }
    default:
      return undefined;
  }
}

type AgentBody = { readonly agent?: { readonly id?: { readonly value: string } } };

/** @param id the agent ID that the master has for the sender, used if the message contains none */
function agentState(state: Master["state"], id: string | undefined, body: AgentBody = {}): string {
  const agentId = body.agent?.id?.value ?? id ?? "";
  const agent = state.agents.get(agentId);
  if (agent) return agent.connected ? "connected" : "disconnected";
  if (state.recoveredAgents.has(agentId)) return "recovered";
  return state.unreachableAgents.has(agentId) ? "unreachable" : "unknown";
}

function phaseOf(state: Master["state"], id: string | undefined): string {
  return state.frameworks.get(id ?? "")?.phase ?? "unknown";
}

function masterEvent(event: MasterEvent): string {
  if (event.kind === "messageReceived") return plain(event.message.name);
  if (event.kind === "jobDue") return event.job.kind;
  return event.kind === "schedulerCall" ? (event.call.type ?? "UNKNOWN") : event.kind;
}

function marathonEvent(event: MarathonEvent): string {
  if (event.kind === "timer") return event.timer.kind;
  if (event.kind === "schedulerEvent") return event.event.type ?? "UNKNOWN";
  return event.kind;
}
