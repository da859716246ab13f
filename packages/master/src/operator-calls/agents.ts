import type { DrainConfig, master } from "@mesolite/wire";
import { sendDrain } from "../agents/drain.ts";
import { markGone } from "../agents/gone.ts";
import { setAdminState, adminStateFor } from "../agents/admin-state.ts";
import { log, type Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";

/** The response that Mesos gives for an unknown or gone agent. */
export const unknownAgent: OperatorResponse = { status: 400, message: "Unknown agent" };

/** DEACTIVATE_AGENT: stops offering the agent's resources. Its tasks keep running. */
export function deactivateAgent(turn: Turn, { agent_id: { value: id } }: master.Call_DeactivateAgent): OperatorResponse {
  const adminState = adminStateFor(turn.state, id);
  if (!adminState) return unknownAgent;
  setAdminState(turn, id, { deactivated: true, drain: adminState.drain });
  log(turn, "info", `Agent ${id} deactivated by an operator`);
  return { status: 200 };
}

/** REACTIVATE_AGENT: offers the agent's resources again and clears a completed drain. */
export function reactivateAgent(turn: Turn, { agent_id: { value: id } }: master.Call_ReactivateAgent): OperatorResponse {
  const adminState = adminStateFor(turn.state, id);
  if (!adminState?.deactivated) return { status: 400, message: "Agent is not deactivated" };
  if (adminState.drain?.state === "DRAINING") return { status: 400, message: "Agent is still in the DRAINING state" };
  setAdminState(turn, id, { deactivated: false });
  log(turn, "info", `Agent ${id} reactivated by an operator`);
  return { status: 200 };
}

/** Returns an error if the call is invalid regardless of the master's state. */
export function drainProblem(call: master.Call_DrainAgent): string | undefined {
  const nanoseconds = graceOf(call)?.nanoseconds ?? 0;
  return nanoseconds < 0 ? "'drain_agent.max_grace_period' must not be negative" : undefined;
}

/**
 * DRAIN_AGENT: kills the agent's tasks, each with its own grace period capped at `max_grace_period`. The agent gets no new tasks
 * until it is reactivated. With `mark_gone`, it is marked gone once it is empty. An unreachable agent is drained when it
 * reregisters.
 */
export function drainAgent(turn: Turn, call: master.Call_DrainAgent): OperatorResponse {
  const id = call.agent_id.value;
  if (!adminStateFor(turn.state, id)) return unknownAgent;
  if (turn.state.agents.get(id)?.capabilities.has("AGENT_DRAINING") === false)
    return { status: 400, message: `Agent ${id} is not capable of draining` };
  const config: DrainConfig = { max_grace_period: graceOf(call), mark_gone: call.mark_gone ?? false };
  setAdminState(turn, id, { deactivated: true, drain: { state: "DRAINING", config, startedAtMs: turn.nowMs } });
  const agent = turn.state.agents.get(id);
  log(
    turn,
    "info",
    `Agent ${id} will be drained${agent ? "" : " when it reregisters"}${config.mark_gone ? " and then marked gone" : ""}`,
  );
  if (agent) sendDrain(turn, agent);
  return { status: 200 };
}

function graceOf({ max_grace_period: grace }: master.Call_DrainAgent): DrainConfig["max_grace_period"] {
  return grace && { nanoseconds: (grace.seconds ?? 0) * 1e9 + (grace.nanos ?? 0) + (grace.nanoseconds ?? 0) };
}

/** MARK_AGENT_GONE: marks an agent and its tasks as permanently gone. */
export function markAgentGone(turn: Turn, { agent_id: { value: id } }: master.Call_MarkAgentGone): OperatorResponse {
  if (turn.state.goneAgents.has(id)) return { status: 200 };
  if (!adminStateFor(turn.state, id)) return { status: 404, message: `Agent '${id}' not found` };
  log(turn, "info", `Agent ${id} was marked gone by an operator`);
  markGone(turn, id);
  return { status: 200 };
}
