/** Maps the names in --isolation to isolators. The names are those of Mesos, including deprecated ones. */
import type { ContainerSpec } from "@mesolite/base";
import type { Cgroups, OptionalController } from "../cgroup/cgroups.ts";
import type { ScriptRunner } from "../process/script-runner.ts";
import { blkioIsolator } from "./blkio/blkio-isolator.ts";
import { cpuIsolator } from "./cpu/cpu-isolator.ts";
import { diskIsolator, dockerDiskIsolator } from "./disk/disk-isolator.ts";
import type { DiskWatch } from "./disk/disk-watch.ts";
import { type DnsOptions, dockerDnsIsolator } from "./dns/dns-isolator.ts";
import { filesystemIsolator } from "./filesystem/filesystem-isolator.ts";
import { dockerGpuIsolator } from "./gpu/docker-gpu-isolator.ts";
import type { GpuIsolatorOptions } from "./gpu/gpu-device.ts";
import { gpuIsolator } from "./gpu/gpu-isolator.ts";
import type { Isolator } from "./isolator.ts";
import { memoryIsolator } from "./memory/memory-isolator.ts";
import { dockerNetworkIsolator, networkIsolator } from "./network/network-isolator.ts";
import type { LinkShares } from "./network/link-shares.ts";
import { pidsIsolator } from "./pids/pids-isolator.ts";
import { processesIsolator } from "./processes/processes-isolator.ts";

/** The settings and dependencies from which isolators are created. */
export interface IsolatorOptions {
  /** Each containerizer has its own instance of every isolator. The default is "mesos". */
  readonly containerizer?: ContainerSpec["containerizer"];
  /**
   * The cgroups of process containers. Undefined in three cases: the containerizer is Docker, cgroups are unavailable, or
   * --isolation names no cgroup isolator.
   */
  readonly cgroups?: Cgroups | undefined;
  /** `--cgroups_hierarchy` */
  readonly hierarchy?: string;
  /** `--cgroups_enable_cfs` */
  readonly enableCfs: boolean;
  /** `--cgroups_pids_limit` as a number. */
  readonly pidsLimit: number;
  /** The line to write to `io.max`. */
  readonly ioLimit?: string | undefined;
  /** Undefined if disk usage is not measured. See `measuresDisk`. */
  readonly disk?: DiskWatch | undefined;
  readonly runner: ScriptRunner;
  /** Undefined unless --isolation enables bandwidth isolation. See {@link sharesLink}. */
  readonly shares?: LinkShares | undefined;
  readonly dns?: DnsOptions | undefined;
  /** Undefined if the agent offers no GPUs. */
  readonly gpus?: GpuIsolatorOptions | undefined;
}

interface Row {
  readonly names: readonly string[];
  /** The isolator is enabled even if --isolation does not name it. */
  readonly always?: true;
  /** The cgroup controller that the isolator needs in addition to cpu and memory. */
  readonly controller?: OptionalController;
  /** Returns undefined if the isolator does not apply to this host or containerizer. */
  readonly make: (options: IsolatorOptions) => Isolator | undefined;
}

const gpuIsolatorName = "gpu/nvidia";

const diskNames: readonly string[] = ["disk/du", "posix/disk"];

/** Whether the caller needs to create a `DiskWatch`. */
export function measuresDisk(isolation: string | undefined): boolean {
  return namesIn(isolation).some((name) => diskNames.includes(name));
}

/**
 * The names that enable bandwidth isolation. In Mesos, `network/port_mapping` also gives each container its own network namespace
 * and ports.
 */
const linkIsolator = ["network/bandwidth", "network/port_mapping"];

/** Isolators prepare a container in this order. CPU and memory are limited whenever possible. */
const table: readonly Row[] = [
  // The engine mounts the volumes of a Docker container.
  {
    names: ["filesystem/posix"],
    always: true,
    make: (options) => (isDocker(options) ? undefined : filesystemIsolator(options.runner)),
  },
  {
    names: ["cgroups/cpu", "cgroups/all", "cgroups"],
    always: true,
    make: (options) => (canLimit(options) ? cpuIsolator(options.cgroups, options.enableCfs) : undefined),
  },
  {
    names: ["cgroups/mem", "cgroups/all", "cgroups"],
    always: true,
    make: (options) => (canLimit(options) ? memoryIsolator(options.cgroups) : undefined),
  },
  {
    names: ["cgroups/blkio", "cgroups/all"],
    controller: "blkio",
    make: ({ cgroups, ioLimit }) => cgroups && blkioIsolator(cgroups, ioLimit),
  },
  {
    names: ["cgroups/pids", "cgroups/all"],
    controller: "pids",
    make: (options) => (canLimit(options) ? pidsIsolator(options.cgroups, options.pidsLimit, options.hierarchy) : undefined),
  },
  // These names are accepted but create no isolator. Capabilities and rlimits are always applied to any container that requests
  // them. See `linux-args.ts`.
  { names: ["linux/capabilities", "posix/rlimits"], always: true, make: () => undefined },
  { names: diskNames, make: (options) => options.disk && (isDocker(options) ? dockerDiskIsolator : diskIsolator)(options.disk) },
  { names: ["posix/cpu", "posix/mem", "posix", "process"], always: true, make: ({ cgroups }) => processesIsolator(cgroups) },
  { names: [], always: true, make: (options) => (isDocker(options) && options.dns ? dockerDnsIsolator(options.dns) : undefined) },
  // `gpus` in --resources also enables this isolator.
  {
    names: [gpuIsolatorName],
    always: true,
    make: (options) => options.gpus && (isDocker(options) ? dockerGpuIsolator : gpuIsolator)(options.gpus),
  },
  {
    names: linkIsolator,
    controller: "net_cls",
    make: ({ containerizer, cgroups, shares }) =>
      shares && (containerizer === "docker" ? dockerNetworkIsolator(shares) : cgroups && networkIsolator(cgroups, shares)),
  },
];

function isDocker({ containerizer }: IsolatorOptions): boolean {
  return containerizer === "docker";
}

/** The Docker Engine applies limits even if the agent cannot write to cgroups. */
function canLimit(options: IsolatorOptions): boolean {
  return isDocker(options) || options.cgroups !== undefined;
}

/** @param isolation the value of --isolation, or undefined if the flag is not set */
export function chooseIsolators(isolation: string | undefined, options: IsolatorOptions): readonly Isolator[] {
  return rowsOf(isolation)
    .map((row) => row.make(options))
    .filter((isolator) => isolator !== undefined);
}

/** Returns the controllers that `selectCgroups` must find for these isolators. */
export function requiredControllers(isolation: string | undefined): readonly OptionalController[] {
  return rowsOf(isolation).flatMap(({ controller }) => controller ?? []);
}

function rowsOf(isolation: string | undefined): readonly Row[] {
  const named = new Set(namesIn(isolation));
  return table.filter((row) => row.always === true || row.names.some((name) => named.has(name)));
}

/**
 * Returns the names in --isolation that have no effect. The caller must log a warning, because the operator would otherwise
 * assume that tasks have this isolation.
 */
export function unsupportedIsolators(isolation: string | undefined): readonly string[] {
  const known = new Set(table.flatMap((row) => row.names));
  return namesIn(isolation).filter((name) => !known.has(name));
}

export function namesGpuIsolator(isolation: string | undefined): boolean {
  return namesIn(isolation).includes(gpuIsolatorName);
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
