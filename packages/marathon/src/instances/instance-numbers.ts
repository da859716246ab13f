/**
 * Instances of an app with `instanceNumbers` are told apart by 0, 1, 2 …, as members of a database's cluster need it. A number outlives tasks, and
 * goes to whoever takes the place of an instance that is gone.
 */
import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";

/** The lowest numbers that nobody has. One that is out of reach for long has been replaced: its number is its successor's. */
export function* freeNumbers(instances: readonly Instance[]): Generator<number, never> {
  const taken = new Set(instances.filter(({ condition }) => condition !== "UnreachableInactive").map(({ number }) => number));
  for (let number = 0; ; number++) if (!taken.has(number)) yield number;
}

/** Of those with the same number all but one: what came back from an agent that was out of reach, or its successor. The one that runs longest stays. */
export function twinsIn(instances: readonly Instance[]): readonly Instance[] {
  const first = new Map<number, Instance>();
  const twins: Instance[] = [];
  for (const instance of instances) {
    if (instance.number === undefined) continue;
    const other = first.get(instance.number);
    const isBetter = other === undefined || (hasLiveTask(instance) && (!hasLiveTask(other) || ageOf(instance) < ageOf(other)));
    if (other) twins.push(isBetter ? other : instance);
    if (isBetter) first.set(instance.number, instance);
  }
  return twins;
}

function ageOf({ task, createdAtMs }: Instance): number {
  return task?.startedAtMs ?? createdAtMs;
}

/** The definition with an instance's number among its variables. */
export function numbered(app: App, { number }: Instance): App {
  return number === undefined ? app : { ...app, env: { MARATHON_APP_INSTANCE_NUMBER: String(number), ...app.env } };
}
