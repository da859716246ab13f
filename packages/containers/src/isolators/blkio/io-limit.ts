import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { err, ok, parseBytes, type Result } from "@mesolite/base";

const names = new Set(["rbps", "wbps", "riops", "wiops"]);

/**
 * Returns a line for a container's `io.max`.
 * @param text such as `wbps=50MB,riops=1000`: bytes or requests per second, for reads or writes
 * @param directory any directory on the disk to limit
 */
export function ioLimit(text: string, directory: string): Result<string> {
  const limits: string[] = [];
  for (const part of text.split(",")) {
    const [name = "", value = "", ...rest] = part.trim().split("=");
    const number = /^\d+$/.test(value) ? Number(value) : bytesOf(name, value);
    if (!names.has(name) || !(number >= 1) || rest.length > 0)
      return err("expected limits such as wbps=50MB,riops=1000; the valid names are rbps, wbps, riops and wiops");
    limits.push(`${name}=${number}`);
  }
  const disk = diskOf(directory);
  if (disk === undefined) return err(`${directory} is not on a single local block device, so its I/O cannot be limited`);
  return ok(`${disk} ${limits.join(" ")}`);
}

function bytesOf(name: string, value: string): number {
  const bytes = parseBytes(value);
  return name.endsWith("bps") && bytes.ok ? bytes.value : Number.NaN;
}

/** Returns the disk's `MAJOR:MINOR`. Limits apply to whole disks, not to partitions. */
function diskOf(directory: string): string | undefined {
  const { dev } = statSync(directory);
  // Splits the device number as glibc does.
  const [major, minor] = [Math.floor(dev / 256) % 4096, (dev % 256) + Math.floor(dev / 2 ** 20) * 256];
  const device = `/sys/dev/block/${major}:${minor}`;
  if (!existsSync(device)) return undefined;
  const real = realpathSync(device);
  return readFileSync(`${existsSync(`${real}/partition`) ? dirname(real) : real}/dev`, "latin1").trim();
}
