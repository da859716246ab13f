import { deviceNumberOf } from "../../process/device-access.ts";
import type { GpuDevice } from "./gpu-device.ts";

/**
 * Returns the paths of the device nodes that only this GPU uses. Denying any other node would break the tasks that share it.
 * That includes /dev/null, which a spec for testing may name.
 */
export function ownNodes(gpu: GpuDevice, all: readonly GpuDevice[]): readonly string[] {
  const foreign = all.flatMap((other) => [...other.shared.nodes, ...(other === gpu ? [] : other.own.nodes)]);
  const shared = new Set(["/dev/null", ...foreign.map(({ hostPath }) => hostPath)].map(deviceNumberOf));
  return gpu.own.nodes
    .map(({ hostPath }) => hostPath)
    .filter((path) => {
      const number = deviceNumberOf(path);
      return number !== undefined && !shared.has(number);
    });
}
