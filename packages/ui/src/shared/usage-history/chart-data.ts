import { type UsageHistory, type UsagePeriod, usagePeriods } from "@mesolite/api";

export type ChartResource = "cpus" | "memMiB" | "requests" | "latency";

/** The columns of a chart: times in seconds, the main values, and the allocated amounts or the errors. */
export type ChartData = [number[], (number | null)[], (number | null)[]];

/** Returns a value for every step of the period. A step without samples is null, so that the lines have a gap there. */
export function chartData(
  { points, traffic = [], stepMs, untilMs }: UsageHistory,
  resource: ChartResource,
  period: UsagePeriod = "day",
): ChartData {
  const [usage, counts] = [new Map(points.map((one) => [one.atMs, one])), new Map(traffic.map((one) => [one.atMs, one]))];
  const count = Math.floor(usagePeriods[period].lengthMs / stepMs) + 1;
  const times = Array.from({ length: count }, (_, index) => untilMs - (untilMs % stepMs) - (count - 1 - index) * stepMs);
  const pairs = times.map((atMs): readonly (number | undefined)[] => {
    const [point, counted] = [usage.get(atMs), counts.get(atMs)];
    if (resource === "latency") return counted?.timed ? [(1000 * counted.seconds) / counted.timed] : [];
    if (resource === "requests") return counted ? [counted.requests, counted.errors] : point ? [0, 0] : [];
    return [point?.used[resource], point?.allocated[resource]];
  });
  return [times.map((atMs) => atMs / 1000), pairs.map((pair) => pair[0] ?? null), pairs.map((pair) => pair[1] ?? null)];
}

/** Returns the indexes of the values that have no neighbour. A line does not show them, so they are drawn as dots. */
export function isolatedIndexes(values: ArrayLike<number | null | undefined>): number[] {
  const has = (index: number): boolean => typeof values[index] === "number";
  return Array.from(values, (_, index) => index).filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}
