import type { DrainConfig, master } from "@mesolite/wire";
import { sendDrain } from "../agents/drain.ts";
import { markGone } from "../agents/gone.ts";
import { setAdminState, adminStateFor } from "../agents/orders.ts";
import { log, type Turn } from "../turn.ts";
import type { OperatorAnswer } from "./call.ts";

/** The original's answer to calls about an agent that it doesn't know, or that is gone. */
export const unknownAgent: OperatorAnswer = { status: 400, sentence: "Unknown agent" };

/** DEACTIVATE_AGENT: an agent's resources are not offered any more. Its tasks go on. */
export function deactivateAgent(turn: Turn, { agent_id: { value: id } }: master.Call_DeactivateAgent): OperatorAnswer {
  const orders = adminStateFor(turn.state, id);
  if (!orders) return unknownAgent;
  setAdminState(turn, id, { deactivated: true, drain: orders.drain });
  log(turn, "info", `Agent ${id} deactivated by an operator`);
  return { status: 200 };
}

/** REACTIVATE_AGENT: they are offered again. Also ends what a drain leaves behind. */
export function reactivateAgent(turn: Turn, { agent_id: { value: id } }: master.Call_ReactivateAgent): OperatorAnswer {
  const orders = adminStateFor(turn.state, id);
  if (!orders?.deactivated) return { status: 400, sentence: "Agent is not deactivated" };
  if (orders.drain?.state === "DRAINING") return { status: 400, sentence: "Agent is still in the DRAINING state" };
  setAdminState(turn, id, { deactivated: false });
  log(turn, "info", `Agent ${id} reactivated by an operator`);
  return { status: 200 };
}

/** Why a drain can't be had whatever the master's state, or undefined. */
export function drainProblem(call: master.Call_DrainAgent): string | undefined {
  const nanoseconds = graceOf(call)?.nanoseconds ?? 0;
  return nanoseconds < 0 ? "'drain_agent.max_grace_period' must not be negative" : undefined;
}

/**
 * DRAIN_AGENT: an agent's tasks are killed, each with its own grace period, but at most `max_grace_period`; new ones it does not get until it is
 * reactivated. With `mark_gone` it is gone for good when it is empty. One that is out of reach hears of it when it is back.
 */
export function drainAgent(turn: Turn, call: master.Call_DrainAgent): OperatorAnswer {
  const id = call.agent_id.value;
  if (!adminStateFor(turn.state, id)) return unknownAgent;
  if (turn.state.agents.get(id)?.capabilities.has("AGENT_DRAINING") === false)
    return { status: 400, sentence: `Agent ${id} is not capable of draining` };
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

/** MARK_AGENT_GONE: an agent never comes back, and neither do its tasks. */
export function markAgentGone(turn: Turn, { agent_id: { value: id } }: master.Call_MarkAgentGone): OperatorAnswer {
  if (turn.state.goneAgents.has(id)) return { status: 200 };
  if (!adminStateFor(turn.state, id)) return { status: 404, sentence: `Agent '${id}' not found` };
  log(turn, "info", `Agent ${id} was marked gone by an operator`);
  markGone(turn, id);
  return { status: 200 };
}
