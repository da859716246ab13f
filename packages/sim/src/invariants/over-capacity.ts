import type { App, MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the check reads. */
export type CapacityView = Pick<MarathonState, "root" | "instances" | "deployments">;

const withoutTask = new Set(["Scheduled", "Error", "Failed", "Finished", "Killed", "Gone", "Dropped", "Unknown"]);
type Instance = NonNullable<ReturnType<MarathonState["instances"]["get"]>>;

export function isLive({ task, condition }: Instance): boolean {
  return task !== undefined && !withoutTask.has(condition);
}

/**
 * Checks that a launch never gives an app more instances than its upgrade strategy allows. After a launch, the number of live
 * instances that are not being killed must not exceed the target count plus the surplus that `maximumOverCapacity` allows. If
 * this limit equals the minimum number of healthy instances, one more instance is allowed so that the update can make progress.
 * Resident apps do not get this extra instance. During a deployment, the limit of the previous definition is also accepted,
 * because instances that were queued for that definition may still launch. Unreachable instances do not count: their replacements
 * may run alongside them, and any excess is killed when they return.
 * @param known the IDs of the tasks that existed before the current event
 */
export function checkOverCapacity({ root, instances, deployments }: CapacityView, known: ReadonlySet<string>): void {
  for (const app of root.apps.values()) {
    const live = instances.ofApp(app.id).filter((instance) => isLive(instance) && !instance.condition.startsWith("Unreachable"));
    if (!live.some(({ task }) => task && !known.has(task.id))) continue;
    const kept = live.filter(({ goal }) => goal === "Running").length;
    const max = Math.max(
      maxInstancesOf(app),
      ...[...deployments.values()].map(({ plan }) => maxInstancesOf(plan.change.apps[app.id]?.before)),
    );
    if (kept > max)
      throw new Violation(
        "capacity",
        `${app.id} wants ${app.instances} instances and may have at most ${max}, but a launch raised the count to ${kept}`,
      );
  }
}

function maxInstancesOf(app: App | null | undefined): number {
  if (!app) return 0;
  const { instances, upgradeStrategy, instanceNumbers } = app;
  if (app.onEveryAgent) return Infinity; // `checkOnePerAgent` checks the limit for these apps.
  if (instanceNumbers) return instances;
  const maxConcurrent = Math.floor(instances * (1 + upgradeStrategy.maximumOverCapacity));
  const healthy = Math.ceil(instances * upgradeStrategy.minimumHealthCapacity);
  return healthy === maxConcurrent && !app.residency ? maxConcurrent + 1 : maxConcurrent;
}

/** Returns the task IDs of all instances. */
export function taskIds({ instances }: CapacityView): Set<string> {
  const ids = new Set<string>();
  for (const { task } of instances.all()) if (task) ids.add(task.id);
  return ids;
}

/** Yields the IDs of the tasks that Marathon considers alive, including unreachable ones. */
export function* liveTaskIds({ instances }: CapacityView): Iterable<string> {
  for (const instance of instances.all()) {
    if (!isLive(instance) || !instance.task) continue;
    const { id, containers } = instance.task;
    if (!containers) yield id;
    for (const { task, condition } of containers ?? []) if (!withoutTask.has(condition)) yield task.id;
  }
}
