import { statfsSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import type { DetectedMachine } from "@mesolite/resources";
import { VolumeDisk } from "@mesolite/service/volume-disk";

const mib = 2 ** 20;

/** Detects the host's CPUs, memory and, if possible, disk size. */
export function detectMachine(workDir: string): DetectedMachine {
  return { cpus: availableParallelism(), memMiB: Math.floor(totalmem() / mib), diskMiB: diskMiB(workDir) };
}

function diskMiB(path: string): number | undefined {
  try {
    // Volumes reserve most of the `disk` resource, so their disk counts, even while it is not mounted.
    const record = new VolumeDisk(path).read();
    if (record && record.step !== "copying") return Math.floor(record.sizeBytes / mib);
    const { bsize, blocks } = statfsSync(path);
    return Math.floor((bsize * blocks) / mib);
  } catch {
    return undefined;
  }
}
