import type { Definition } from "./app.ts";

/**
 * The minimum number of healthy instances and the maximum number of running instances during a rolling update, as Marathon
 * computes them for a healthy app.
 */
export interface Bounds {
  readonly minHealthy: number;
  readonly maxRunning: number;
}

export function replaceBounds(
  {
    instances,
    upgradeStrategy,
    instanceNumbers,
    onEveryAgent,
  }: Pick<Definition, "instances" | "upgradeStrategy" | "instanceNumbers" | "onEveryAgent">,
  stopsFirst = false,
): Bounds {
  const { minimumHealthCapacity = 1, maximumOverCapacity = 1 } = upgradeStrategy ?? {};
  const minHealthy = Math.ceil(instances * minimumHealthCapacity);
  // A new instance takes over the instance number, agent or volume of an old one, which must therefore stop first.
  if (instanceNumbers || onEveryAgent || (stopsFirst && minHealthy === instances))
    return { minHealthy: Math.min(minHealthy, Math.max(0, instances - 1)), maxRunning: instances };
  const maxRunning = Math.floor(instances * (1 + maximumOverCapacity));
  // If the limits would allow no progress, one extra instance may run.
  return { minHealthy, maxRunning: maxRunning === minHealthy ? maxRunning + 1 : maxRunning };
}
