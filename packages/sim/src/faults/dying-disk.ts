import type { AgentNode } from "../nodes/agent-node.ts";
import type { FaultContext } from "./fault-context.ts";

/**
 * Hangs a machine's disk for several seconds. Containers keep running and the agent receives their events, but the agent cannot
 * act on them. Then the agent is killed, or a watchdog reboots the machine.
 */
export function dyingDisk({ world, draw, untilMs }: FaultContext, agent: AgentNode): void {
  const { queue, clients } = world;
  const { process, hostname } = agent;
  const isReboot = draw.chance(0.4);
  const hungMs = 500 + draw.int(draw.chance(0.7) ? 4_000 : 30_000);
  const downMs = draw.int(draw.chance(0.7) ? 1_000 : 60_000);
  process.isDiskHung = true;
  if (draw.chance(0.7)) clients.operators.marathon.killTasksOn(hostname);
  queue.after(hungMs, () => {
    if (queue.nowMs >= untilMs) return;
    // Writes that were not synced do not survive a reboot.
    if (isReboot) process.isDiskHung = false;
    if (isReboot) agent.reboot();
    else agent.crash();
    process.isDiskHung = false;
    queue.after(downMs, () => agent.start());
  });
}
