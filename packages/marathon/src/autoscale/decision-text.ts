import type { Autoscale, AutoscaleDecision, AutoscaleMetric } from "@mesolite/api";
import { unreachable } from "@mesolite/base";

type Decision = Omit<AutoscaleDecision, "text">;

/** Describes a decision and its numbers in one line. */
export function decisionText(decision: Decision, settings: Autoscale): string {
  return `${outcomeText(decision, settings)}: ${metricsText(decision)}`;
}

export function metricsText({ metrics }: Decision): string {
  return metrics.map(metricText).join("; ");
}

function outcomeText({ code, from, to, atMs, scaleDownAtMs = atMs }: Decision, { tolerancePercent }: Autoscale): string {
  const kept = `kept ${instancesText(from)}`;
  switch (code) {
    case "scaledUp":
      return `scaled up from ${from} to ${instancesText(to)}`;
    case "scaledDown":
      return `scaled down from ${from} to ${instancesText(to)}`;
    case "onTarget":
      return `${kept}, which matches the load with a tolerance of ${tolerancePercent}%`;
    case "atMaximum":
      return `${kept}, because maxInstances allows no more`;
    case "atMinimum":
      return `${kept}, because minInstances allows no fewer`;
    case "scaleDownDelayed":
      return `${kept} until the load has stayed low for another ${Math.ceil((scaleDownAtMs - atMs) / 1000)} s`;
    case "missingMetrics":
      return `${kept}, because measurements are missing`;
    default:
      return unreachable(code);
  }
}

const labels = { cpuPercent: "CPU usage", memPercent: "memory usage", requestsPerSecond: "the request rate" } as const;

function metricText({ name, target, average, desired, missing, error }: AutoscaleMetric): string {
  const isRequests = name === "requestsPerSecond";
  const amount = (value: number): string => `${Number(value.toPrecision(3))}${isRequests ? "/s" : "%"}`;
  const gap = isRequests
    ? `no recent report from ${missing} ${missing === 1 ? "proxy" : "proxies"}`
    : `no recent measurement of ${instancesText(missing)}`;
  const notes = [
    `target ${amount(target)}`,
    ...(average === undefined || missing > 0 ? [] : [`requires ${instancesText(desired)}`]),
    ...(missing > 0 ? [gap] : []),
    ...(error === undefined ? [] : [error]),
  ];
  return `${labels[name]} is ${average === undefined ? "unknown" : `${amount(average)} per instance`} (${notes.join(", ")})`;
}

function instancesText(count: number): string {
  return `${count} ${count === 1 ? "instance" : "instances"}`;
}
