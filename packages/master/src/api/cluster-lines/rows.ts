import { teamOf, type Viewer } from "@mesolite/http-api";
import { nonRevocable, type Resource, revocable, toMillis } from "@mesolite/resources";
import type { Task, TaskStatus } from "@mesolite/wire";
import { type AgentRecord, type FrameworkRecord, isActive, type MachineRecord, type OfferRecord } from "../../state/index.ts";

/** `[cpus, gpus, mem, disk]`, summed over all roles. Memory and disk are in MiB. */
export type Amounts = readonly [number, number, number, number];

/**
 * `[id, host, port, state, sinceMs, total, used, attributes, revocable]`. `sinceMs` is the time of the first registration. `total`
 * and `used` exclude revocable resources. `revocable` is `[total, used]` in CPUs, and is absent if both are 0.
 */
export type AgentRow = readonly [
  string,
  string,
  number,
  AgentRowState,
  number,
  Amounts,
  Amounts,
  Readonly<Record<string, string>>,
  (readonly [number, number])?,
];
export type AgentRowState = "active" | "deactivated" | "disconnected" | "draining" | "drained";

/**
 * `[id, name, state, user, host, roles, web UI URL, sinceMs, endedMs, mayTearDown]`. `endedMs` is 0 until the framework
 * completes. `mayTearDown` is whether the viewer may tear it down.
 */
export type FrameworkRow = readonly [
  string,
  string,
  FrameworkRecord["phase"] | "completed",
  string,
  string,
  readonly string[],
  string,
  number,
  number,
  boolean,
];

/**
 * `[id, name, framework, agent, executor, state, sinceMs, amounts, role, health, message]`. `executor` is "" for a command task
 * and has a "/" prefix for a task in a group. `health` is 1 or 0 for the last health check result, or -1 if there is none.
 * `message` is the status message, included only when it indicates a problem.
 */
export type TaskRow = readonly [string, string, string, string, string, string, number, Amounts, string, number, string];

/** `[framework, task, state, sinceMs, health, message]` */
export type TaskStateRow = readonly [string, string, string, number, number, string];

/** `[id, framework, agent, role, sinceMs, amounts]`. The amounts exclude revocable resources. */
export type OfferRow = readonly [string, string, string, string, number, Amounts];

/**
 * `[host, ip, mode, startMs, durationMs]` of a machine in the maintenance schedule. `durationMs` is 0 if no duration was given.
 */
export type MachineRow = readonly [string, string, MachineRecord["mode"], number, number];

const columns: Readonly<Record<string, number>> = { cpus: 0, gpus: 1, mem: 2, disk: 3 };

export function amounts(resources: readonly Resource[]): Amounts {
  const millis: [number, number, number, number] = [0, 0, 0, 0];
  for (const { name, scalar } of resources) {
    const column = columns[name];
    if (column !== undefined && scalar !== undefined) millis[column]! += toMillis(scalar.value);
  }
  return [millis[0] / 1000, millis[1] / 1000, millis[2] / 1000, millis[3] / 1000];
}

export function agentRow(agent: AgentRecord): AgentRow {
  const { id, info, registeredAtMs, total, used } = agent;
  const attributes = Object.fromEntries((info.attributes ?? []).map((attribute) => [attribute.name, attributeText(attribute)]));
  const regular = [amounts(nonRevocable(total)), amounts(nonRevocable(used))] as const;
  const row = [id, info.hostname, info.port ?? 5051, agentRowState(agent), registeredAtMs, ...regular, attributes] as const;
  const [[estimated], [borrowed]] = [amounts(revocable(total)), amounts(revocable(used))];
  return estimated + borrowed > 0 ? [...row, [estimated, borrowed]] : row;
}

type Attribute = NonNullable<AgentRecord["info"]["attributes"]>[number];

function attributeText({ text, scalar, ranges, set }: Attribute): string {
  if (scalar) return String(scalar.value);
  if (ranges) return (ranges.range ?? []).map(({ begin, end }) => `${begin}-${end}`).join(", ");
  return set ? (set.item ?? []).join(", ") : (text?.value ?? "");
}

function agentRowState(agent: AgentRecord): AgentRowState {
  if (isActive(agent)) return "active";
  if (agent.drain) return agent.drain.state === "DRAINED" ? "drained" : "draining"; // A drain takes precedence over a disconnect, because it still blocks offers after the agent reconnects.
  return agent.deactivated ? "deactivated" : "disconnected";
}

/** @param endedMs 0 unless the framework has completed */
export function frameworkRow(
  { id, info, phase, roles, registeredAtMs }: FrameworkRecord,
  endedMs: number,
  viewer: Viewer,
): FrameworkRow {
  const state = endedMs > 0 ? "completed" : phase;
  const mayTearDown = viewer.may("teardown_frameworks", info.principal, { role: teamOf(info) });
  return [
    id,
    info.name,
    state,
    info.user,
    info.hostname ?? "",
    roles,
    info.webui_url ?? "",
    registeredAtMs,
    endedMs,
    mayTearDown,
  ];
}

export function taskRow(task: Task): TaskRow {
  const last = task.statuses?.at(-1);
  const isInGroup = task.statuses?.some((status) => status.container_status?.container_id?.parent !== undefined) ?? false;
  const resources = task.resources ?? [];
  const state = task.state ?? "TASK_STAGING";
  return [
    task.task_id.value,
    task.name,
    task.framework_id.value,
    task.agent_id.value,
    (isInGroup ? "/" : "") + (task.executor_id?.value ?? ""),
    state,
    sinceMs(task.statuses ?? [], state),
    amounts(resources),
    resources[0]?.allocation_info?.role ?? "*",
    health(last),
    message(last),
  ];
}

/** Returns the time at which the task entered its state. */
function sinceMs(statuses: readonly TaskStatus[], state: string): number {
  const since = statuses.findLast((status) => status.state === state) ?? statuses.at(-1);
  return Math.round((since?.timestamp ?? 0) * 1000);
}

export function taskStateRow(frameworkId: string, status: TaskStatus, state: string): TaskStateRow {
  const atMs = Math.round((status.timestamp ?? 0) * 1000);
  return [frameworkId, status.task_id.value, state, atMs, health(status), message(status)];
}

function health(status: TaskStatus | undefined): number {
  return status?.healthy === undefined ? -1 : Number(status.healthy);
}

/**
 * The maximum length of a task's status message. Messages are truncated because there can be 100,000 of them. The log has the
 * full text.
 */
const maxMessageChars = 200;

/**
 * Returns the status message to show. A healthy task's message is omitted unless it reports a resource limit. Only the first line
 * is kept, because the other lines contain statistics.
 */
function message(status: TaskStatus | undefined): string {
  if (status?.message === undefined || status.state === "TASK_FINISHED") return "";
  const isHealthy = status.state === "TASK_RUNNING" && status.healthy !== false;
  if (isHealthy && !status.reason?.startsWith("REASON_CONTAINER_LIMITATION")) return "";
  return status.message.slice(0, maxMessageChars).split("\n", 1)[0] ?? "";
}

export function offerRow({ id, frameworkId, agentId, role, madeAtMs, resources }: OfferRecord): OfferRow {
  return [id, frameworkId, agentId, role, madeAtMs, amounts(nonRevocable(resources))];
}

export function machineRow({ id, mode, unavailability: { start, duration } }: MachineRecord): MachineRow {
  return [id.hostname ?? "", id.ip ?? "", mode, start.nanoseconds / 1e6, (duration?.nanoseconds ?? 0) / 1e6];
}
