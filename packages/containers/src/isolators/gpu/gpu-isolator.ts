/** Restricts a process container to its GPUs. The container uses the host's driver libraries, so it needs no mounts. */
import { ok } from "@mesolite/base";
import type { DeviceAccess } from "../../launch-plan.ts";
import type { Isolator } from "../isolator.ts";
import { AssignedGpus, gpuVariables } from "./assigned-gpus.ts";
import type { GpuIsolatorOptions } from "./gpu-device.ts";
import { ownNodes } from "./own-nodes.ts";

export function gpuIsolator({ devices, canDeny }: Pick<GpuIsolatorOptions, "devices" | "canDeny">): Isolator {
  const assigned = new AssignedGpus(devices);
  const nodes = devices.flatMap((gpu) => ownNodes(gpu, devices).map((path) => ({ id: gpu.id, path })));
  const isEnforced = canDeny && nodes.length > 0;
  const accessOf = (ids: readonly string[]): DeviceAccess =>
    Object.fromEntries(nodes.map(({ id, path }) => [path, ids.includes(id)]));

  return {
    prepare({ spec }) {
      const gpus = assigned.add(spec);
      if (!gpus.ok) return gpus;
      // The environment of a process cannot change, so it would hide the GPUs of tasks that an executor receives later.
      const env = spec.gpusMayChange && isEnforced ? {} : gpuVariables(gpus.value, isEnforced);
      return ok({ env, ...(isEnforced && { deviceAccess: accessOf(gpus.value.map(({ id }) => id)) }) });
    },
    setGpus(containerId, ids) {
      assigned.set(containerId, ids);
      return accessOf(ids);
    },
    recover: (spec) => void assigned.add(spec),
    release: (containerId) => assigned.set(containerId, []),
  };
}
