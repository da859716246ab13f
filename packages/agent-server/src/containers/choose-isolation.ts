import { existsSync } from "node:fs";
import type { Result } from "@mesolite/base";
import {
  type Cgroups,
  unsupportedIsolators,
  selectCgroups,
  sharesLink,
  requiredControllers,
  setRootCpuWeight,
} from "@mesolite/containers";
import type { Logger } from "@mesolite/runtime";
import { StartError } from "@mesolite/service";
import type { IsolationOptions } from "../agent-options.ts";

export interface ChosenIsolation {
  /** Comma-separated isolator names, in the format of --isolation. */
  readonly names: string;
  readonly cgroups?: Cgroups;
  /** A warning that says which resources of command tasks are not limited, and why. Undefined if all expected limits apply. */
  readonly limitsWarning?: string;
}

/**
 * Without --isolation, chooses the default isolators that the host supports.
 * @throws StartError if a requested isolator is unavailable
 */
export function chooseIsolation(options: IsolationOptions, log: Logger): ChosenIsolation {
  const chosen = options.isolation === undefined ? chooseDefault(options) : chooseRequested(options, options.isolation, log);
  const problem = options.ioLimit === undefined ? undefined : ioLimitProblem(options, chosen);
  if (problem !== undefined) throw new StartError(`agent: --cgroups_io_limit: ${problem}`);
  if (chosen.cgroups) {
    setRootCpuWeight(options, options.cpus);
    log.info(`Tasks are limited by cgroups under ${options.hierarchy}`);
  }
  if (chosen.limitsWarning !== undefined) log.warn(chosen.limitsWarning);
  return chosen;
}

const posixIsolators = "posix/cpu,posix/mem";

function chooseRequested(options: IsolationOptions, names: string, log: Logger): ChosenIsolation {
  for (const name of unsupportedIsolators(names)) log.warn(`--isolation: ${name} has no effect; tasks run without it`);
  if (!listOf(names).some(usesCgroups))
    return { names, limitsWarning: noLimitsWarning(`--isolation=${names}`, options.defaultIsolation) };
  const wanted = requiredControllers(names);
  const cgroups = selectWithDevices(options, wanted);
  if (cgroups.ok) return { names, cgroups: cgroups.value };
  const hasBaseControllers = wanted.length > 0 && selectCgroups(options).ok;
  const advice = hasBaseControllers ? `or remove it from --isolation` : `run as root, or choose --isolation=${posixIsolators}`;
  throw new StartError(`agent: --isolation=${names}: ${cgroups.error}; ${advice}`);
}

function chooseDefault(options: IsolationOptions): ChosenIsolation {
  const names = listOf(options.defaultIsolation);
  const all = selectWithDevices(options, requiredControllers(options.defaultIsolation));
  if (all.ok) return { names: options.defaultIsolation, cgroups: all.value };
  const some = selectWithDevices(options, []);
  if (!some.ok)
    return {
      names: [posixIsolators, ...names.filter((name) => !usesCgroups(name))].join(","),
      limitsWarning: noLimitsWarning(some.error, options.defaultIsolation),
    };
  const supported = names.filter((name) => requiredControllers(name).length === 0);
  const missing = names.filter((name) => !supported.includes(name)).join(" and ");
  return { names: supported.join(","), cgroups: some.value, limitsWarning: `Tasks run without ${missing}: ${all.error}` };
}

/** An agent with GPUs also uses the devices controller if the host has it. Otherwise GPUs are isolated with mounts. */
function selectWithDevices(options: IsolationOptions, wanted: ReturnType<typeof requiredControllers>): Result<Cgroups> {
  const withDevices = options.gpus && selectCgroups(options, [...wanted, "devices"]);
  return withDevices?.ok ? withDevices : selectCgroups(options, wanted);
}

function ioLimitProblem({ hierarchy, root }: IsolationOptions, { names, cgroups }: ChosenIsolation): string | undefined {
  if (!requiredControllers(names).includes("blkio")) return "requires cgroups/blkio in --isolation";
  if (cgroups?.version === 1) return "requires cgroup v2: boot the kernel with systemd.unified_cgroup_hierarchy=1";
  return existsSync(`${hierarchy}/${root}/io.max`)
    ? undefined
    : "this kernel was built without disk I/O throttling (BLK_DEV_THROTTLING)";
}

/**
 * Returns the warning that tasks run without resource limits.
 * @param defaults the names of the default isolators. They determine which limits the warning lists
 */
function noLimitsWarning(why: string, defaults: string): string {
  const what = requiredControllers(defaults).includes("pids") ? "CPU, memory and process" : "CPU and memory";
  return `Tasks run without ${what} limits: ${why}`;
}

function usesCgroups(name: string): boolean {
  return name === "cgroups" || name.startsWith("cgroups/") || sharesLink(name);
}

function listOf(names: string): readonly string[] {
  return names.split(",").map((name) => name.trim());
}
