import type { Task as WireTask, TaskFailure } from "@mesolite/api";
import type { Addresses } from "./addresses.ts";
import { bestEffort, marathonAt } from "./request.ts";
import { hasEnded, plainState } from "./master-tasks.ts";
import type { Task } from "./task.ts";

export interface MarathonTasks {
  readonly frameworkId: string;
  /** Ids of all apps that there are. */
  readonly apps: ReadonlySet<string>;
  /** Those that have not ended, with the results of Marathon's own health checks, and the last one of each app that failed. */
  readonly tasks: readonly Task[];
}

/** Undefined when Marathon can't be asked. */
export async function marathonTasks(
  { marathon }: Pick<Addresses, "marathon">,
  silenceMs?: number,
): Promise<MarathonTasks | undefined> {
  const client = marathonAt(marathon, silenceMs);
  const info = await bestEffort(client.info());
  const apps = info && (await bestEffort(client.apps.list({ embed: ["apps.tasks", "apps.lastTaskFailure"] })));
  if (apps === undefined) return undefined;
  const of = { framework: info?.name ?? "marathon", frameworkId: info?.frameworkId ?? "" };
  const tasks = apps.flatMap(({ id: app, instances, healthChecks = [], tasks = [], lastTaskFailure }) => {
    const idle = idleTasks(tasks, instances);
    const failed = lastTaskFailure ? [{ ...failedTask(lastTaskFailure), idle: idle.get(lastTaskFailure.taskId) }] : [];
    const others = tasks.filter(({ id }) => id !== lastTaskFailure?.taskId);
    const present = others.map((task) => ({ ...presentTask(task, healthChecks.length > 0), idle: idle.get(task.id) }));
    return [...present, ...failed].map((task) => ({ ...of, app, ...task }));
  });
  return { frameworkId: of.frameworkId, apps: new Set(apps.map(({ id }) => id)), tasks };
}

/** Instances with data whose task has ended: as many as the app lacks wait, the others are suspended. */
function idleTasks(tasks: readonly WireTask[], wanted: number): ReadonlyMap<string, Task["idle"]> {
  const ended = tasks.filter(({ state }) => hasEnded(plainState(state)));
  const lacking = wanted - (tasks.length - ended.length);
  // oxlint-disable-next-line typescript/no-useless-default-assignment -- Apache Marathon may omit the field.
  const idle = ended.filter(({ localVolumes = [] }) => localVolumes.length > 0);
  return new Map(idle.map(({ id }, i) => [id, i < lacking ? "waiting" : "suspended"]));
}

/**
 * The master's tasks with what only Marathon knows: what its health checks found, why it killed a task, and which instances keep data. Their
 * last tasks may have ended before the master was elected.
 */
export function withMarathon(tasks: readonly Task[], marathon: MarathonTasks): Task[] {
  const known = new Map(marathon.tasks.map((task) => [task.id, task]));
  const told = tasks.map((task) => {
    const { health, message, heldBack, idle, ...own } = known.get(task.id) ?? task;
    known.delete(task.id);
    return {
      ...task,
      // The master forgets the names of agents that are gone, and keeps only the newest of several statuses of one state.
      host: task.host === task.agentId ? own.host : task.host,
      sinceMs: task.state === "running" && own.state === "running" ? own.sinceMs : task.sinceMs,
      health: task.health ?? health,
      message: message ?? task.message,
      heldBack: heldBack ?? task.heldBack,
      ...(idle && { idle }),
    };
  });
  return [...told, ...[...known.values()].filter(({ idle }) => idle !== undefined)];
}

/** Without the ended tasks of apps that were deleted. Those of jobs, whose ids have no `/`, stay. */
export function ofPresentApps(tasks: readonly Task[], { frameworkId, apps }: MarathonTasks): Task[] {
  const isGone = ({ app }: Task): boolean => app.startsWith("/") && !apps.has(app);
  return tasks.filter((task) => !task.hasEnded || task.frameworkId !== frameworkId || !isGone(task));
}

type OfTask = Omit<Task, "app" | "framework" | "frameworkId">;

// oxlint-disable-next-line typescript/no-useless-default-assignment -- Apache Marathon may omit these fields.
function presentTask({ id, slaveId = "", host = "", ports = [], ...task }: WireTask, isChecked: boolean): OfTask {
  const state = plainState(task.state);
  const { heldBack } = task;
  const common = { id, executorId: id, agentId: slaveId, host, ports, state, hasEnded: hasEnded(state), heldBack };
  const sinceMs = Date.parse(task.startedAt ?? task.stagedAt ?? "") || 0;
  const results = task.healthCheckResults ?? [];
  if (!isChecked || hasEnded(state)) return { ...common, sinceMs };
  if (results.length === 0) return { ...common, sinceMs, health: "unknown" };
  return { ...common, sinceMs, health: results.every(({ alive }) => alive) ? "healthy" : "unhealthy" };
}

function failedTask({ taskId: id, slaveId = "", host, message, timestamp, ...failure }: TaskFailure): OfTask {
  const state = plainState(failure.state);
  return {
    id,
    executorId: id,
    agentId: slaveId,
    host,
    ports: [],
    state,
    hasEnded: true,
    sinceMs: Date.parse(timestamp),
    message,
  };
}
