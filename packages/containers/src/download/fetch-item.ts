/** Fetches one URI into the working directory, with the permissions of the current process. */
import { constants, createReadStream, type Stats } from "node:fs";
import { chmod, copyFile, mkdir, rm, stat } from "node:fs/promises";
import { dirname } from "node:path";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { pipeline } from "node:stream/promises";
import { download, type DownloadOptions } from "./download.ts";
import type { FetchItem } from "./fetch-protocol.ts";
import { guardDisk } from "./guard-disk.ts";
import { openTarget } from "./open-target.ts";
import { requireInside, type VolumeLinks } from "./sandbox-bounds.ts";
import { callTool } from "./call-tool.ts";
import { gunzip, unpack } from "./unpack.ts";

export interface FetchItemOptions extends Omit<DownloadOptions, "signal"> {
  readonly hadoop: string;
  readonly volumes?: VolumeLinks | undefined;
  /** The file descriptor of a cached source, which was opened before the process dropped its privileges. */
  readonly cachedFd?: number | undefined;
  /** Receives the output of tools, and one line per file. */
  readonly log: (text: string) => void;
}

/**
 * @returns the file's size in bytes
 * @throws an error with a user-facing message
 */
export function fetchItem(item: FetchItem, options: FetchItemOptions): Promise<number> {
  return guardDisk(async (signal) => {
    const { destination, next } = item;
    await requireInside(destination, options.volumes);
    if (next.kind === "gunzip") await requireInside(next.into, options.volumes);
    const existing = await stat(destination).catch(() => undefined);
    if (existing?.isDirectory())
      throw new Error(`"${destination}" in the sandbox is a directory; set destPath (output_file) to a file name`);
    await mkdir(dirname(destination), { recursive: true });
    const bytes = await transfer(item, { ...options, signal });
    if (next.kind === "chmod") await chmod(destination, 0o755);
    if (next.kind === "unpack") await unpack(destination, { log: options.log, signal }, options.volumes);
    if (next.kind === "gunzip") await gunzip(destination, next.into, signal);
    return bytes;
  });
}

async function transfer(
  { source, destination }: FetchItem,
  options: FetchItemOptions & { signal: AbortSignal },
): Promise<number> {
  switch (source.kind) {
    case "http":
      return download(source.url, destination, options);
    case "artifact":
      throw new Error("this agent does not know the artifact store; start it with --marathon");
    case "cached": {
      const target = (await openTarget(destination)).createWriteStream();
      await pipeline(createReadStream(source.path, { fd: options.cachedFd, highWaterMark: 2 ** 20 }), target, {
        signal: options.signal,
      });
      await chmod(destination, 0o644);
      return target.bytesWritten;
    }
    case "local": {
      const { size, mode } = await copy(source.path, destination);
      await chmod(destination, mode & 0o755);
      return size;
    }
    case "notCached":
      throw new Error(source.error);
    case "hadoop": {
      const install = "this URI needs Hadoop, because it is not a path or an HTTP URL. Install Hadoop and set --hadoop_home";
      await callTool(options.hadoop, ["fs", "-copyToLocal", source.url, destination], { ...options, install });
      return (await stat(destination)).size;
    }
  }
}

async function copy(from: string, to: string): Promise<Stats> {
  const found = await stat(from);
  if (!found.isFile()) throw new Error(`${from} is ${kindOf(found)}, not a file`);
  try {
    await copyFile(from, to, constants.COPYFILE_FICLONE);
  } catch (error) {
    // Replace a file that is read-only or is being executed.
    if (!["EACCES", "EPERM", "ETXTBSY"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    await rm(to, { force: true });
    await copyFile(from, to, constants.COPYFILE_FICLONE);
  }
  return found;
}

function kindOf(found: Stats): string {
  if (found.isDirectory()) return "a directory";
  if (found.isFIFO()) return "a pipe";
  return found.isSocket() ? "a socket" : "a device";
}
