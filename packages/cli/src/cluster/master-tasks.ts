import { gpuIndexesLabel, labelledNetworkId } from "@mesolite/base";
import type { Json } from "@mesolite/client";
import type { master, Task as MesosTask } from "@mesolite/wire";
import { marathonId, type Task } from "./task.ts";

type WireTask = Json<MesosTask>;
type WireAgent = Json<master.Response_GetAgents_Agent>;

const taskLists = ["tasks", "unreachable_tasks", "orphan_tasks", "completed_tasks"] as const;

/** Limits the ports shown for one task, because a range can have thousands. */
const maxPorts = 20;

const ended = new Set(["finished", "failed", "killed", "error", "lost", "dropped", "gone", "gone_by_operator"]);

/**
 * Returns all tasks in a GET_STATE response, including terminated ones. The operator API is used because only it includes status
 * messages. A field that is read here must be part of the master's `?view=brief`.
 */
export function tasksOf({ get_state = {} }: Json<master.Response>): Task[] {
  const { get_tasks = {}, get_frameworks = {}, get_agents = {} } = get_state;
  const frameworks = [...(get_frameworks.frameworks ?? []), ...(get_frameworks.completed_frameworks ?? [])];
  const names = new Map(frameworks.map(({ framework_info: { id, name } }) => [id?.value, name]));
  const agents = new Map((get_agents.agents ?? []).map((agent) => [agent.agent_info.id?.value, agent]));
  return taskLists
    .flatMap((list) => get_tasks[list] ?? [])
    .map((task) => taskOf(task, names.get(task.framework_id.value), agents.get(task.agent_id.value)));
}

function taskOf(task: WireTask, framework: string | undefined, agent: WireAgent | undefined): Task {
  const { statuses = [] } = task;
  const [id, frameworkId, agentId] = [task.task_id.value, task.framework_id.value, task.agent_id.value];
  const state = plainState(task.state);
  // Find the status with which the task entered its current state. That is not always the last status, because the agent sends
  // another status with the same state whenever the task's health changes.
  const before = statuses.findLastIndex((status) => status.state !== task.state);
  const began = statuses[before + 1] ?? statuses.at(-1);
  const last = statuses.at(-1);
  const rank = task.labels?.labels?.findLast(({ key }) => key === "MARATHON_JOB_RANK")?.value;
  return {
    id,
    ...(rank !== undefined && { rank: Number(rank) }),
    app: marathonId(id)?.appId ?? task.name,
    framework: framework ?? frameworkId,
    frameworkId,
    executorId: task.executor_id?.value || id,
    agentId,
    host: agent?.agent_info.hostname ?? agentId,
    agentAddress: agent?.pid?.replace(/^.*@/, ""),
    container: statuses.findLast((status) => status.container_status?.container_id)?.container_status?.container_id,
    ...(!hasEnded(state) && networksOf(task)),
    ports: portsOf(task),
    gpus: hasEnded(state) ? undefined : gpusOf(task),
    state,
    hasEnded: hasEnded(state),
    health: task.health_check === undefined || hasEnded(state) ? undefined : healthOf(last?.healthy),
    heldBack: statuses.findLast(({ reason }) => reason === "REASON_CONTAINER_LIMITATION" && !hasEnded(state))?.message,
    sinceMs: Math.round((began?.timestamp ?? 0) * 1000),
    message: last?.message || undefined,
  };
}

export function hasEnded(state: string): boolean {
  return ended.has(state);
}

export function plainState(state: string): string {
  return state.replace(/^TASK_/, "").toLowerCase();
}

function healthOf(healthy: boolean | undefined): Task["health"] {
  if (healthy === undefined) return "unknown";
  return healthy ? "healthy" : "unhealthy";
}

function gpusOf({ statuses = [] }: WireTask): number[] | undefined {
  const label = statuses.flatMap(({ labels }) => labels?.labels ?? []).findLast(({ key }) => key === gpuIndexesLabel);
  return label?.value ? label.value.split(",").map(Number) : undefined;
}

function networksOf({ statuses = [] }: WireTask): Pick<Task, "ipAddress" | "networks"> {
  const infos =
    statuses.findLast((status) => status.container_status?.network_infos?.length)?.container_status?.network_infos ?? [];
  const networks = infos.flatMap((info) => labelledNetworkId(info) ?? []);
  return networks.length > 0 ? { ipAddress: infos[0]?.ip_addresses?.[0]?.ip_address, networks } : {};
}

function portsOf({ resources = [] }: WireTask): number[] {
  const ports: number[] = [];
  for (const { begin, end } of resources.filter(({ name }) => name === "ports").flatMap(({ ranges }) => ranges?.range ?? []))
    for (let port = begin; port <= end && ports.length < maxPorts; port++) ports.push(port);
  return ports;
}
