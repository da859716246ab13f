import type { Gpu } from "@mesolite/base";
import { scalarTotal } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";

export function gpuCount(resources: readonly Resource[] | undefined): number {
  return scalarTotal(resources ?? [], "gpus") ?? 0;
}

/** Returns GPUs that are known only by number, for an agent that offers `gpus` but has no devices. */
export function numberedGpus(count: number): readonly Gpu[] {
  return Array.from({ length: count }, (_, index) => ({ id: String(index), index }));
}
