import type { AgentNode } from "../nodes/agent-node.ts";
import type { MasterNode } from "../nodes/master-node.ts";
import type { FaultContext } from "./fault-context.ts";

/**
 * Returns how long before one of the master's timeouts the `lastMinute` fault starts to pause the master; see `timed-faults.ts`.
 * The time is shorter for an elected master, which must resume before its ZooKeeper session expires. Otherwise a new leader would
 * take over, and that leader would not have the pending timeout.
 */
export function lastMinuteMs({ contender }: Pick<MasterNode, "contender">): number {
  return contender ? 3_000 : 8_000;
}

/**
 * Pauses the master, as garbage collection or swapping would. During the pause, the timeout of an absent agent or framework
 * expires. Also during the pause, the agent returns, or an operator removes the agent or framework. When the master resumes, it
 * handles that event together with the timeout. Some pauses are long enough for several timeouts to expire.
 */
export function lastMinute({ world, draw, untilMs }: FaultContext, agent: AgentNode): void {
  const { queue, network, masters, clients } = world;
  const master = world.leadingMaster ?? draw.pick(masters);
  const { contender, process } = master;
  const heldMs = lastMinuteMs(master) + (contender ? draw.int(3_000) : draw.int(draw.chance(0.5) ? 5_000 : 40_000));
  if (contender) contender.stop();
  else process.isFrozen = true;
  queue.after(heldMs, () => {
    if (contender) contender.resume();
    else process.isFrozen = false;
  });
  if (draw.chance(0.6)) clients.operators.master.endAbsent();
  if (draw.chance(0.5)) return;
  queue.after(draw.int(heldMs), () => {
    if (queue.nowMs >= untilMs) return;
    for (const { address } of masters) {
      network.heal(agent.address, address, "resumes");
      network.heal(address, agent.address, "resumes");
    }
    agent.start();
  });
}
