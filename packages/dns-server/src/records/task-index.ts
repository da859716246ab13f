import { toLabel } from "@mesolite/base";
import type { ClusterTask } from "../cluster/cluster-task.ts";
import { isDnsName, taskSuffix } from "./dns-names.ts";
import { NameIndex } from "./name-index.ts";
import type { CacheLease } from "./record-set.ts";

/** A task that has records. Its lease covers the names that belong to this task alone. */
export interface IndexedTask extends CacheLease {
  readonly task: ClusterTask;
  /** The task's part of its mesos-dns names. A task with a discovery name can have two. */
  readonly mesosNames: readonly string[];
  /** The task's part of its DC/OS names. */
  readonly dcosName: string;
  readonly suffix: string;
}

/**
 * Finds the running tasks by name. A task has about 25 records, so the zones derive them for each query and do not store them.
 * The names omit the framework, so that a change of a framework or an agent needs no change here.
 */
export class TaskIndex {
  readonly byName = new NameIndex<IndexedTask>();
  readonly #bySuffix = new Map<string, readonly IndexedTask[]>();
  readonly #byKey = new Map<string, IndexedTask>();
  readonly #enforcesRfc952: boolean;

  constructor(enforcesRfc952: boolean) {
    this.#enforcesRfc952 = enforcesRfc952;
  }

  all(): Iterable<IndexedTask> {
    return this.#byKey.values();
  }

  withSuffix(suffix: string): readonly IndexedTask[] {
    return this.#bySuffix.get(suffix) ?? [];
  }

  /** Returns the time until which clients may have cached a record of the task. */
  cachedUntilMs(key: string): number {
    const indexed = this.#byKey.get(key);
    if (!indexed) return 0;
    return Math.max(indexed.cachedUntilMs, ...namesOf(indexed).map((name) => this.byName.get(name)?.cachedUntilMs ?? 0));
  }

  /** @param task undefined removes the task's records */
  set(key: string, task: ClusterTask | undefined): void {
    const before = this.#byKey.get(key);
    // Add before removing, so that the groups and their leases survive an update.
    if (task?.isRunning) this.#add(key, task, before);
    else this.#byKey.delete(key);
    if (!before) return;
    for (const name of namesOf(before)) this.byName.delete(name, before);
    const others = this.withSuffix(before.suffix).filter((other) => other !== before);
    if (others.length > 0) this.#bySuffix.set(before.suffix, others);
    else this.#bySuffix.delete(before.suffix);
  }

  #add(key: string, task: ClusterTask, before: IndexedTask | undefined): void {
    const { name, discovery } = task;
    const label = toLabel(discovery?.name ?? name, this.#enforcesRfc952);
    const raw = discovery?.name.toLowerCase() ?? label;
    const indexed: IndexedTask = {
      task,
      mesosNames: (raw === label ? [label] : [raw, label]).filter(isDnsName),
      dcosName: toLabel(name),
      suffix: before?.suffix ?? taskSuffix(task.id, task.agentId),
      cachedUntilMs: before?.cachedUntilMs ?? 0,
    };
    this.#byKey.set(key, indexed);
    this.#bySuffix.set(indexed.suffix, this.withSuffix(indexed.suffix).concat(indexed));
    for (const each of namesOf(indexed)) this.byName.add(each, indexed);
  }
}

function namesOf({ mesosNames, dcosName }: IndexedTask): readonly string[] {
  return dcosName === "" || mesosNames.includes(dcosName) ? mesosNames : [...mesosNames, dcosName];
}
