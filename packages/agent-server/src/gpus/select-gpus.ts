import { numberedGpus } from "@mesolite/agent";
import { err, ok, type Result } from "@mesolite/base";
import type { GpuDevice } from "@mesolite/containers";
import { noEdits } from "./discover-gpus.ts";

export interface GpuFlags {
  /** Whether --isolation names gpu/nvidia. */
  readonly hasIsolator: boolean;
  /** `gpus` in --resources, if it is set. */
  readonly count: number | undefined;
  /** `--nvidia_gpu_devices` */
  readonly listed: readonly string[];
}

/** Each GPU is an entry in memory and in /state, so a mistyped count must not be taken literally. */
const maxGpus = 1024;

/** Returns the GPUs to offer, or an error message if the flags and the machine disagree. */
export function selectGpus({ hasIsolator, count, listed }: GpuFlags, found: readonly GpuDevice[]): Result<readonly GpuDevice[]> {
  if (listed.length > 0) {
    if (count !== undefined && count !== listed.length)
      return err(`--resources has gpus:${count}, but --nvidia_gpu_devices lists ${listed.length}. Make the counts equal`);
    return listedGpus(listed, found);
  }
  if (count === undefined || count === found.length) return ok(found);
  if (count > maxGpus) return err(`--resources has gpus:${count}, but an agent can offer at most ${maxGpus}`);
  // Without the isolator, earlier releases accepted any count. Such agents must still start, with the same total.
  if (!hasIsolator && found.length === 0)
    return ok(numberedGpus(count).map((gpu) => ({ ...gpu, own: noEdits, shared: noEdits })));
  if (!hasIsolator && count < found.length) return ok(found.slice(0, count));
  const remedy =
    count < found.length
      ? "Choose the GPUs to offer with --nvidia_gpu_devices, or remove gpus from --resources to offer all"
      : "Correct the count, or check the driver with nvidia-smi and the specs in --cdi_spec_dirs";
  return err(`--resources has gpus:${count}, but the machine has ${describeGpus(found)}. ${remedy}`);
}

function listedGpus(listed: readonly string[], found: readonly GpuDevice[]): Result<readonly GpuDevice[]> {
  const chosen = new Set<GpuDevice>();
  for (const name of listed) {
    const gpu = found.find(({ index, uuid }) => name === String(index) || name === uuid);
    if (!gpu) return err(`--nvidia_gpu_devices: there is no GPU ${name}. The machine has ${describeGpus(found)}`);
    if (chosen.has(gpu)) return err(`--nvidia_gpu_devices: GPU ${gpu.index} is listed twice`);
    chosen.add(gpu);
  }
  return ok(found.filter((gpu) => chosen.has(gpu)));
}

/** Returns a text such as `2 GPUs: 0 (GPU-5c1e…), 1 (GPU-77aa…)`. */
export function describeGpus(gpus: readonly GpuDevice[]): string {
  if (gpus.length === 0) return "no GPUs";
  return `${gpus.length} ${gpus.length === 1 ? "GPU" : "GPUs"}: ${gpus.map(({ index, id }) => `${index} (${id})`).join(", ")}`;
}
