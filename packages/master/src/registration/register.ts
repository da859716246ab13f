import type { internal, Resource } from "@mesolite/wire";
import { patchAgent } from "../accounting/agents.ts";
import { offerBan } from "../accounting/offer-ban.ts";
import { tasksOnAgent } from "../accounting/tasks.ts";
import { type AgentDescription, describeAgent } from "../agents/describe.ts";
import { requestReregistration, startObserving } from "../agents/ping.ts";
import { removeAgent } from "../agents/remove.ts";
import { traitsOf } from "../agents/sync.ts";
import { rejectUnauthenticatedAgent } from "../authentication/admission.ts";
import { resumeWhenRecovered } from "../offers/allocator-recovery.ts";
import { publishAgentAdded } from "../outbox/operator-events.ts";
import { erase, keys, putAgent, sameInfo } from "../registry/registry.ts";
import { type AgentAdminState, type AgentRecord, adminStateOf, type RecoveredAgent } from "../state/agent.ts";
import { isDown, machineOf } from "../state/maintenance.ts";
import { clearTimer, count, log, persist, send, type Turn } from "../turn.ts";

/** Handles the registration of a new agent. Rejections are only logged, because agents expect no response and retry. */
export function registerAgent(turn: Turn, from: string, message: internal.RegisterSlaveMessage): void {
  count(turn, "messages_register_slave");
  if (rejectUnauthenticatedAgent(turn, from, "registration")) return;
  const description = describeAgent(turn.state, from, message);
  if (!description.ok) {
    return log(turn, "warn", `Agent at ${from} (${message.agent.hostname}) was rejected: ${description.error}`);
  }
  const { state } = turn;
  if (isDown(state, { pid: from, info: message.agent })) return shutDownAgent(turn, from, "without an ID", machineDown);
  const known = state.agents.get(state.agentsByPid.get(from) ?? "");
  if (known?.connected) return acknowledgeAgain(turn, from, known.id);
  if (known) return assignSuccessorId(turn, known);
  const id = newAgentId(turn);
  admitAgent(turn, from, id, description.value, { registeredAtMs: turn.nowMs, deactivated: false });
  publishAgentAdded(turn, id);
  count(turn, "slave_registrations");
  log(turn, "info", `Agent ${id} at ${from} (${message.agent.hostname}) registered`);
  acknowledge(turn, from, id);
}

function newAgentId({ state }: Turn): string {
  return `${state.masterInfo.id}-S${state.next.agent++}`;
}

/**
 * Handles a registration that has no agent ID and comes from the address of a disconnected agent. There are two possible senders.
 * The sender may be a new agent. Or the old agent sent the message before it got its ID, and the message was delayed. In that case,
 * the old agent will come back with its tasks.
 *
 * To distinguish the two cases, the master assigns a provisional ID and asks the sender to reregister. Only a new agent adopts that
 * ID, and the master admits that agent when it reregisters. Mesos instead removes the old agent immediately.
 */
function assignSuccessorId(turn: Turn, known: AgentRecord): void {
  const id = known.successorId ?? newAgentId(turn);
  if (known.successorId === undefined) {
    patchAgent(turn, known.id, { successorId: id });
    log(
      turn,
      "info",
      `A new agent is registering at ${known.pid}, which is also the address of disconnected agent ${known.id}. The new agent's provisional ID is ${id}`,
    );
  }
  acknowledge(turn, known.pid, id);
  requestReregistration(turn, known.id);
}

/** Removes the old agent at `pid` if a new agent reregisters with the provisional ID from `assignSuccessorId`. */
export function replaceAgentAt(turn: Turn, pid: string, successorId: string): void {
  const agent = turn.state.agents.get(turn.state.agentsByPid.get(pid) ?? "");
  if (agent?.successorId !== successorId) return;
  persist(turn, erase(keys.agent(agent.id)));
  count(turn, "slave_registrations");
  count(turn, "slave_removals/reason_registered");
  const because = "a new agent registered at its address";
  const principal = turn.state.authenticated.get(pid);
  removeAgent(turn, agent, { state: "TASK_GONE", reason: "REASON_AGENT_REMOVED", because });
  // `removeAgent` cleared the authentication of this pid, but that authentication belongs to the new agent. Restore it.
  if (principal !== undefined) turn.state.authenticated.set(pid, principal);
}

/**
 * Handles a repeated registration. An agent registers again if the master's first response was lost, or arrived while the agent
 * did not know of any leader. Until it is registered, the agent silently drops task launches. If the master has launched tasks on
 * the agent in the meantime, it therefore asks the agent to reregister and report its tasks. Mesos only resends the response,
 * which leaves such tasks in TASK_STAGING.
 */
function acknowledgeAgain(turn: Turn, to: string, id: string): void {
  acknowledge(turn, to, id);
  if (tasksOnAgent(turn.state, id).length > 0) requestReregistration(turn, id);
}

function acknowledge(turn: Turn, to: string, id: string): void {
  send(turn, to, {
    name: "mesos.internal.SlaveRegisteredMessage",
    body: { agent_id: { value: id }, connection: connectionOf(turn) },
  });
}

/**
 * Adds an agent to the registry, then to the state and the allocator, and starts pinging it.
 * @param held the resources of the agent's tasks and executors, by framework. The caller adds the tasks and executors afterwards.
 * @param stored the agent's registry entry, if any. An unchanged entry is not rewritten, because otherwise every election would
 * cause thousands of writes.
 */
export function admitAgent(
  turn: Turn,
  pid: string,
  id: string,
  description: AgentDescription,
  since: Pick<AgentRecord, "registeredAtMs" | "reregisteredAtMs"> & AgentAdminState,
  held: ReadonlyMap<string, readonly Resource[]> = new Map(),
  stored?: RecoveredAgent,
): void {
  const { state, allocator, nowMs } = turn;
  const info = { ...description.info, id: { value: id } };
  if (!stored || !sameInfo(stored.info, info)) persist(turn, putAgent({ id, info, ...adminStateOf(since) }));
  const { unavailability } = machineOf(state, { pid, info }) ?? {};
  const agent: AgentRecord = { ...description, ...since, id, pid, info, unavailability, connected: true, used: [], offered: [] };
  state.agents.set(id, agent);
  state.agentsByPid.set(pid, id);
  turn.effects.push({ kind: "link", to: pid });
  const active = offerBan(state, agent) === undefined;
  allocator.addAgent({ id, traits: traitsOf(agent), total: agent.total, used: held, active }, nowMs);
  startObserving(turn, id);
  resumeWhenRecovered(turn);
  if (state.recoveredAgents.size === 0) clearTimer(turn, { kind: "recoveredAgentsTimedOut" });
}

/** The shutdown reason for an agent whose machine is down for maintenance. The wording matches Mesos. */
export const machineDown = "Machine is `DOWN`";

export function shutDownAgent(turn: Turn, to: string, id: string, message: string): void {
  log(turn, "warn", `Shutting down agent ${id} at ${to}: ${message}`);
  send(turn, to, { name: "mesos.internal.ShutdownMessage", body: { message } });
}

/**
 * Returns how long an agent should wait without pings before it looks for another master. The value is sent in the responses to
 * both registration and reregistration.
 */
export function connectionOf(turn: Turn): { readonly total_ping_timeout_seconds: number } {
  const { agentPingTimeoutMs, maxAgentPingTimeouts } = turn.state.flags;
  return { total_ping_timeout_seconds: (agentPingTimeoutMs * maxAgentPingTimeouts) / 1_000 };
}
