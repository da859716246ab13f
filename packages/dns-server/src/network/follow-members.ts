/** Applies the master's stream to the member table. Call these functions after the cluster table has applied the same input. */
import type { MemberTable } from "@mesolite/host-network/network";
import type { master } from "@mesolite/wire";
import type { ClusterState, ClusterTable } from "../cluster/cluster-table.ts";
import type { TaskKey } from "../cluster/task-map.ts";

/** Yields after each agent. */
export function* replaceMembers(members: MemberTable, cluster: ClusterTable, { agents }: ClusterState): Generator<void> {
  members.doubtAgents();
  for (const { id } of agents) yield register(members, cluster, id);
  members.forgetReplacedAgents();
}

export function updateMembers(members: MemberTable, cluster: ClusterTable, event: master.Event): void {
  const { task_added, task_updated, agent_added, agent_removed } = event;
  const copy = (key: TaskKey): void => members.setTask(key.agentId, taskKeyOf(key), cluster.task(key)?.network);
  if (task_added) {
    const { framework_id, agent_id, task_id } = task_added.task;
    copy({ frameworkId: framework_id.value, agentId: agent_id.value, id: task_id.value });
  }
  if (task_updated && !isOutOfContact(task_updated)) {
    const { framework_id, status } = task_updated;
    copy({ frameworkId: framework_id.value, agentId: status.agent_id?.value ?? "", id: status.task_id.value });
  }
  if (agent_added) register(members, cluster, agent_added.agent.agent_info.id?.value ?? "");
  if (agent_removed) members.removeAgent(agent_removed.agent_id.value);
  if (agent_added ?? agent_removed) members.forgetReplacedAgents();
}

/** A framework that is not partition-aware gets TASK_LOST instead of TASK_UNREACHABLE. */
function isOutOfContact({ state, status }: master.Event_TaskUpdated): boolean {
  return state === "TASK_UNREACHABLE" || (state === "TASK_LOST" && status.reason === "REASON_AGENT_REMOVED");
}

function register(members: MemberTable, cluster: ClusterTable, agentId: string): void {
  const ip = cluster.agents.get(agentId)?.address;
  const claims = cluster.tasksOf(agentId).flatMap((task) => (task.network ? { taskKey: taskKeyOf(task), ...task.network } : []));
  if (ip !== undefined) members.setAgent({ agentId, ip, claims }, "registered");
}

function taskKeyOf({ frameworkId, id }: TaskKey): string {
  return `${frameworkId}/${id}`;
}
