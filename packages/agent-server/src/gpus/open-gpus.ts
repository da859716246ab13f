import { readFileSync } from "node:fs";
import { gpuCount } from "@mesolite/agent";
import { findProgram, type GpuDevice, namesGpuIsolator, ownNodes } from "@mesolite/containers";
import { addResources, parseResourceList, parseResources, type Resources } from "@mesolite/resources";
import type { Logger } from "@mesolite/runtime";
import { StartError, OptionalParts } from "@mesolite/service";
import type { AgentServerFlags } from "../flags.ts";
import { discoverGpus, listDeviceNodes } from "./discover-gpus.ts";
import { describeGpus, selectGpus } from "./select-gpus.ts";

export interface OpenedGpus {
  /** The agent's resources, including `gpus`. */
  readonly resources: Resources;
  readonly offered: readonly GpuDevice[];
  /** Also includes the GPUs that are not offered, because tasks must not open those either. */
  readonly all: readonly GpuDevice[];
  readonly hasFailed?: true;
}

/**
 * Discovers GPUs if a flag asks for them. Without such a flag, the agent's resources must not change, because the agent would
 * then refuse to recover its tasks after an upgrade.
 * @throws StartError if the flags and the machine disagree, and have not agreed before
 */
export async function openGpus(flags: AgentServerFlags, resources: Resources, workDir: string, log: Logger): Promise<OpenedGpus> {
  const given = parseResourceList(flags.resources ?? "", flags.default_role);
  const count = given.ok && given.value.some(({ name }) => name === "gpus") ? gpuCount(resources) : undefined;
  const hasIsolator = namesGpuIsolator(flags.isolation);
  const listed = flags.nvidia_gpu_devices;
  const isWanted = listed.length > 0 || (count === undefined ? hasIsolator : count > 0);
  const parts = new OptionalParts(workDir, log);
  const setting = JSON.stringify({ hasIsolator, count, listed });
  if (!isWanted) {
    parts.worked("gpus", undefined);
    return { resources, offered: [], all: [] };
  }
  const lastReport = { path: `${workDir}/gpu-report`, bootId: readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim() };
  const sources = {
    lastReport,
    cdiDirectories: flags.cdi_spec_dirs,
    nvidiaSmi: findProgram("nvidia-smi"),
    deviceDirectory: "/dev",
  };
  const withoutGpus = async (reason: string): Promise<OpenedGpus> => {
    parts.failed("gpus", `${reason}. The agent offers no GPUs until its next start`);
    return {
      resources: resources.filter(({ name }) => name !== "gpus"),
      offered: [],
      all: await listDeviceNodes(sources),
      hasFailed: true,
    };
  };
  const found = await discoverGpus(sources, (message) => log.warn(message)).catch((error: Error) => error);
  if (found instanceof Error) return withoutGpus(found.message);
  const selected = selectGpus({ hasIsolator, count, listed }, found);
  // A driver that does not load creates no device nodes.
  if (!selected.ok && found.length === 0 && sources.nvidiaSmi !== undefined) return withoutGpus(selected.error);
  if ((!selected.ok || found.length === 0) && parts.hasWorked("gpus", setting))
    return withoutGpus(selected.ok ? "The machine's GPUs have disappeared. Check the driver with nvidia-smi" : selected.error);
  if (!selected.ok) throw new StartError(`agent: ${selected.error}`);
  const offered = selected.value;
  parts.worked("gpus", found.length > 0 ? setting : undefined);
  logGpus(found, offered, log);
  const added = parseResources(count === undefined ? `gpus:${offered.length}` : "", flags.default_role);
  if (!added.ok) throw new StartError(`agent: --default_role: ${added.error}`);
  return { resources: addResources(resources, added.value), offered, all: found.length > 0 ? found : offered };
}

function logGpus(found: readonly GpuDevice[], offered: readonly GpuDevice[], log: Logger): void {
  if (offered.length === 0) return log.warn("--isolation: gpu/nvidia found no GPUs, so the agent offers none");
  if (found.length === 0)
    return log.warn(
      `--resources has gpus:${offered.length}, but no GPUs were found. Tasks get GPU numbers in CUDA_VISIBLE_DEVICES, but no devices (see docs/operations/gpus.md)`,
    );
  log.info(`Offering ${describeGpus(offered)}`);
  for (const gpu of found)
    if (ownNodes(gpu, found).length === 0)
      log.warn(`GPU ${gpu.index} has no character device of its own, so every command can open it`);
}
