/** Brings one URI into the working directory, with the rights that this process has. */
import { constants, type Stats } from "node:fs";
import { chmod, copyFile, mkdir, rm, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { download, type DownloadOptions } from "./download.ts";
import type { FetchItem } from "./fetch-talk.ts";
import { guardDisk } from "./guard-disk.ts";
import { callTool } from "./call-tool.ts";
import { gunzip, unpack } from "./unpack.ts";

export interface FetchItemOptions extends Omit<DownloadOptions, "signal"> {
  readonly hadoop: string;
  /** Gets what tools say, and a line for each file. */
  readonly log: (text: string) => void;
}

/** @returns bytes of the file. @throws with a sentence */
export function fetchItem(item: FetchItem, options: FetchItemOptions): Promise<number> {
  return guardDisk(async (signal) => {
    const { destination, next } = item;
    const there = await stat(destination).catch(() => undefined);
    if (there?.isDirectory())
      throw new Error(`"${destination}" in the sandbox is a directory; set destPath (output_file) to a file name`);
    await mkdir(dirname(destination), { recursive: true });
    const bytes = await bring(item, { ...options, signal });
    if (next.kind === "chmod") await chmod(destination, 0o755);
    if (next.kind === "unpack") await unpack(destination, { log: options.log, signal });
    if (next.kind === "gunzip") await gunzip(destination, next.into, signal);
    return bytes;
  });
}

async function bring({ source, destination }: FetchItem, options: FetchItemOptions & { signal: AbortSignal }): Promise<number> {
  switch (source.kind) {
    case "http":
      return download(source.url, destination, options);
    case "local":
    case "cached": {
      const { size, mode } = await copy(source.path, destination);
      await chmod(destination, source.kind === "cached" ? 0o644 : mode & 0o755);
      return size;
    }
    case "notCached":
      throw new Error(source.error);
    case "hadoop": {
      const install = "it is required for URIs other than paths and HTTP URLs; install Hadoop and set --hadoop_home";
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
    // One that its user may not write, or that runs, is replaced.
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
