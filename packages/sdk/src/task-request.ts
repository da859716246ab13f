import { isReserved, normalize, toPostRefinement } from "@mesolite/resources";
import type { Request, Resource } from "@mesolite/wire";
import type { UnplacedTask } from "./task.ts";

/** Describes how waiting tasks can be placed. */
export interface RequestOptions {
  /** Appears in explanations and in the status of preempted tasks. Default: the name of the first task. */
  readonly name?: string | undefined;
  /** Whether the tasks can start only together. Default false. */
  readonly gang?: boolean | undefined;
  /** The maximum number of a gang's tasks on one agent. Default: unlimited. */
  readonly maxPerAgent?: number | undefined;
  /** The agents on which the tasks can run. Default: all agents. */
  readonly agentIds?: readonly string[] | undefined;
}

/**
 * Builds an entry for {@link Scheduler.request}. A request has one task size, so it has the largest amount of each resource that
 * any of the tasks needs, including its executor. Ports, volumes, and reserved or revocable resources cannot be requested.
 * @param options `count` is the number of waiting tasks, and defaults to the length of `tasks`
 */
export function taskRequest(
  tasks: readonly UnplacedTask[],
  options: RequestOptions & { readonly role: string; readonly count?: number | undefined },
): Request {
  const amounts = new Map<string, number>();
  for (const { name, scalar } of tasks.flatMap(plainScalarsOf))
    amounts.set(name, Math.max(amounts.get(name) ?? 0, scalar?.value ?? 0));
  const allocation_info = { role: options.role };
  return {
    name: options.name ?? tasks[0]?.name,
    resources: [...amounts].map(([name, value]) => ({ name, type: "SCALAR", scalar: { value }, allocation_info })),
    count: options.count ?? tasks.length,
    gang: options.gang,
    max_per_agent: options.maxPerAgent,
    agent_ids: options.agentIds?.map((value) => ({ value })),
  };
}

function plainScalarsOf({ resources = [], executor }: UnplacedTask): readonly Resource[] {
  return normalize(toPostRefinement([...resources, ...(executor?.resources ?? [])])).filter(
    (entry) => entry.type === "SCALAR" && !isReserved(entry) && entry.disk === undefined && entry.revocable === undefined,
  );
}
