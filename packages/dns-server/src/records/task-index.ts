import { toLabel } from "@mesolite/base";
import { SharedValues } from "@mesolite/service/discovery";
import type { ClusterTask } from "../cluster/cluster-task.ts";
import { type TaskKey, TaskMap } from "../cluster/task-map.ts";
import { agentLabel, isDnsName, taskSuffix } from "./dns-names.ts";
import { NameIndex } from "./name-index.ts";
import type { CacheLease } from "./record-set.ts";

/** The instances of an app share one of these. */
interface TaskNames {
  /** The task's part of its mesos-dns names. A task with a discovery name can have two. */
  readonly mesos: readonly string[];
  /** The task's part of its DC/OS names. */
  readonly dcos: string;
  readonly all: readonly string[];
}

/** A task that has records. Its lease covers the names that belong to this task alone. */
export class IndexedTask implements CacheLease {
  task: ClusterTask;
  names: TaskNames;
  cachedUntilMs = 0;
  #suffix: string | undefined;

  constructor(task: ClusterTask, names: TaskNames) {
    this.task = task;
    this.names = names;
  }

  /** The suffix contains a hash, and most tasks are never queried by it, so it is computed on demand. */
  get suffix(): string {
    return (this.#suffix ??= taskSuffix(this.task.id, this.task.agentId));
  }
}

/**
 * Finds the running tasks by name. A task has about 25 records, so the zones derive them for each query and do not store them.
 * The names omit the framework, so that a change of a framework or an agent needs no change here.
 */
export class TaskIndex {
  readonly byName = new NameIndex<IndexedTask>();
  readonly #tasks = new TaskMap<IndexedTask>();
  /** The IDs of the agents that have running tasks, by their label. */
  readonly #agentIds = new NameIndex<string>();
  readonly #names = new SharedValues<TaskNames>();
  readonly #enforcesRfc952: boolean;

  constructor(enforcesRfc952: boolean) {
    this.#enforcesRfc952 = enforcesRfc952;
  }

  /** Yields each task at most once, even if the index changes during the iteration. */
  all(): Iterable<IndexedTask> {
    return this.#tasks.values();
  }

  /** Searches the tasks of the agents that the suffix names. */
  withSuffix(suffix: string): readonly IndexedTask[] {
    const agentIds = this.#agentIds.get(suffix.slice(suffix.indexOf("-") + 1))?.members ?? [];
    return [...agentIds].flatMap((id) => this.#tasks.ofAgent(id).filter((indexed) => indexed.suffix === suffix));
  }

  /** Returns the time until which clients may have cached a record of the task. */
  cachedUntilMs(key: TaskKey): number {
    const indexed = this.#tasks.get(key);
    if (!indexed) return 0;
    return Math.max(indexed.cachedUntilMs, ...indexed.names.all.map((name) => this.byName.get(name)?.cachedUntilMs ?? 0));
  }

  /** @param task undefined removes the task's records */
  set(key: TaskKey, task: ClusterTask | undefined): void {
    const indexed = this.#tasks.get(key);
    if (!task?.isRunning) return indexed && this.#remove(indexed);
    if (indexed) this.#update(indexed, task);
    else this.#add(task);
  }

  #add(task: ClusterTask): void {
    const indexed = new IndexedTask(task, this.#namesOf(task));
    if (!this.#tasks.hasAgent(task.agentId)) this.#agentIds.add(agentLabel(task.agentId), task.agentId);
    this.#tasks.set(task, indexed);
    for (const name of indexed.names.all) this.byName.add(name, indexed);
  }

  /** The groups of unchanged names stay in place, so that their leases survive the update. */
  #update(indexed: IndexedTask, task: ClusterTask): void {
    const names = this.#namesOf(task);
    for (const name of indexed.names.all) if (!names.all.includes(name)) this.byName.delete(name, indexed);
    for (const name of names.all) this.byName.add(name, indexed);
    indexed.task = task;
    indexed.names = names;
  }

  #remove(indexed: IndexedTask): void {
    const { task, names } = indexed;
    this.#tasks.delete(task);
    if (!this.#tasks.hasAgent(task.agentId)) this.#agentIds.delete(agentLabel(task.agentId), task.agentId);
    for (const name of names.all) this.byName.delete(name, indexed);
  }

  #namesOf({ name, discovery }: ClusterTask): TaskNames {
    const key = JSON.stringify([name, discovery?.name]);
    const known = this.#names.get(key);
    if (known) return known;
    const label = toLabel(discovery?.name ?? name, this.#enforcesRfc952);
    const raw = discovery?.name.toLowerCase() ?? label;
    // An array from `filter` reserves room for 17 entries. The copy has the exact size.
    const mesos = (raw === label ? [label] : [raw, label]).filter(isDnsName).slice();
    const dcos = toLabel(name);
    return this.#names.add(key, { mesos, dcos, all: dcos === "" || mesos.includes(dcos) ? mesos : mesos.concat(dcos) });
  }
}
