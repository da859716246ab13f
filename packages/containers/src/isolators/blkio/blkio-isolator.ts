/**
 * Measures a container's disk I/O. With cgroup v2, it also applies the operator's I/O limit, and sets an I/O weight proportional
 * to the container's cpus if the I/O scheduler supports weights. With cgroup v1 it only measures, because v1 cannot attribute
 * buffered writes to a cgroup.
 */
import { type ContainerResources, ok } from "@mesolite/base";
import { cpuWeight } from "../../cgroup/cgroup-limits.ts";
import type { Cgroups } from "../../cgroup/cgroups.ts";
import type { Isolator } from "../isolator.ts";
import { transfersV1, transfersV2 } from "./transfers.ts";

/** @param limit a line for `io.max`; see `ioLimit` */
export function blkioIsolator(cgroups: Cgroups, limit: string | undefined): Isolator {
  const read = (id: string, file: string) => cgroups.read(id, "blkio", file);
  const transfersOf = (id: string) =>
    cgroups.version === 2
      ? transfersV2(read(id, "io.stat"))
      : transfersV1(withNested(id, "blkio.throttle.io_serviced"), withNested(id, "blkio.throttle.io_service_bytes"));
  /**
   * Reads counters that include nested containers. Kernels before 4.20 have no recursive counters, so on those kernels the result
   * covers only the container itself.
   */
  const withNested = (id: string, file: string) => read(id, `${file}_recursive`) ?? read(id, file);

  function share(id: string, { cpus }: ContainerResources): void {
    if (cgroups.version === 1 || cpus === 0) return; // A nested container with 0 cpus has no share of its own.
    const weights = ["io.weight", "io.bfq.weight"].filter((file) => read(id, file) !== undefined);
    for (const file of weights) cgroups.write(id, "blkio", file, `default ${Math.min(maxWeight[file] ?? 1, cpuWeight(cpus))}`);
  }

  function begin(spec: ContainerResources & { readonly containerId: string; readonly parent?: string }): void {
    share(spec.containerId, spec);
    if (limit !== undefined && spec.parent === undefined) cgroups.write(spec.containerId, "blkio", "io.max", limit);
  }

  return {
    prepare({ spec }) {
      begin(spec);
      return ok(undefined);
    },
    update: share,
    recover(spec) {
      if (cgroups.version === 2 && read(spec.containerId, "io.stat") !== undefined) begin(spec);
    },
    usage: ({ containerId }) => {
      const transfers = transfersOf(containerId);
      return transfers.length === 0 ? {} : { transfers };
    },
  };
}

/** The kernel's maximum for each file. The default weight is 100 in both. */
const maxWeight: Readonly<Record<string, number>> = { "io.weight": 10_000, "io.bfq.weight": 1000 };
