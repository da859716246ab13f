import { duplicatesIn } from "../instances/instance-numbers.ts";
import { hasLiveTask, type Instance, isHealthy } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { hasInstanceNumbers } from "../runspec/app/replica-names.ts";
import { byLevel, takeFromFullest } from "./fullest-groups.ts";

const weights: Readonly<Record<string, number>> = {
  Unreachable: 1,
  UnreachableInactive: 1,
  Provisioned: 2,
  Staging: 2,
  Starting: 3,
  Running: 4,
};

/**
 * Sorts instances so that the cheapest to lose come first: already being killed, without a live task, unreachable, staging,
 * starting, running. Ties are broken by the app's `killSelection`.
 */
export function inKillOrder(
  app: Pick<App, "killSelection">,
  instances: readonly Instance[],
  isDying: (instance: Instance) => boolean,
): Instance[] {
  const direction = app.killSelection === "YOUNGEST_FIRST" ? -1 : 1;
  const keyed = instances.map((instance) => {
    const number = instance.number ?? (direction < 0 ? instance.replica : undefined);
    return {
      instance,
      weight: isDying(instance) ? -1 : weightOf(instance),
      age: number === undefined ? direction * age(instance) : -number, // The highest number comes first.
    };
  });
  keyed.sort((a, b) => a.weight - b.weight || a.age - b.age || (a.instance.id < b.instance.id ? -1 : 1));
  return keyed.map(({ instance }) => instance);
}

function weightOf(instance: Instance): number {
  return hasLiveTask(instance) ? (weights[instance.condition] ?? 5) : 0;
}

function age(instance: Instance): number {
  return instance.task?.startedAtMs ?? instance.task?.stagedAtMs ?? instance.createdAtMs;
}

/**
 * Selects the instances to kill so that the remaining ones are evenly spread over the app's GROUP_BY fields. An app without
 * GROUP_BY uses the first field of its `spread` instead. A large selection can be split into batches without changing the result.
 * @param isDying identifies instances that are already being killed, which are selected before the others
 * @param preferred the IDs of instances to select first in any case
 * @param isSpread whether the app is spread over agents by default
 */
export function selectForKill(
  app: App,
  instances: readonly Instance[],
  count: number,
  isDying: (instance: Instance) => boolean,
  preferred: ReadonlySet<string> = new Set(),
  isSpread = false,
): readonly Instance[] {
  const ordered = inKillOrder(app, instances, isDying);
  const named = ordered.filter((instance) => preferred.has(instance.id));
  const others = ordered.filter((instance) => !preferred.has(instance.id));
  const dying = others.filter(isDying);
  const lost = others.filter((instance) => !isDying(instance) && !hasLiveTask(instance));
  const live = others.filter((instance) => !isDying(instance) && hasLiveTask(instance));
  const duplicates = new Set(duplicatesIn(live));
  const first = [...named, ...dying, ...lost, ...duplicates].slice(0, count);
  const groupedBy = app.constraints.filter(([, operator]) => operator === "GROUP_BY").map(([field]) => field ?? "");
  const fields = groupedBy.length > 0 ? groupedBy : (app.spread ?? []).slice(0, 1);
  const rest = duplicates.size === 0 ? live : live.filter((instance) => !duplicates.has(instance));
  // Instance numbers and OLDEST_FIRST are explicit choices of an order, so they take precedence over default spreading.
  const keepsSpread = isSpread && fields.length === 0 && !hasInstanceNumbers(app) && app.killSelection === "YOUNGEST_FIRST";
  return [...first, ...takeFromFullest(keepsSpread ? fullestAgentsFirst(app, rest) : rest, fields, count - first.length)];
}

/** Instances that do not serve requests come first, so that a working instance is never stopped in their place. */
function fullestAgentsFirst(app: App, ordered: readonly Instance[]): readonly Instance[] {
  const works = (instance: Instance): boolean => isHealthy(instance, false);
  const isChecked = (instance: Instance): boolean => isHealthy(instance, app.healthChecks.length > 0);
  const byAgent = (some: readonly Instance[]): readonly Instance[] => byLevel(some, ({ agent }) => agent?.agentId ?? "");
  return [
    ...ordered.filter((instance) => !works(instance)),
    ...byAgent(ordered.filter((instance) => works(instance) && !isChecked(instance))),
    ...byAgent(ordered.filter(isChecked)),
  ];
}
