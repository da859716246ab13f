import { availableParallelism } from "node:os";
import type { LoadAverages, OversubscriptionConfig, ResourceEstimator } from "@mesolite/agent";
import { formatResource, isReserved, parseResources } from "@mesolite/resources";
import type { Logger } from "@mesolite/runtime";
import { StartError } from "@mesolite/service";
import type { AgentServerFlags } from "./flags.ts";
import { builtInModules, type Module, moduleNamed } from "./modules-flag.ts";

/** A shorter interval would only load the master. */
const minReportIntervalMs = 100;

/**
 * Parses `--resource_estimator`, `--qos_controller` and their module parameters.
 * @returns undefined if oversubscription is disabled
 * @throws StartError that names the invalid flag
 */
export function oversubscriptionFlags(
  flags: AgentServerFlags,
  modules: readonly Module[],
  log: Logger,
): OversubscriptionConfig | undefined {
  const estimator = estimatorOf(flags, modules, log);
  const loadThresholds = loadThresholdsOf(flags.qos_controller, modules, log);
  if (!estimator && !loadThresholds) return undefined;
  const reportIntervalMs = flags.oversubscribed_resources_interval;
  if (reportIntervalMs < minReportIntervalMs)
    throw new StartError(`agent: --oversubscribed_resources_interval: expected at least ${minReportIntervalMs}ms`);
  return { estimator, loadThresholds, reportIntervalMs, minEvictionIntervalMs: flags.qos_correction_interval_min };
}

function estimatorOf(flags: AgentServerFlags, modules: readonly Module[], log: Logger): ResourceEstimator | undefined {
  const name = flags.resource_estimator;
  const fixed = builtInModules.resource_estimator;
  // Reading the flag validates it, so an invalid margin is reported before the operator enables the estimator.
  const margin = flags.revocable_cpu_margin;
  if (name === "usage") return { kind: "usage", margin, hostCpus: availableParallelism() };
  if (name === fixed) return fixedEstimator(moduleNamed(modules, name));
  // Earlier releases accepted and ignored any value, so an unknown one must not prevent the start.
  if (name)
    log.warn(
      `--resource_estimator=${name}: unknown estimator, so nothing is oversubscribed. The valid values are "usage" and "${fixed}". Native modules are not supported`,
    );
  return undefined;
}

function fixedEstimator({ flag, name, parameters }: Module): ResourceEstimator {
  const fail = (problem: string): StartError => new StartError(`agent: --${flag}: ${name}: ${problem}`);
  const text = parameters.get("resources");
  if (text === undefined) throw fail('the parameter "resources" is missing; expected a value such as cpus:4');
  const parsed = parseResources(text);
  if (!parsed.ok) throw fail(`resources: ${parsed.error}`);
  const unsuitable = parsed.value.find((one) => one.type !== "SCALAR" || one.name === "gpus" || one.disk || isReserved(one));
  if (unsuitable)
    throw fail(`resources: ${formatResource(unsuitable)} cannot be oversubscribed; expected unreserved scalars other than gpus`);
  return { kind: "fixed", resources: parsed.value.map((resource) => ({ ...resource, revocable: {} })) };
}

function loadThresholdsOf(chosen: string | undefined, modules: readonly Module[], log: Logger): LoadAverages | undefined {
  if (!chosen) return undefined;
  if (chosen !== builtInModules.qos_controller) {
    log.warn(`--qos_controller=${chosen}: native modules are not supported; only ${builtInModules.qos_controller} is built in`);
    return undefined;
  }
  const { flag, name, parameters } = moduleNamed(modules, chosen);
  const threshold = (key: string): number => {
    const text = parameters.get(key);
    if (text === undefined) return Infinity;
    if (text.trim() !== "" && Number(text) >= 0) return Number(text);
    throw new StartError(`agent: --${flag}: ${name}: ${key}: expected a non-negative number, got "${text}"`);
  };
  const [fiveMinutes, fifteenMinutes] = [threshold("load_threshold_5min"), threshold("load_threshold_15min")];
  if (Math.min(fiveMinutes, fifteenMinutes) === Infinity)
    throw new StartError(`agent: --${flag}: ${name}: set the parameter load_threshold_5min, load_threshold_15min or both`);
  return { fiveMinutes, fifteenMinutes };
}
