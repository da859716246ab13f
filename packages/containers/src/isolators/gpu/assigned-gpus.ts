import { existsSync } from "node:fs";
import { type ContainerSpec, type Environment, err, ok, type Result } from "@mesolite/base";
import type { GpuDevice } from "./gpu-device.ts";

/** Remembers the GPUs of each container, because a nested container can also use those of its parent. */
export class AssignedGpus {
  readonly #devices: readonly GpuDevice[];
  readonly #ids = new Map<string, readonly string[]>();

  constructor(devices: readonly GpuDevice[]) {
    this.#devices = devices;
  }

  /** Returns the container's GPUs, or an error if one of them has disappeared. */
  add({ containerId, parent, gpus = [] }: ContainerSpec): Result<readonly GpuDevice[]> {
    const ids = [...gpus, ...(this.#ids.get(parent ?? "") ?? [])];
    this.set(containerId, ids);
    const found: GpuDevice[] = [];
    for (const id of ids) {
      const gpu = this.#devices.find((device) => device.id === id);
      if (!gpu) return err(`GPU ${id} is assigned to the container, but the agent no longer has that GPU`);
      const missing = gpu.own.nodes.find(({ hostPath }) => !existsSync(hostPath));
      if (missing)
        return err(
          `GPU ${gpu.index} is not available, because ${missing.hostPath} no longer exists. Check the driver with nvidia-smi, and restart the agent`,
        );
      found.push(gpu);
    }
    return ok(found.sort((a, b) => a.index - b.index));
  }

  set(containerId: string, ids: readonly string[]): void {
    if (ids.length === 0) this.#ids.delete(containerId);
    else this.#ids.set(containerId, ids);
  }
}

/**
 * Returns the variables that select GPUs for CUDA and for the NVIDIA container runtime.
 * @param seesOnlyThese whether the container cannot open other GPUs. CUDA then numbers these GPUs from 0, so their indexes on
 * the host would be wrong. UUIDs are correct in either case.
 */
export function gpuVariables(gpus: readonly GpuDevice[], seesOnlyThese: boolean): Environment {
  const hasUuids = gpus.every(({ uuid }) => uuid !== undefined);
  const onHost = gpus.map(({ uuid, index }) => (hasUuids ? uuid : index)).join(",");
  return {
    CUDA_VISIBLE_DEVICES: seesOnlyThese && !hasUuids ? [...gpus.keys()].join(",") : onHost,
    NVIDIA_VISIBLE_DEVICES: onHost || "void",
    // By default, CUDA numbers the fastest GPU first, unlike nvidia-smi.
    ...(!hasUuids && { CUDA_DEVICE_ORDER: "PCI_BUS_ID" }),
  };
}
