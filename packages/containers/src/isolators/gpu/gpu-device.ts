import type { Environment, Gpu } from "@mesolite/base";
import type { BindMount, Device } from "../../launch-plan.ts";

/** The container edits that give access to a device, as in a spec of the Container Device Interface (CDI). */
export interface ContainerEdits {
  readonly nodes: readonly Device[];
  readonly mounts: readonly BindMount[];
  readonly env: Environment;
  /** Whether the spec also has hooks, which only a container runtime can run. */
  readonly hasHooks: boolean;
}

export interface GpuDevice extends Gpu {
  readonly uuid?: string | undefined;
  /** The GPU's own device nodes. A GPU that is only counted has none. */
  readonly own: ContainerEdits;
  /** The control devices and driver libraries, which all GPUs share. */
  readonly shared: ContainerEdits;
  /** Set if a CDI spec describes the GPU. `name` is fully qualified, such as `nvidia.com/gpu=0`. */
  readonly cdi?: { readonly name: string; readonly directory: string } | undefined;
}

export interface EngineGpuSupport {
  /** The directories in which the engine looks for CDI specs. Empty if it has no CDI support. */
  readonly cdiDirectories: readonly string[];
  /** Whether the engine can use the NVIDIA Container Toolkit, as for `docker run --gpus`. */
  readonly hasNvidiaDriver: boolean;
}

export interface GpuIsolatorOptions {
  /** All GPUs of the machine, including those that the agent does not offer. */
  readonly devices: readonly GpuDevice[];
  /** Whether the agent has the privileges to keep a process from opening a device. */
  readonly canDeny: boolean;
  /** @throws EngineError */
  readonly engineSupport: () => Promise<EngineGpuSupport>;
}
