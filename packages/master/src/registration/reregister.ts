import { resourcesEqual, withCheckpointed } from "@mesolite/resources";
import type { internal } from "@mesolite/wire";
import { isStaleReport, patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { type AgentDescription, describeAgent } from "../agents/describe.ts";
import { sendDrain } from "../agents/drain.ts";
import { agentResponded } from "../agents/probe.ts";
import { cancelRemoval } from "../agents/removal-rate.ts";
import { syncAgent } from "../agents/sync.ts";
import { rejectUnauthenticatedAgent } from "../authentication/admission.ts";
import { sendFrameworkUpdate, shutDownFramework } from "../frameworks/agent-messages.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { supportsOperations, possibleOf, sendCheckpointedResources } from "../operations/convert.ts";
import { settleMissed, recordListedOperations, withMissedOperations } from "../operations/report.ts";
import { publishAgentAdded } from "../outbox/operator-events.ts";
import { putAgent, sameInfo } from "../registry/registry.ts";
import { advertisedInfo } from "../state/agent-markers.ts";
import { type AgentRecord, adminStateOf } from "../state/agent.ts";
import { isDown } from "../state/maintenance.ts";
import { clearTimer, count, log, persist, send, type Turn } from "../turn.ts";
import { acceptAddress, describeMove } from "./move.ts";
import { readmitAgent } from "./readmit.ts";
import { reconcileKnownAgent } from "./reconcile-known.ts";
import { connectionOf, machineDown, shutDownAgent } from "./register.ts";

/**
 * Handles the reregistration of an agent that has an ID, after an agent restart, a broken link, a partition or a master failover.
 */
export function reregisterAgent(turn: Turn, from: string, message: internal.ReregisterSlaveMessage): void {
  count(turn, "messages_reregister_slave");
  if (rejectUnauthenticatedAgent(turn, from, "re-registration")) return;
  const id = message.agent.id?.value;
  if (id === undefined) return log(turn, "warn", `Ignoring a reregistration without an agent ID from ${from}`);
  const known = turn.state.agents.get(id);
  // Ignore a stale report, because it would bring back terminated tasks whose resources may have been reallocated. A retried
  // reregistration does not look stale, because the agent uses a new resource version for each attempt.
  if (known && isStaleReport(known, message.resource_version_uuid?.value))
    return log(turn, "info", `Ignoring a stale reregistration of agent ${id}: a newer message has already arrived`);
  const problem =
    (turn.state.goneAgents.has(id) ? "Agent has been marked gone" : undefined) ??
    (isDown(turn.state, { pid: from, info: message.agent }) ? machineDown : undefined) ??
    (known && !message.may_move ? describeMove(known, from, message.agent) : undefined);
  if (problem !== undefined) return shutDownAgent(turn, from, id, problem);
  const description = describeAgent(turn.state, from, message);
  if (!description.ok) return log(turn, "warn", `Agent ${id} at ${from} was rejected: ${description.error}`);
  if (message.may_move && !acceptAddress(turn, from, id, message.agent)) return;
  const listed = message.operations && (message.operations.operations ?? []);
  const missed = known && withMissedOperations(turn, known, description.value, listed);
  const described = known && missed ? withMissed(known, missed.description) : description.value;
  if (known) updateKnown(turn, from, known, described);
  const { missing, kills } = known
    ? reconcileKnownAgent(turn, id, message)
    : { missing: [], kills: readmitAgent(turn, from, id, description.value, message) };
  // Mesos has no event for a changed agent. Without one, the DNS servers would keep the previous address.
  if (known && describeMove(known, from, message.agent) !== undefined) publishAgentAdded(turn, id);
  recordListedOperations(turn, id, listed);
  acknowledge(turn, from, id, missing);
  const agent = turn.state.agents.get(id);
  const reported = description.value.checkpointed;
  if (agent && missed && supportsOperations(agent)) settleMissed(turn, agent, missed);
  else if (agent && !resourcesEqual(reported, described.checkpointed))
    sendCheckpointedResources(turn, agent, reported, described.checkpointed);
  for (const body of kills) send(turn, from, { name: "mesos.internal.KillTaskMessage", body });
  if (agent) sendDrain(turn, agent);
  sendFrameworkUpdates(turn, from, message);
}

/**
 * Decides which reservations and volumes are valid when the master and a reregistering agent disagree. If the agent's set is one of
 * the earlier sets in `AgentRecord.possible`, the agent has missed updates. The master then sends its own set again, because
 * frameworks rely on that set. If the agent reports any other set, the master accepts it, because the master's own set must have
 * come from a stale report. For agents that receive individual operations, see `withMissedOperations` instead.
 */
function withMissed(known: AgentRecord, description: AgentDescription): AgentDescription {
  const { checkpointed } = known;
  if (resourcesEqual(checkpointed, description.checkpointed)) return description;
  const isBehind = possibleOf(known).some((resources) => resourcesEqual(resources, description.checkpointed));
  if (!isBehind || supportsOperations(description)) return description;
  const total = withCheckpointed(description.info.resources ?? [], checkpointed);
  return total.ok ? { ...description, total: total.value, checkpointed, possible: possibleOf(known) } : description;
}

function updateKnown(turn: Turn, from: string, known: AgentRecord, description: AgentDescription): void {
  const { state } = turn;
  const info = { ...description.info, id: { value: known.id } };
  if (!sameInfo(known.info, info)) persist(turn, putAgent({ id: known.id, info, ...adminStateOf(known) }));
  if (!resourcesEqual(known.total, description.total)) {
    for (const offer of offersOnAgent(turn, known.id)) rescindOffer(turn, offer);
  }
  if (known.pid !== from && state.agentsByPid.get(known.pid) === known.id) state.agentsByPid.delete(known.pid);
  // Copy `possible` even if it is undefined, so that the record's old list of resource sets is cleared.
  const { possible } = description;
  const resourceVersion = description.resourceVersion ?? known.resourceVersion;
  const reportedFields = { ...description, ...(resourceVersion && { resourceVersion }), possible, info };
  patchAgent(turn, known.id, {
    ...reportedFields,
    pid: from,
    connected: true,
    isShuttingDown: undefined,
    reregisteredAtMs: turn.nowMs,
  });
  state.agentsByPid.set(from, known.id);
  const observer = state.observers.get(known.id);
  if (observer) Object.assign(observer, { waiting: false, missed: 0 });
  if (observer?.hasLeftAddress) delete observer.hasLeftAddress;
  clearTimer(turn, { kind: "agentReregisterTimedOut", agentId: known.id });
  agentResponded(turn, known.id);
  cancelRemoval(turn, known.id);
  turn.effects.push({ kind: "link", to: from });
  const attributes = (agent: AgentDescription): string => JSON.stringify(advertisedInfo(agent).attributes ?? []);
  syncAgent(turn, known.id, attributes(known) !== attributes(description));
  count(turn, "slave_reregistrations");
  log(turn, "info", `Agent ${known.id} at ${from} (${info.hostname}) reregistered`);
}

function acknowledge(turn: Turn, to: string, id: string, reconciliations: readonly internal.ReconcileTasksMessage[]): void {
  send(turn, to, {
    name: "mesos.internal.SlaveReregisteredMessage",
    body: {
      agent_id: { value: id },
      connection: connectionOf(turn),
      ...(reconciliations.length > 0 ? { reconciliations } : {}),
    },
  });
}

/** Sends the agent any framework updates and framework shutdowns that it may have missed. */
function sendFrameworkUpdates(turn: Turn, to: string, message: internal.ReregisterSlaveMessage): void {
  const ids = new Set((message.frameworks ?? []).flatMap((info) => info.id?.value ?? []));
  for (const task of message.tasks ?? []) ids.add(task.framework_id.value);
  for (const id of ids) {
    const framework = turn.state.frameworks.get(id);
    if (framework) sendFrameworkUpdate(turn, to, framework);
    else if (turn.state.completedFrameworks.has(id)) shutDownFramework(turn, to, id);
  }
}
