/** Computes the instance count of an app from its load, with the formula of Kubernetes's Horizontal Pod Autoscaler. */
import type { Autoscale, AutoscaleDecision, AutoscaleMetric } from "@mesolite/api";
import { withinLimits } from "../runspec/app/autoscale-settings.ts";
import type { Recommendation } from "../state/autoscale-state.ts";
import { decisionText } from "./decision-text.ts";

/** The load of an app according to one metric. */
export interface Load extends Pick<AutoscaleMetric, "name" | "target" | "missing" | "error"> {
  /** The sum over all instances, in the unit of `target`. */
  readonly total: number;
  /** The number of instances that share `total`. It is 0 if nothing was measured. */
  readonly measured: number;
}

export interface Decided {
  readonly decision: AutoscaleDecision;
  readonly recommendations: readonly Recommendation[];
}

/** One decision at most doubles the instance count, or adds this many instances if that is more. */
const minStepUp = 4;

/** @param earlier the `recommendations` of the previous decision */
export function decide(
  settings: Autoscale,
  from: number,
  loads: readonly Load[],
  earlier: readonly Recommendation[],
  nowMs: number,
): Decided {
  const metrics = loads.map((load) => metricOf(load, from, settings.tolerancePercent / 100));
  const desired = Math.max(...metrics.map((metric) => metric.desired));
  const wanted = Math.min(withinLimits(settings, desired), Math.max(2 * from, from + minStepUp));
  const delayMs = settings.scaleDownDelaySeconds * 1000;
  const higher = earlier.filter(({ atMs, instances }) => instances > wanted && atMs + delayMs > nowMs);
  const to = wanted >= from ? wanted : Math.min(from, higher[0]?.instances ?? wanted);
  const code = codeOf({ from, to, wanted, desired }, loads, settings);
  const blocking = code === "scaleDownDelayed" ? higher.findLast(({ instances }) => instances >= from) : undefined;
  const decision = { atMs: nowMs, code, from, to, scaleDownAtMs: blocking && blocking.atMs + delayMs, metrics };
  return {
    decision: { ...decision, text: decisionText(decision, settings) },
    recommendations: [...higher, { atMs: nowMs, instances: wanted }],
  };
}

function metricOf(load: Load, current: number, tolerance: number): AutoscaleMetric {
  const { name, target, total, measured, missing, error } = load;
  const average = measured > 0 ? Math.round((total / measured) * 1000) / 1000 : undefined;
  return { name, target, average, desired: desiredBy(load, current, tolerance), missing, error };
}

function desiredBy(load: Load, current: number, tolerance: number): number {
  const { total, target, measured } = load;
  if (measured === 0) return current;
  // Instances without a measurement count as idle, so that an app does not keep growing while its new instances start. The extra
  // instances of a rolling update count too, because each of them adds its idle memory to the total.
  const ratio = total / (target * Math.max(current, measured));
  if (ratio > 1 + tolerance) return roundUp(current * ratio);
  const isLow = total / (target * measured) < 1 - tolerance;
  return isLow && !isIncomplete(load) ? Math.min(current, roundUp(total / target)) : current;
}

function isIncomplete({ measured, missing }: Load): boolean {
  return measured === 0 || missing > 0;
}

/** Ignores the rounding errors of floating-point division. */
function roundUp(value: number): number {
  return Math.max(0, Math.ceil(value - 1e-9));
}

function codeOf(
  { from, to, wanted, desired }: Readonly<Record<"from" | "to" | "wanted" | "desired", number>>,
  loads: readonly Load[],
  { minInstances, maxInstances }: Autoscale,
): AutoscaleDecision["code"] {
  if (to !== from) return to > from ? "scaledUp" : "scaledDown";
  if (desired > maxInstances) return "atMaximum";
  if (loads.some(isIncomplete)) return "missingMetrics";
  if (wanted < from) return "scaleDownDelayed";
  const isLow = loads.every(({ total, measured, target }) => total < measured * target);
  return from === minInstances && isLow ? "atMinimum" : "onTarget";
}
