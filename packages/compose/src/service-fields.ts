/** Converts the keys of a service that need no other service. Each function throws `InvalidValue`. */
import { countOf, field, itemsOf, mibOf, numberOf, optionalField, textOf, refuseOtherKeys, wordsOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import { microsecondsOf } from "./service-keys.ts";

export interface ServiceCommand {
  /** Undefined keeps the image's entrypoint, and an empty string removes it. */
  readonly entrypoint: string | undefined;
  /** How many of `args` belong to the entrypoint. */
  readonly entrypointArgs: number;
  readonly args: readonly string[];
}

export function commandOf(service: Node, problems: Problems): ServiceCommand {
  const [entrypoint, args = []] = ["entrypoint", "command"].map((key) =>
    optionalField(service, key, (node) => wordsOf(node, problems)),
  );
  const leading = entrypoint?.slice(1) ?? [];
  return { entrypoint: entrypoint && (entrypoint[0] ?? ""), entrypointArgs: leading.length, args: [...leading, ...args] };
}

/** Returns the CPUs that `cpu_quota` allows. */
function quotaOf(service: Node): number | undefined {
  const microseconds = (key: string): number => optionalField(service, key, microsecondsOf) ?? 0;
  return microseconds("cpu_quota") > 0 ? microseconds("cpu_quota") / (microseconds("cpu_period") || 100_000) : undefined;
}

function gpuRequestsOf(service: Node): readonly Node[] {
  const reserved = ["deploy", "resources", "reservations", "devices"].reduce<Node | undefined>(field, service);
  return [...itemsOf(field(service, "gpus")), ...itemsOf(reserved)];
}

/** The parts of the NVIDIA driver that a container can get. */
const driverCapabilities = ["compat32", "compute", "display", "graphics", "ngx", "utility", "video"];

function capabilitiesOf(request: Node): readonly string[] {
  return itemsOf(request.kind === "map" ? field(request, "capabilities") : undefined).map((one) =>
    textOf(one).replace(/^nvidia-/, ""),
  );
}

/** Docker passes the capabilities to the NVIDIA runtime in this variable. Without any, the image's value applies. */
export function gpuVariablesOf(service: Node): Readonly<Record<string, string>> {
  const requested = gpuRequestsOf(service).flatMap(capabilitiesOf);
  const names = driverCapabilities.filter((name) => requested.includes(name));
  return names.length > 0 ? { NVIDIA_DRIVER_CAPABILITIES: names.join() } : {};
}

function gpusOf(requests: readonly Node[], problems: Problems): number {
  let total = 0;
  for (const request of requests) {
    const options = request.kind === "map" ? request : undefined;
    const [count, ids] = [field(options, "count"), itemsOf(field(options, "device_ids"))];
    refuseOtherKeys(options, ["capabilities", "count", "device_ids", "driver"], problems);
    const driver = optionalField(options, "driver", textOf) || "nvidia";
    const isNvidia = driver === "cdi" ? ids.every((id) => textOf(id).startsWith("nvidia.com/gpu=")) : driver === "nvidia";
    const other = capabilitiesOf(request).find((name) => !["gpu", "nvidia", ...driverCapabilities].includes(name));
    if (!isNvidia || other !== undefined)
      problems.error(request, `only NVIDIA GPUs can be reserved. Remove "${other ?? driver}", or list the device in "devices"`);
    else if (count && !["all", "-1"].includes(textOf(count))) total += countOf(count);
    else {
      total += ids.length || 1;
      problems.warn(
        request,
        `the cluster chooses the GPUs, and each instance gets ${ids.length || 1}; to change that, set "count"`,
      );
    }
  }
  return total;
}

/**
 * Returns the app fields for the number of instances and their resources. As in Compose, usage is unlimited by default. Marathon
 * chooses the request of a service without reservations.
 */
export function scaleOf(service: Node, problems: Problems): Record<string, unknown> {
  const deploy = field(service, "deploy");
  const resources = field(deploy, "resources");
  const [limits, reservations] = [field(resources, "limits"), field(resources, "reservations")];
  // Only Swarm uses these keys, so ignoring them is no difference from Compose.
  const ofSwarm = ["endpoint_mode", "rollback_config", "update_config"];
  refuseOtherKeys(deploy, ["mode", "replicas", "resources", "labels", "restart_policy", "placement", ...ofSwarm], problems);
  const onFailure = field(field(deploy, "update_config"), "failure_action");
  if (
    onFailure &&
    textOf(onFailure) === "rollback" &&
    !["x-mesolite", "upgradeStrategy", "deadlineSeconds"].reduce<Node | undefined>(field, service)
  )
    problems.warn(onFailure, "ignored, as in Compose; for an automatic rollback, set x-mesolite.upgradeStrategy.deadlineSeconds");
  refuseOtherKeys(resources, ["limits", "reservations"], problems);
  refuseOtherKeys(limits, ["cpus", "memory", "pids"], problems);
  refuseOtherKeys(reservations, ["cpus", "memory", "devices"], problems);
  const mode = field(deploy, "mode");
  if (mode && !["replicated", "replicated-job", "global"].includes(textOf(mode)))
    throw new InvalidValue(mode, "must be replicated, replicated-job or global");
  const maxCpus = optionalField(limits, "cpus", numberOf) || optionalField(service, "cpus", numberOf) || quotaOf(service);
  const maxMem = optionalField(limits, "memory", mibOf) || optionalField(service, "mem_limit", mibOf) || undefined;
  const mem = optionalField(reservations, "memory", mibOf) || optionalField(service, "mem_reservation", mibOf);
  const instances = optionalField(deploy, "replicas", countOf) ?? optionalField(service, "scale", countOf);
  return {
    ...(mode && textOf(mode) === "global" ? { onEveryAgent: true } : { instances }),
    cpus: optionalField(reservations, "cpus", numberOf) || undefined,
    mem: mem || undefined,
    gpus: gpusOf(gpuRequestsOf(service), problems) || undefined,
    resourceLimits: { cpus: maxCpus ?? "unlimited", mem: maxMem ?? "unlimited" },
  };
}
