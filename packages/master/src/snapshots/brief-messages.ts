/** The messages of `?view=brief`, which has only the fields that a list of tasks needs. Required protobuf fields are kept. */
import { labelledNetworkId } from "@mesolite/base";
import type { master, Task, TaskStatus } from "@mesolite/wire";
import { type AgentRecord, isActive, type TaskRecord } from "../state/index.ts";

export function briefTask({ definition, state, statuses }: TaskRecord): Task {
  return {
    name: definition.name,
    task_id: definition.task_id,
    framework_id: definition.framework_id,
    executor_id: definition.executor_id,
    agent_id: definition.agent_id,
    state,
    resources: definition.resources?.filter(({ name }) => name === "ports"),
    statuses: statuses.map(briefStatus),
    labels: definition.labels,
    health_check: definition.health_check,
  };
}

function briefStatus({ task_id, state, message, reason, timestamp, healthy, labels, container_status }: TaskStatus): TaskStatus {
  const infos = container_status?.network_infos;
  const isOnClusterNetwork = infos?.some(labelledNetworkId);
  const container = container_status && {
    container_id: container_status.container_id,
    network_infos: isOnClusterNetwork ? infos : undefined,
  };
  return { task_id, state, message, reason, timestamp, healthy, labels, container_status: container };
}

export function briefAgent(agent: AgentRecord): master.Response_GetAgents_Agent {
  const { id, hostname, port } = agent.info;
  return { agent_info: { id, hostname, port }, active: isActive(agent), version: agent.version, pid: agent.pid };
}
