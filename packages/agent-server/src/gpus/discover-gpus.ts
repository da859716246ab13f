/** Finds the machine's NVIDIA GPUs: in CDI specs, otherwise with nvidia-smi, otherwise by their device nodes. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { oneLine } from "@mesolite/base";
import type { ContainerEdits, GpuDevice } from "@mesolite/containers";
import { readCdiGpus } from "./cdi-specs.ts";

export interface GpuSources {
  readonly cdiDirectories: readonly string[];
  /** The path of nvidia-smi, if it is installed. */
  readonly nvidiaSmi: string | undefined;
  /** The directory of the device nodes, normally /dev. */
  readonly deviceDirectory: string;
  /** Keeps the output of nvidia-smi until the next reboot. After a driver update the program fails, but running tasks still work. */
  readonly lastReport: { readonly path: string; readonly bootId: string };
}

export const noEdits: ContainerEdits = { nodes: [], mounts: [], env: {}, hasHooks: false };

const controlNodes = ["nvidiactl", "nvidia-uvm", "nvidia-uvm-tools"];

/** nvidia-smi initializes each GPU, which takes a few seconds per GPU without persistence mode. */
const smiTimeoutMs = 60_000;

/** @throws an error with a message for the operator */
export async function discoverGpus(sources: GpuSources, warn: (message: string) => void): Promise<readonly GpuDevice[]> {
  const described = await readCdiGpus(sources.cdiDirectories, warn);
  if (described.length === 0) return (await queryNvidiaSmi(sources, warn)) ?? listDeviceNodes(sources);
  // nvidia-smi supplies the UUIDs that older specs lack. It also creates the device nodes if they are missing after a reboot.
  const isComplete = described.every((gpu) => gpu.uuid !== undefined && missingNode(gpu) === undefined);
  const reported = isComplete ? undefined : await queryNvidiaSmi(sources, warn);
  return described.flatMap((gpu) => {
    const missing = missingNode(gpu);
    if (missing !== undefined) {
      warn(`Skipping GPU ${gpu.index} of the CDI spec in ${gpu.cdi?.directory}, because ${missing} does not exist`);
      return [];
    }
    const same = reported?.find(({ own }) => gpu.own.nodes.some(({ hostPath }) => hostPath === own.nodes[0]?.hostPath));
    return [same && gpu.uuid === undefined ? { ...gpu, id: same.id, uuid: same.uuid, name: same.name } : gpu];
  });
}

function missingNode({ own }: GpuDevice): string | undefined {
  return own.nodes.find(({ hostPath }) => !existsSync(hostPath))?.hostPath;
}

/** Returns undefined if nvidia-smi is not installed, or if it fails on a machine without GPUs. */
async function queryNvidiaSmi(sources: GpuSources, warn: (message: string) => void): Promise<readonly GpuDevice[] | undefined> {
  if (sources.nvidiaSmi === undefined) return undefined;
  const { path, bootId } = sources.lastReport;
  let report: string;
  try {
    // Only the full report has the minor number of the device node, which can differ from the index.
    // Unlike `timeout`, a signal does not wait for the exit, which a process that hangs in the driver never reaches.
    const options = { signal: AbortSignal.timeout(smiTimeoutMs), killSignal: "SIGKILL", maxBuffer: 16 * 1024 * 1024 } as const;
    report = (await promisify(execFile)(sources.nvidiaSmi, ["--query"], options)).stdout;
    await mkdir(dirname(path), { recursive: true })
      .then(() => writeFile(path, `${bootId}\n${report}`))
      .catch((error: Error) => warn(`Cannot save the list of GPUs: ${error.message}`));
  } catch (error) {
    if ((await listDeviceNodes(sources)).length === 0) return undefined;
    // Falling back to the device nodes would change the IDs of the GPUs, and the tasks that hold them would be killed.
    const { stdout, stderr, message, name } = error as Error & { readonly stdout?: string; readonly stderr?: string };
    const failure = `${sources.nvidiaSmi} failed: ${name === "AbortError" ? "it timed out" : oneLine(stderr || stdout || message, 300)}`;
    report = await readFile(path, "utf8").catch(() => "");
    if (!report.startsWith(`${bootId}\n`)) throw new Error(failure, { cause: error });
    warn(`${failure}. The agent keeps the GPUs that it found earlier, but new tasks may fail until the machine reboots`);
  }
  const sections = report.split(/^GPU \S+\s*$/m).slice(1);
  return sections.flatMap((section, index) => {
    const field = (name: string): string | undefined => new RegExp(`^ +${name} +: (.+?)\\s*$`, "m").exec(section)?.[1];
    const [uuid = "", minor = ""] = [field("GPU UUID"), field("Minor Number")];
    if (!uuid.startsWith("GPU-") || !/^\d+$/.test(minor)) return []; // The GPU has failed.
    return [{ ...nodesOf(sources, Number(minor)), id: uuid, uuid, index, name: field("Product Name") }];
  });
}

export async function listDeviceNodes(sources: GpuSources): Promise<readonly GpuDevice[]> {
  const names = await readdir(sources.deviceDirectory);
  const minors = names.flatMap((name) => /^nvidia(\d+)$/.exec(name)?.slice(1).map(Number) ?? []).sort((a, b) => a - b);
  return minors.map((minor, index) => ({ ...nodesOf(sources, minor), id: `/dev/nvidia${minor}`, index }));
}

function nodesOf({ deviceDirectory }: GpuSources, minor: number): Pick<GpuDevice, "own" | "shared"> {
  const edits = (names: readonly string[]): ContainerEdits => ({
    ...noEdits,
    nodes: names.map((name) => ({ hostPath: `${deviceDirectory}/${name}`, containerPath: `/dev/${name}` })),
  });
  return {
    own: edits([`nvidia${minor}`]),
    shared: edits(controlNodes.filter((name) => existsSync(`${deviceDirectory}/${name}`))),
  };
}
