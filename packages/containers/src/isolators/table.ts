/** Which names of --isolation do something, and what. The names are the original's, old ones included. */
import type { ContainerSpec } from "@mesolite/base";
import type { Cgroups, OptionalController } from "../cgroup/cgroups.ts";
import type { ScriptRunner } from "../process/script-runner.ts";
import { blkioIsolator } from "./blkio/blkio-isolator.ts";
import { cpuIsolator } from "./cpu/cpu-isolator.ts";
import { diskIsolator, dockerDiskIsolator } from "./disk/disk-isolator.ts";
import type { DiskWatch } from "./disk/disk-watch.ts";
import { filesystemIsolator } from "./filesystem/filesystem-isolator.ts";
import type { Isolator } from "./isolator.ts";
import { memoryIsolator } from "./memory/memory-isolator.ts";
import { dockerNetworkIsolator, networkIsolator } from "./network/network-isolator.ts";
import type { LinkShares } from "./network/link-shares.ts";
import { pidsIsolator } from "./pids/pids-isolator.ts";
import { processesIsolator } from "./processes/processes-isolator.ts";

/** What isolators are made of. */
export interface IsolatorParts {
  /** Each containerizer has its own instance of every isolator. The default is "mesos". */
  readonly containerizer?: ContainerSpec["containerizer"];
  /** The cgroups of process containers. Undefined for Docker, and if cgroups are unavailable or --isolation names none. */
  readonly cgroups?: Cgroups | undefined;
  /** `--cgroups_hierarchy` */
  readonly hierarchy?: string;
  /** `--cgroups_enable_cfs` */
  readonly enableCfs: boolean;
  /** `--cgroups_pids_limit` as a number. */
  readonly pidsLimit: number;
  /** For `io.max`. */
  readonly ioLimit?: string | undefined;
  /** Undefined: nobody measures disk use. See `measuresDisk`. */
  readonly disk?: DiskWatch | undefined;
  readonly runner: ScriptRunner;
  /** Undefined: --isolation does not ask for them, see {@link sharesLink}. */
  readonly shares?: LinkShares | undefined;
}

interface Row {
  readonly names: readonly string[];
  /** At work without being named. */
  readonly always?: true;
  /** What its cgroups need beside cpu and memory. */
  readonly controller?: OptionalController;
  /** Returns undefined if the isolator does not apply to this machine or containerizer. */
  readonly make: (parts: IsolatorParts) => Isolator | undefined;
}

const diskNames: readonly string[] = ["disk/du", "posix/disk"];

/** Whether somebody has to make a `DiskWatch`. */
export function measuresDisk(isolation: string | undefined): boolean {
  return namesIn(isolation).some((name) => diskNames.includes(name));
}

/** What shares out the machine's link. The original's isolator with this aim has containers in namespaces, with ports of their own. */
const linkIsolator = ["network/bandwidth", "network/port_mapping"];

/** In the order in which they prepare a container. CPU and memory are limited wherever that is possible. */
const table: readonly Row[] = [
  // The engine mounts the volumes of a Docker container.
  {
    names: ["filesystem/posix"],
    always: true,
    make: (parts) => (isDocker(parts) ? undefined : filesystemIsolator(parts.runner)),
  },
  {
    names: ["cgroups/cpu", "cgroups/all", "cgroups"],
    always: true,
    make: (parts) => (canLimit(parts) ? cpuIsolator(parts.cgroups, parts.enableCfs) : undefined),
  },
  {
    names: ["cgroups/mem", "cgroups/all", "cgroups"],
    always: true,
    make: (parts) => (canLimit(parts) ? memoryIsolator(parts.cgroups) : undefined),
  },
  {
    names: ["cgroups/blkio", "cgroups/all"],
    controller: "blkio",
    make: ({ cgroups, ioLimit }) => cgroups && blkioIsolator(cgroups, ioLimit),
  },
  {
    names: ["cgroups/pids", "cgroups/all"],
    controller: "pids",
    make: (parts) => (canLimit(parts) ? pidsIsolator(parts.cgroups, parts.pidsLimit, parts.hierarchy) : undefined),
  },
  // These apply to every container that requests them: see `linux-words.ts`.
  { names: ["linux/capabilities", "posix/rlimits"], always: true, make: () => undefined },
  { names: diskNames, make: (parts) => parts.disk && (isDocker(parts) ? dockerDiskIsolator : diskIsolator)(parts.disk) },
  { names: ["posix/cpu", "posix/mem", "posix", "process"], always: true, make: ({ cgroups }) => processesIsolator(cgroups) },
  {
    names: linkIsolator,
    controller: "net_cls",
    make: ({ containerizer, cgroups, shares }) =>
      shares && (containerizer === "docker" ? dockerNetworkIsolator(shares) : cgroups && networkIsolator(cgroups, shares)),
  },
];

function isDocker({ containerizer }: IsolatorParts): boolean {
  return containerizer === "docker";
}

/** The Docker Engine applies limits even if the agent cannot write to cgroups. */
function canLimit(parts: IsolatorParts): boolean {
  return isDocker(parts) || parts.cgroups !== undefined;
}

/** @param isolation the flag's text; undefined when it was not given */
export function chooseIsolators(isolation: string | undefined, parts: IsolatorParts): readonly Isolator[] {
  return rowsOf(isolation)
    .map((row) => row.make(parts))
    .filter((isolator) => isolator !== undefined);
}

/** What `selectCgroups` has to find for them. */
export function wantedControllers(isolation: string | undefined): readonly OptionalController[] {
  return rowsOf(isolation).flatMap(({ controller }) => controller ?? []);
}

function rowsOf(isolation: string | undefined): readonly Row[] {
  const named = new Set(namesIn(isolation));
  return table.filter((row) => row.always === true || row.names.some((name) => named.has(name)));
}

/** The names in --isolation that change nothing here: whoever gives one believes that tasks are isolated so. */
export function idleIsolators(isolation: string | undefined): readonly string[] {
  const known = new Set(table.flatMap((row) => row.names));
  return namesIn(isolation).filter((name) => !known.has(name));
}

export function sharesLink(isolation: string | undefined): boolean {
  return namesIn(isolation).some((name) => linkIsolator.includes(name));
}

function namesIn(isolation = ""): readonly string[] {
  return isolation
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
}
