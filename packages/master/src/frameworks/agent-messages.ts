import { agentsOfFramework } from "../accounting/tasks.ts";
import { driverPid, isConnected, type FrameworkRecord } from "../state/framework.ts";
import { send, type Turn } from "../turn.ts";

/**
 * Sends a framework's info and the pid of its scheduler driver to an agent. If there is no such pid, the agent routes executor
 * messages through the master.
 */
export function sendFrameworkUpdate(turn: Turn, agentPid: string, framework: FrameworkRecord): void {
  if (!isConnected(framework)) return;
  send(turn, agentPid, {
    name: "mesos.internal.UpdateFrameworkMessage",
    body: { framework_id: { value: framework.id }, pid: driverPid(framework) ?? "", framework_info: framework.info },
  });
}

/** Sends the update to every connected agent that runs tasks or executors of the framework. */
export function broadcastFrameworkUpdate(turn: Turn, framework: FrameworkRecord): void {
  for (const agentId of agentsOfFramework(turn.state, framework.id)) {
    const agent = turn.state.agents.get(agentId);
    if (agent?.connected) sendFrameworkUpdate(turn, agent.pid, framework);
  }
}

export function shutDownFramework(turn: Turn, agentPid: string, frameworkId: string): void {
  send(turn, agentPid, { name: "mesos.internal.ShutdownFrameworkMessage", body: { framework_id: { value: frameworkId } } });
}
