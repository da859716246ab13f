import { instanceKey, lastEnded, marathonId, shortId, type Task } from "../cluster/task.ts";

/** The tasks that a name selects: all tasks of a group or app, the successive tasks of one instance, or a single task. */
export interface Target {
  readonly kind: "group" | "app" | "instance" | "task";
  /** The name to use in messages. */
  readonly name: string;
  includes(task: Task): boolean;
}

/** Maximum number of tasks listed in an error message. */
const maxNamed = 10;

/** Resolves a name as the whole ID of an app (the leading "/" is optional), a job or a task. */
export function exactTargetOf(tasks: readonly Task[], name: string): Target | undefined {
  const isOfApp = ({ app }: Task): boolean => app === name || app === `/${name}`;
  const ofApp = tasks.find(isOfApp);
  if (ofApp !== undefined) return { kind: "app", name: ofApp.app, includes: isOfApp };
  // The tasks of a scheduled app belong to its job.
  const jobId = name.replace(/^\//, "").replaceAll("/", ".");
  if (tasks.some(({ app }) => app === jobId)) return { kind: "app", name: jobId, includes: ({ app }: Task) => app === jobId };
  const one = tasks.find((task) => task.id === name || shortId(task) === name);
  return one && { kind: "task", name: shortId(one), includes: ({ id }: Task) => id === one.id };
}

/**
 * Resolves a name as a whole ID, then as the last segment of an app ID, then as a unique part of a task ID. Returns undefined if
 * nothing matches, and an error message that lists the candidates if the name is ambiguous.
 */
export function targetOf(tasks: readonly Task[], name: string): Target | string | undefined {
  const exact = exactTargetOf(tasks, name);
  if (exact || name === "") return exact;
  const named = name.includes("/") ? [] : tasks.filter(({ app }) => app.endsWith(`/${name}`));
  const [app, otherApp] = new Set(named.map((task) => task.app));
  if (app !== undefined && otherApp === undefined) return exactTargetOf(tasks, app);
  // A short word such as "db" or "db1" occurs in many UUIDs by chance, so it can only be the beginning of one.
  const isWord = /^[a-z]{2}\w?$/.test(name);
  const searched = (id: string): string =>
    isWord ? id.replace(/[\da-f]{8}-[\da-f-]{27}/, (uuid) => uuid.slice(0, name.length)) : id;
  const parts = named.length > 0 ? named : tasks.filter(({ id }) => searched(id).includes(name));
  const instances = new Map(parts.map((task) => [instanceKey(task), task]));
  const [first] = instances;
  if (first === undefined) return undefined;
  if (instances.size > 1) return severalText(name, [...instances.values()]);
  const [key, task] = first;
  return { kind: "instance", name: shortId(task).replace(/\.\d+$/, ""), includes: (other: Task) => instanceKey(other) === key };
}

/** Narrows a target to the tasks of one rank. */
export function withRank(target: Target, rank: number): Target {
  return { ...target, includes: (task) => task.rank === rank && target.includes(task) };
}

function severalText(name: string, tasks: readonly Task[]): string {
  const named = tasks.slice(0, maxNamed).map((task) => `  ${shortId(task)}  ${task.app}, ${task.state}`);
  const more = tasks.length > maxNamed ? [`  and ${tasks.length - maxNamed} more`] : [];
  return [`${name} matches the IDs of ${tasks.length} tasks. Specify one of them:`, ...named, ...more].join("\n");
}

/** Returns the target's active tasks or, if there are none, the task that terminated last. */
export function presentTasks(tasks: readonly Task[], { includes }: Target): readonly Task[] {
  const own = tasks.filter((task) => includes(task));
  const alive = own.filter(({ hasEnded }) => !hasEnded);
  const last = lastEnded(own);
  return alive.length > 0 || last === undefined ? alive : [last];
}

/**
 * Returns the task that `--previous` selects: the target's task that terminated last or, for a single task, the one before it in
 * its instance.
 */
export function previousTask(tasks: readonly Task[], { kind, includes }: Target): Task | undefined {
  const ended = tasks.filter(({ hasEnded }) => hasEnded);
  const own = kind === "task" ? tasks.find(includes) : undefined;
  if (own === undefined) return lastEnded(ended.filter(includes));
  const attemptOf = ({ id }: Task): number => marathonId(id)?.attempt ?? 0;
  return lastEnded(ended.filter((task) => instanceKey(task) === instanceKey(own) && attemptOf(task) < attemptOf(own)));
}
