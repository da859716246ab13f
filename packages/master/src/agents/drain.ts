import { noteEmptied } from "../accounting/agents.ts";
import type { AgentRecord } from "../state/agent.ts";
import { log, send, type Turn } from "../turn.ts";
import { markGone } from "./gone.ts";
import { giveOrders } from "./orders.ts";

/**
 * Has an agent that is to be drained kill its tasks. It is told whenever it registers again: one that was drained may come back with tasks of
 * a framework that an earlier master had removed.
 */
export function tellDrain(turn: Turn, { id, pid, drain }: AgentRecord): void {
  if (!drain) return;
  send(turn, pid, { name: "mesos.internal.DrainSlaveMessage", body: { config: drain.config } });
  if (drain.state === "DRAINED" && turn.state.tasksByAgent.has(id))
    giveOrders(turn, id, { deactivated: true, drain: { ...drain, state: "DRAINING" } });
  noteEmptied(turn.state, id);
}

/** When a step is over: drains end where no task and no operation is left. Within the step an agent may be without its tasks for a moment. */
export function endDrains(turn: Turn): void {
  const { perhapsDrained, agents, tasksByAgent, operations } = turn.state;
  for (const id of perhapsDrained) {
    perhapsDrained.delete(id);
    const drain = agents.get(id)?.drain;
    if (drain?.state !== "DRAINING" || tasksByAgent.has(id) || operations.has(id)) continue;
    log(turn, "info", `Agent ${id} is drained${drain.config.mark_gone ? " and will be marked gone as requested" : ""}`);
    if (drain.config.mark_gone) markGone(turn, id);
    else giveOrders(turn, id, { deactivated: true, drain: { ...drain, state: "DRAINED" } });
  }
}
