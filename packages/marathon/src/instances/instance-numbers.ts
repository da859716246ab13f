/**
 * The instances of an app with `instanceNumbers` are numbered 0, 1, 2 and so on, as the members of a database cluster require. A
 * number outlives individual tasks, and a replacement instance inherits it.
 */
import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";

/**
 * Yields the unused instance numbers in ascending order. If an instance is unreachable and marked inactive, its number counts as
 * unused, so that the replacement can take it.
 * @param finished the ranks of a job run that need no further task
 */
export function* freeNumbers(instances: readonly Instance[], finished: readonly number[] = []): Generator<number, never> {
  const taken = new Set(instances.filter(({ condition }) => condition !== "UnreachableInactive").map(({ number }) => number));
  for (const rank of finished) taken.add(rank);
  for (let number = 0; ; number++) if (!taken.has(number)) yield number;
}

/**
 * Returns the instances that must be removed because another instance has the same number. Duplicates arise when an unreachable
 * instance comes back after it was replaced. For each number, the instance that has run longest is kept.
 */
export function duplicatesIn(instances: readonly Instance[]): readonly Instance[] {
  const first = new Map<number, Instance>();
  const duplicates: Instance[] = [];
  for (const instance of instances) {
    const number = instance.number ?? instance.replica;
    if (number === undefined) continue;
    const other = first.get(number);
    const isBetter = other === undefined || (hasLiveTask(instance) && (!hasLiveTask(other) || ageOf(instance) < ageOf(other)));
    if (other) duplicates.push(isBetter ? other : instance);
    if (isBetter) first.set(number, instance);
  }
  return duplicates;
}

function ageOf({ task, createdAtMs }: Instance): number {
  return task?.startedAtMs ?? createdAtMs;
}

/** Adds the instance number to the environment variables of a definition. */
export function numbered(app: App, { number }: Instance): App {
  return number === undefined ? app : { ...app, env: { MARATHON_APP_INSTANCE_NUMBER: String(number), ...app.env } };
}
