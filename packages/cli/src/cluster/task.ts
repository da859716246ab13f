/** The container of a task in a task group is nested in the group's container. */
export interface ContainerId {
  readonly value: string;
  readonly parent?: ContainerId | undefined;
}

/** A task as `ps` and `logs` show it. Times are in milliseconds since the epoch. */
export interface Task {
  readonly id: string;
  /** The app ID (`/shop/web`) or job ID (`prod.report`) for a Marathon task, otherwise the task name. */
  readonly app: string;
  /** Set for a task of a job with `parallelism` or `gang`. */
  readonly rank?: number;
  readonly framework: string;
  readonly frameworkId: string;
  /** Also the name of the sandbox directory. The executor of a command task has the task's ID. */
  readonly executorId: string;
  /** The task's directory for the agent's `/files` endpoints. Set only for a task that was found by searching the agents. */
  readonly sandbox?: string | undefined;
  readonly agentId: string;
  readonly host: string;
  /** `host:port`. Absent if the agent has been removed. */
  readonly agentAddress?: string;
  /** Set only for tasks that the master reports. */
  readonly container?: ContainerId;
  /** The address of a non-terminal task on the cluster network. */
  readonly ipAddress?: string | undefined;
  /** The IDs of the networks on which it has that address. */
  readonly networks?: readonly string[];
  readonly ports: readonly number[];
  /** The indexes of the GPUs of a non-terminal task, as `nvidia-smi` shows them on its host. Absent if it has none. */
  readonly gpus?: readonly number[];
  /** In lower case and without the `TASK_` prefix. */
  readonly state: string;
  readonly hasEnded: boolean;
  /** Absent if the task has no health checks. */
  readonly health?: "healthy" | "unhealthy" | "unknown";
  /** Set if the agent is throttling this running task. The message says which limit the task has hit. */
  readonly heldBack?: string;
  /**
   * Set on the last task of a stopped instance that has persistent volumes on its host. The value is "waiting" if the app needs
   * the instance to run, and "suspended" otherwise.
   */
  readonly idle?: "waiting" | "suspended";
  /** Set while the task's agent is missing. `state` and `health` are then the last known values. */
  readonly unconfirmedSinceMs?: number | undefined;
  /** When the task entered its current state. */
  readonly sinceMs: number;
  /** The status message for the current state. */
  readonly message?: string;
}

/**
 * The parts of a Marathon task ID. `shop_web.instance-UUID._app.3` is the third task of an instance of /shop/web.
 * `shop.instance-UUID.web.3` is the third task of the container `web` in an instance of the pod /shop.
 */
interface MarathonId {
  readonly appId: string;
  readonly instance: string;
  /** Set only for pods. */
  readonly container?: string | undefined;
  readonly attempt: number;
}

/**
 * Matches a Marathon task ID. The oldest Marathon versions used a time-based (version 1) UUID without the `instance-` or
 * `marathon-` prefix. Without a prefix, the pattern accepts only version 1, because many other frameworks also build task IDs
 * from a name and a random UUID.
 */
const marathonPattern =
  /^(.+)\.(instance-|marathon-|(?=[0-9a-f-]{14}1))([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})(?:\.([^.]+))?(?:\.(\d+))?$/;

export function marathonId(taskId: string): MarathonId | undefined {
  const [, path, prefix, instance, first, second] = marathonPattern.exec(taskId) ?? [];
  if (path === undefined || instance === undefined) return undefined;
  // The parts after the UUID vary. An ID without the `instance-` or `marathon-` prefix has no container name. An ID from Marathon
  // 1.7 or older may have a container name but no attempt number.
  const [part, attempt] = prefix ? [first, second] : [second, first];
  if (!prefix && (part !== undefined || /\D/.test(attempt ?? ""))) return undefined;
  const lastAt = path.lastIndexOf("_");
  // Only job run IDs contain capital letters: `prod_report_20261224020251Kx3dE` is a run of the job prod.report.
  const appId = /[A-Z]/.test(path.slice(lastAt + 1))
    ? path.slice(0, Math.max(0, lastAt)).replaceAll("_", ".")
    : `/${path.replaceAll("_", "/")}`;
  const container = part === "_app" ? undefined : part;
  return { appId, instance, container, attempt: Number(attempt ?? 1) };
}

/**
 * Returns the short ID that users type. `ca76825c.2` is the second task of a Marathon instance, and `ca76825c.web.2` the second
 * task of a pod's container. IDs of other frameworks are unchanged.
 */
export function shortId({ id }: Pick<Task, "id">): string {
  const own = marathonId(id);
  if (own === undefined) return id;
  return `${own.instance.slice(0, 8)}${own.container === undefined ? "" : `.${own.container}`}.${own.attempt}`;
}

/** Tasks with the same key are successive tasks of one instance. */
export function instanceKey({ frameworkId, id }: Pick<Task, "id" | "frameworkId">): string {
  const own = marathonId(id);
  return [frameworkId, own?.instance ?? id, own?.container ?? ""].join(" ").trimEnd();
}

/**
 * Returns the task that terminated last. The containers of a pod terminate together. For a pod, the function therefore prefers the
 * container that caused the termination to those that were killed as a result.
 */
export function lastEnded(tasks: readonly Task[]): Task | undefined {
  return tasks.reduce<Task | undefined>((last, task) => (last && !isLater(task, last) ? last : task), undefined);
}

function isLater(task: Task, last: Task): boolean {
  const [own, other] = [marathonId(task.id), marathonId(last.id)];
  const isTogether = own?.container !== undefined && own.instance === other?.instance && own.attempt === other.attempt;
  if (isTogether && (task.state === "killed") !== (last.state === "killed")) return last.state === "killed";
  return task.sinceMs >= last.sinceMs;
}
