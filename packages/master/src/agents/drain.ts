import { noteEmptied } from "../accounting/agents.ts";
import type { AgentRecord } from "../state/agent.ts";
import { log, send, type Turn } from "../turn.ts";
import { markGone } from "./gone.ts";
import { setAdminState } from "./admin-state.ts";

/**
 * Instructs a draining agent to kill its tasks. The master sends this message on every reregistration, even if the drain has
 * completed. The reason is that a drained agent can come back with tasks: their framework may have been removed by a previous
 * master.
 */
export function sendDrain(turn: Turn, { id, pid, drain }: AgentRecord): void {
  if (!drain) return;
  send(turn, pid, { name: "mesos.internal.DrainSlaveMessage", body: { config: drain.config } });
  if (drain.state === "DRAINED" && turn.state.tasksByAgent.has(id))
    setAdminState(turn, id, { deactivated: true, drain: { ...drain, state: "DRAINING" } });
  noteEmptied(turn.state, id);
}

/**
 * Completes the drains of agents that have no tasks or operations left. Runs only after an event has been fully handled, because
 * an agent's tasks can be temporarily missing from the state until then.
 */
export function completeDrains(turn: Turn): void {
  const { perhapsDrained, agents, tasksByAgent, operations } = turn.state;
  for (const id of perhapsDrained) {
    perhapsDrained.delete(id);
    const drain = agents.get(id)?.drain;
    if (drain?.state !== "DRAINING" || tasksByAgent.has(id) || operations.has(id)) continue;
    log(turn, "info", `Agent ${id} is drained${drain.config.mark_gone ? " and will be marked gone as requested" : ""}`);
    if (drain.config.mark_gone) markGone(turn, id);
    else setAdminState(turn, id, { deactivated: true, drain: { ...drain, state: "DRAINED" } });
  }
}
