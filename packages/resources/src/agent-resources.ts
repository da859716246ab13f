import { err, ok, type Result } from "@mesolite/base";
import type { Resource, Resources } from "./types.ts";
import { addResources } from "./algebra.ts";
import { parseResourceList, parseResources } from "./parse.ts";
import { resourceToPostRefinement } from "./refinement.ts";

/** The machine's detected resources. A field is undefined if detection failed. */
export interface DetectedMachine {
  readonly cpus: number | undefined;
  /** Total memory of the machine. */
  readonly memMiB: number | undefined;
  /** Size of the file system under the work directory. */
  readonly diskMiB: number | undefined;
}

// The Apache Mesos defaults (src/slave/constants.hpp) for resources that could not be detected.
const DEFAULT_CPUS = 1;
const DEFAULT_MEM_MIB = 1024;
const DEFAULT_DISK_MIB = 10 * 1024;
const DEFAULT_PORTS = { begin: 31000, end: 32000 };

/**
 * Returns the agent's resources: those in `--resources`, plus detected values for any of cpus, mem, disk and ports that the flag
 * omits. Detection leaves 1 GB of memory and 5 GB of disk for the system, or half of the total on a small machine. `cpus:0`
 * disables detection of CPUs. Detected resources also belong to `defaultRole`.
 */
export function agentResources(flag: string, defaultRole: string, machine: DetectedMachine): Result<Resources> {
  const given = parseResources(flag, defaultRole);
  if (!given.ok) return err(`--resources: ${given.error}`);
  const listed = parseResourceList(flag, defaultRole);
  const named = new Set(listed.ok ? listed.value.map((r) => r.name) : []);
  const missing = detected(machine)
    .filter((r) => !named.has(r.name))
    .map((r) => resourceToPostRefinement({ ...r, role: defaultRole }));
  return ok(addResources(given.value, missing));
}

function detected(machine: DetectedMachine): readonly Resource[] {
  const scalar = (name: string, value: number): Resource => ({ name, type: "SCALAR", scalar: { value } });
  return [
    scalar("cpus", machine.cpus ?? DEFAULT_CPUS),
    scalar("mem", machine.memMiB === undefined ? DEFAULT_MEM_MIB : leave(machine.memMiB, 2048, 1024)),
    scalar("disk", machine.diskMiB === undefined ? DEFAULT_DISK_MIB : leave(machine.diskMiB, 10 * 1024, 5 * 1024)),
    { name: "ports", type: "RANGES", ranges: { range: [DEFAULT_PORTS] } },
  ];
}

function leave(totalMiB: number, enoughMiB: number, leftMiB: number): number {
  return Math.floor(totalMiB >= enoughMiB ? totalMiB - leftMiB : totalMiB / 2);
}
