import { existsSync } from "node:fs";
import { type Cgroups, idleIsolators, selectCgroups, sharesLink, wantedControllers, weighRoot } from "@mesolite/containers";
import type { Logger } from "@mesolite/runtime";
import { StartError } from "@mesolite/service";
import type { IsolationOptions } from "../agent-options.ts";

export interface ChosenIsolation {
  /** Names of isolators, as in --isolation. */
  readonly names: string;
  readonly cgroups?: Cgroups;
  /** What command tasks may take without a limit, and why, as a sentence; undefined: nothing that they should not. */
  readonly notLimited?: string;
}

/** No --isolation means what is usual, as far as the machine allows it. @throws StartError when a given one can't be had */
export function chooseIsolation(options: IsolationOptions, log: Logger): ChosenIsolation {
  const chosen = options.isolation === undefined ? chooseUsual(options) : chooseGiven(options, options.isolation, log);
  const problem = options.ioLimit === undefined ? undefined : ioLimitProblem(options, chosen);
  if (problem !== undefined) throw new StartError(`agent: --cgroups_io_limit: ${problem}`);
  if (chosen.cgroups) {
    weighRoot(options, options.cpus);
    log.info(`Tasks are limited by cgroups under ${options.hierarchy}`);
  }
  if (chosen.notLimited !== undefined) log.warn(chosen.notLimited);
  return chosen;
}

const plain = "posix/cpu,posix/mem";

function chooseGiven(options: IsolationOptions, names: string, log: Logger): ChosenIsolation {
  for (const name of idleIsolators(names)) log.warn(`--isolation: ${name} has no effect; tasks run without it`);
  if (!listOf(names).some(usesCgroups)) return { names, notLimited: unlimited(`--isolation=${names}`, options.usual) };
  const wanted = wantedControllers(names);
  const cgroups = selectCgroups(options, wanted);
  if (cgroups.ok) return { names, cgroups: cgroups.value };
  const isOnlyMore = wanted.length > 0 && selectCgroups(options).ok;
  const advice = isOnlyMore ? `or remove it from --isolation` : `run as root, or choose --isolation=${plain}`;
  throw new StartError(`agent: --isolation=${names}: ${cgroups.error}; ${advice}`);
}

function chooseUsual(options: IsolationOptions): ChosenIsolation {
  const names = listOf(options.usual);
  const all = selectCgroups(options, wantedControllers(options.usual));
  if (all.ok) return { names: options.usual, cgroups: all.value };
  const some = selectCgroups(options);
  if (!some.ok)
    return {
      names: [plain, ...names.filter((name) => !usesCgroups(name))].join(","),
      notLimited: unlimited(some.error, options.usual),
    };
  const held = names.filter((name) => wantedControllers(name).length === 0);
  const missing = names.filter((name) => !held.includes(name)).join(" and ");
  return { names: held.join(","), cgroups: some.value, notLimited: `Tasks run without ${missing}: ${all.error}` };
}

function ioLimitProblem({ hierarchy, root }: IsolationOptions, { names, cgroups }: ChosenIsolation): string | undefined {
  if (!wantedControllers(names).includes("blkio")) return "requires cgroups/blkio in --isolation";
  if (cgroups?.version === 1) return "requires cgroup v2: boot the kernel with systemd.unified_cgroup_hierarchy=1";
  return existsSync(`${hierarchy}/${root}/io.max`)
    ? undefined
    : "this kernel was built without disk I/O throttling (BLK_DEV_THROTTLING)";
}

/** @param usual what would limit them */
function unlimited(why: string, usual: string): string {
  const what = wantedControllers(usual).includes("pids") ? "CPU, memory and process" : "CPU and memory";
  return `Tasks run without ${what} limits: ${why}`;
}

function usesCgroups(name: string): boolean {
  return name === "cgroups" || name.startsWith("cgroups/") || sharesLink(name);
}

function listOf(names: string): readonly string[] {
  return names.split(",").map((name) => name.trim());
}
