import type { Task as WireTask, TaskFailure } from "@mesolite/api";
import type { Addresses } from "./addresses.ts";
import { bestEffort, marathonAt } from "./request.ts";
import { hasEnded, plainState } from "./master-tasks.ts";
import type { Task } from "./task.ts";

export interface MarathonTasks {
  readonly frameworkId: string;
  /** The IDs of all existing apps. */
  readonly apps: ReadonlySet<string>;
  /** The active tasks, with the results of Marathon's own health checks, and the last failed task of each app. */
  readonly tasks: readonly Task[];
}

/** Every field that this module reads. The others would make up most of the response. */
const fields = [
  ...["id", "instances", "healthChecks", "tasks", "lastTaskFailure"],
  ...["slaveId", "host", "ports", "state", "stagedAt", "startedAt", "heldBack", "localVolumes", "healthCheckResults", "alive"],
  ...["taskId", "message", "timestamp"],
];

/** Returns undefined if Marathon cannot be queried. */
export async function marathonTasks(
  { marathon }: Pick<Addresses, "marathon">,
  timeoutMs?: number,
): Promise<MarathonTasks | undefined> {
  const client = marathonAt(marathon, timeoutMs);
  const [info, apps] = await Promise.all([
    bestEffort(client.info()),
    bestEffort(client.apps.list({ embed: ["apps.tasks", "apps.lastTaskFailure"], fields })),
  ]);
  if (info === undefined || apps === undefined) return undefined;
  const of = { framework: info.name ?? "marathon", frameworkId: info.frameworkId ?? "" };
  const tasks = apps.flatMap(({ id: app, instances, healthChecks = [], tasks = [], lastTaskFailure }) => {
    const idle = idleTasks(tasks, instances);
    // A task that became unreachable counts as the last failure, but it has not terminated, and it may have returned since.
    const live = tasks.find(({ id, state }) => id === lastTaskFailure?.taskId && !hasEnded(plainState(state)));
    const failure = live && live.state !== "TASK_UNREACHABLE" ? undefined : lastTaskFailure;
    const failed = failure ? [{ ...failedTask(failure), hasEnded: !live, idle: idle.get(failure.taskId) }] : [];
    const others = tasks.filter(({ id }) => id !== failure?.taskId);
    const present = others.map((task) => ({ ...presentTask(task, healthChecks.length > 0), idle: idle.get(task.id) }));
    return [...present, ...failed].map((task) => ({ ...of, app, ...task }));
  });
  return { frameworkId: of.frameworkId, apps: new Set(apps.map(({ id }) => id)), tasks };
}

/**
 * Classifies the stopped instances that have persistent volumes. If the app needs n more active tasks, the first n of these
 * instances are "waiting", and the rest are "suspended".
 */
function idleTasks(tasks: readonly WireTask[], wanted: number): ReadonlyMap<string, Task["idle"]> {
  const ended = tasks.filter(({ state }) => hasEnded(plainState(state)));
  const lacking = wanted - (tasks.length - ended.length);
  // oxlint-disable-next-line typescript/no-useless-default-assignment -- Apache Marathon may omit the field.
  const idle = ended.filter(({ localVolumes = [] }) => localVolumes.length > 0);
  return new Map(idle.map(({ id }, i) => [id, i < lacking ? "waiting" : "suspended"]));
}

/**
 * Adds the details that only Marathon has to the master's tasks: health check results, the reasons for kills, and whether an
 * instance has persistent volumes. If the master does not know the last task of an instance with persistent volumes, that task is
 * added too. This happens when the task terminated before the master was elected. Unreachable tasks are added for the same reason.
 */
export function withMarathon(tasks: readonly Task[], marathon: MarathonTasks): Task[] {
  const known = new Map(marathon.tasks.map((task) => [task.id, task]));
  const merged = tasks.map((task) => {
    const own = known.get(task.id) ?? task;
    const { health, message, heldBack, idle } = own;
    known.delete(task.id);
    return {
      ...task,
      // Use Marathon's values where the master's may be inaccurate. The master has no host name for a removed agent. The master's
      // start time for a running task may be too late, because the master keeps only the latest of several statuses with the same
      // state.
      // An adopted `up` is named 127.0.0.1, although its new tasks listen on the address of the machine.
      host: task.host === task.agentId || task.host.startsWith("127.") ? own.host : task.host,
      sinceMs: task.state === "running" && own.state === "running" ? own.sinceMs : task.sinceMs,
      health: task.health ?? health,
      message: message ?? task.message,
      heldBack: heldBack ?? task.heldBack,
      ...(idle && { idle }),
    };
  });
  const isKept = (task: Task): boolean => task.idle !== undefined || (task.state === "unreachable" && !task.hasEnded);
  return [...merged, ...[...known.values()].filter(isKept)];
}

/** Filters out the terminated tasks of deleted apps. Tasks of jobs, whose IDs have no `/`, are kept. */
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
  if (state === "unreachable") return { ...common, sinceMs: 0 }; // Marathon does not report since when.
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
