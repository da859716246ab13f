/** Of a task of a group it lies in its group's. */
export interface ContainerId {
  readonly value: string;
  readonly parent?: ContainerId | undefined;
}

/** One task of a cluster, as `ps` and `logs` show it. Times in ms since the epoch. */
export interface Task {
  readonly id: string;
  /** Of a task of Marathon the app's id (`/shop/web`) or the job's (`prod.report`), else the task's name. */
  readonly app: string;
  readonly framework: string;
  readonly frameworkId: string;
  /** The folder of its sandbox is named after it; a command task's executor has the task's id. */
  readonly executorId: string;
  readonly agentId: string;
  readonly host: string;
  /** `host:port`; absent for an agent that is gone. */
  readonly agentAddress?: string;
  /** Known to the master only. */
  readonly container?: ContainerId;
  readonly ports: readonly number[];
  /** Without `TASK_`, in lower case. */
  readonly state: string;
  readonly hasEnded: boolean;
  /** Absent without health checks. */
  readonly health?: "healthy" | "unhealthy" | "unknown";
  /** By which limit of its agent, of a task that goes on. */
  readonly heldBack?: string;
  /** Of an instance with data, whose last task this was: whether the app wants it to run. Its data stays on its host. */
  readonly idle?: "waiting" | "suspended";
  /** When it came into this state. */
  readonly sinceMs: number;
  /** What was said when it came into this state. */
  readonly message?: string;
}

/**
 * What Marathon's task ids tell: `shop_web.instance-UUID._app.3` is the third task of one instance of /shop/web, and `shop.instance-UUID.web.3`
 * that of the container web in an instance of the pod /shop.
 */
interface MarathonId {
  readonly appId: string;
  readonly instance: string;
  /** Only of a pod. */
  readonly container?: string | undefined;
  readonly attempt: number;
}

/** The oldest Marathons had nothing before the UUID, which was one of a time (version 1); many frameworks put random ones behind a name. */
const marathonPattern =
  /^(.+)\.(instance-|marathon-|(?=[0-9a-f-]{14}1))([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})(?:\.([^.]+))?(?:\.(\d+))?$/;

export function marathonId(taskId: string): MarathonId | undefined {
  const [, path, prefix, instance, first, second] = marathonPattern.exec(taskId) ?? [];
  if (path === undefined || instance === undefined) return undefined;
  // Ids without a prefix have no container name. Ids of Marathon 1.7 and older may have a container name and no attempt.
  const [part, attempt] = prefix ? [first, second] : [second, first];
  if (!prefix && (part !== undefined || /\D/.test(attempt ?? ""))) return undefined;
  const names = path.split("_");
  // Only ids of runs have a capital: `prod_report_20261224020251Kx3dE` is a run of the job prod.report.
  const appId = /[A-Z]/.test(names.at(-1) ?? "") ? names.slice(0, -1).join(".") : `/${names.join("/")}`;
  const container = part === "_app" ? undefined : part;
  return { appId, instance, container, attempt: Number(attempt ?? 1) };
}

/** What people type for it: `ca76825c.2` is the second task of an instance of Marathon's, `ca76825c.web.2` that of a pod's container. Other frameworks' ids stay as they are. */
export function shortId({ id }: Pick<Task, "id">): string {
  const own = marathonId(id);
  if (own === undefined) return id;
  return [own.instance.slice(0, 8), ...(own.container === undefined ? [] : [own.container]), own.attempt].join(".");
}

/** Tasks with the same key replaced one another. */
export function instanceKey({ frameworkId, id }: Pick<Task, "id" | "frameworkId">): string {
  const own = marathonId(id);
  return [frameworkId, own?.instance ?? id, own?.container ?? ""].join(" ").trimEnd();
}

/** The one that ended last. Of the containers of a pod, which end together, the one that did not end because of another. */
export function lastEnded(tasks: readonly Task[]): Task | undefined {
  return tasks.reduce<Task | undefined>((last, task) => (last && !isLater(task, last) ? last : task), undefined);
}

function isLater(task: Task, last: Task): boolean {
  const [own, other] = [marathonId(task.id), marathonId(last.id)];
  const isTogether = own?.container !== undefined && own.instance === other?.instance && own.attempt === other.attempt;
  if (isTogether && (task.state === "killed") !== (last.state === "killed")) return last.state === "killed";
  return task.sinceMs >= last.sinceMs;
}
