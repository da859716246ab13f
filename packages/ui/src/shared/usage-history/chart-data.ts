import type { UsageHistory } from "@mesolite/api";

export type ChartResource = "cpus" | "memMiB";

/** The columns of a chart: times in seconds, used amounts and allocated amounts. */
export type ChartData = [number[], (number | null)[], (number | null)[]];

const dayMs = 24 * 3_600_000;

/** Returns a value for every step of the last 24 hours. A step without samples is null, so that the lines have a gap there. */
export function chartData({ points, stepMs, untilMs }: UsageHistory, resource: ChartResource): ChartData {
  const byTime = new Map(points.map((point) => [point.atMs, point]));
  const count = Math.floor(dayMs / stepMs) + 1;
  const times = Array.from({ length: count }, (_, index) => untilMs - (untilMs % stepMs) - (count - 1 - index) * stepMs);
  const column = (kind: "used" | "allocated"): (number | null)[] => times.map((at) => byTime.get(at)?.[kind][resource] ?? null);
  return [times.map((atMs) => atMs / 1000), column("used"), column("allocated")];
}

/** Returns the indexes of the values that have no neighbour. A line does not show them, so they are drawn as dots. */
export function isolatedIndexes(values: ArrayLike<number | null | undefined>): number[] {
  const has = (index: number): boolean => typeof values[index] === "number";
  return Array.from(values, (_, index) => index).filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}
