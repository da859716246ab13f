/** Chooses how a Docker Engine gets GPUs into a container. */
import { realpathSync } from "node:fs";
import { Engine } from "../../docker/engine.ts";
import { findProgram } from "../../process/system-program.ts";
import type { EngineGpuSupport, GpuDevice } from "./gpu-device.ts";

/** @throws EngineError */
export async function readEngineGpuSupport(socketPath: string): Promise<EngineGpuSupport> {
  type Info = { readonly CDISpecDirs?: readonly string[] | null; readonly BuildahVersion?: string };
  const info = await new Engine(socketPath).call<Info>({ method: "GET", path: "/info" });
  return {
    cdiDirectories: info.CDISpecDirs ?? [],
    // Docker enables its nvidia driver if this program is installed. Podman, which reports Buildah, has no such driver.
    hasNvidiaDriver: info.BuildahVersion === undefined && findProgram("nvidia-container-runtime-hook") !== undefined,
  };
}

/** With `edits`, the agent adds the GPU's device nodes, mounts and variables to the container itself. */
export function engineMethod(gpus: readonly GpuDevice[], engine: EngineGpuSupport): "cdi" | "nvidia" | "edits" {
  const directories = engine.cdiDirectories.map(resolved);
  if (gpus.every(({ cdi }) => cdi && directories.includes(resolved(cdi.directory)))) return "cdi";
  return engine.hasNvidiaDriver && gpus.some(needsToolkit) ? "nvidia" : "edits";
}

/** Returns a line for the agent's log, or undefined if the GPUs have no devices. */
export function describeEngineMethod(
  gpus: readonly GpuDevice[],
  engine: EngineGpuSupport,
): { readonly level: "info" | "warn"; readonly message: string } | undefined {
  if (gpus.every(({ own }) => own.nodes.length === 0)) return undefined;
  const method = engineMethod(gpus, engine);
  if (method !== "edits") return { level: "info", message: `Docker containers get their GPUs through ${method} device requests` };
  if (!gpus.some(needsToolkit))
    return { level: "info", message: "Docker containers get the device nodes, mounts and variables of the CDI spec" };
  const lack = gpus.some(({ cdi }) => cdi) ? "the hooks of the CDI spec do not run" : "the driver's libraries are not mounted";
  return {
    level: "warn",
    message: `Docker containers get the device nodes of their GPUs, but ${lack}. Install the NVIDIA Container Toolkit, or use an engine with CDI enabled (see docs/operations/gpus.md)`,
  };
}

/** Whether the agent's own edits would leave the container without a usable driver. */
function needsToolkit({ cdi, own, shared }: GpuDevice): boolean {
  return cdi ? own.hasHooks || shared.hasHooks : own.nodes.length > 0;
}

/** /var/run is usually a symlink to /run. */
function resolved(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}
