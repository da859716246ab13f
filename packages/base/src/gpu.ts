/** A GPU that an agent offers. */
export interface Gpu {
  /**
   * Identifies the GPU across agent restarts: its UUID if that is known, and otherwise the path of its device node. A GPU without
   * a device is identified by its index.
   */
  readonly id: string;
  /** The number that `nvidia-smi` shows and `--nvidia_gpu_devices` takes. It can change when the machine reboots. */
  readonly index: number;
  /** The product name, if it is known. */
  readonly name?: string | undefined;
}
