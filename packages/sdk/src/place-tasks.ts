import { err, ok, type Result } from "@mesolite/base";
import {
  containsResources,
  normalize,
  type Resources,
  resourcesEqual,
  subtractResources,
  toPostRefinement,
} from "@mesolite/resources";
import type { ExecutorInfo, Offer, TaskInfo } from "@mesolite/wire";
import { type Shortfall, type Taken, takeResources } from "./take-resources.ts";
import type { UnplacedTask } from "./task.ts";

export interface Placement {
  /** The tasks, with their agent ID and with resources that match the offer's reservations. */
  readonly tasks: readonly TaskInfo[];
  /** The offered resources that remain unused. */
  readonly rest: Resources;
}

export interface Misfit {
  readonly task: UnplacedTask;
  readonly shortfalls: readonly Shortfall[];
}

/**
 * Places tasks in order on one or more offers from the same agent.
 * @returns the placement, or else the first task that does not fit and its shortfalls
 * @throws TypeError if there is no offer, or if the offers come from several agents
 */
export function placeTasks(offers: readonly Offer[], tasks: readonly UnplacedTask[]): Result<Placement, Misfit> {
  const agent_id = offers[0]?.agent_id;
  if (agent_id === undefined) throw new TypeError("placing tasks requires at least one offer");
  if (offers.some((offer) => offer.agent_id.value !== agent_id.value))
    throw new TypeError("offers that are used together must come from the same agent");
  let rest = normalize(toPostRefinement(offers.flatMap((offer) => offer.resources ?? [])));
  const placed: TaskInfo[] = [];
  const executors = new Map<string, ExecutorInfo>();
  let previous: Previous | undefined;
  for (const task of tasks) {
    const wanted = toPostRefinement(task.resources ?? []);
    const found = takeAgain(rest, wanted, previous) ?? takeResources(rest, wanted);
    if (!found.ok) return err({ task, shortfalls: found.error });
    previous = { wanted, taken: found.value.taken };
    rest = found.value.rest;
    let executor = task.executor && (executors.get(task.executor.executor_id.value) ?? task.executor);
    // Tasks with the same executor share it, so its resources count once.
    if (executor && !executors.has(executor.executor_id.value)) {
      const own = takeResources(rest, executor.resources ?? []);
      if (!own.ok) return err({ task, shortfalls: own.error });
      rest = own.value.rest;
      executor = { ...executor, resources: own.value.taken };
      executors.set(executor.executor_id.value, executor);
    }
    placed.push({ ...task, agent_id, resources: found.value.taken, executor });
  }
  return ok({ tasks: placed, rest });
}

interface Previous {
  readonly wanted: Resources;
  readonly taken: Resources;
}

/** A shortcut for a series of equal tasks: takes the same resources as for the previous task, if they are still available. */
function takeAgain(offered: Resources, wanted: Resources, previous: Previous | undefined): Result<Taken, never> | undefined {
  // Resources that differ only in how a volume is mounted count as equal, so disks are never reused.
  if (wanted.some(({ disk }) => disk !== undefined)) return undefined;
  if (!previous || !resourcesEqual(wanted, previous.wanted) || !containsResources(offered, previous.taken)) return undefined;
  return ok({ taken: previous.taken, rest: subtractResources(offered, previous.taken) });
}

/** Formats shortfalls, as in `cpus: 2 required, 1 offered; mem: 512 required, 100 offered`. */
export function describeShortfalls(shortfalls: readonly Shortfall[]): string {
  return shortfalls.map(({ name, wanted, offered }) => `${name}: ${wanted} required, ${offered} offered`).join("; ");
}
