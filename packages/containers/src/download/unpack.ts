/** Unpacks an archive into the working directory. The format is detected from the content, not the file name. */
import { createReadStream, createWriteStream } from "node:fs";
import { mkdtemp, open, readdir, rm } from "node:fs/promises";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { archiveKind, headLength } from "./archive-kind.ts";
import { type ToolOptions, callTool } from "./call-tool.ts";
import { mergeInto, type VolumeLinks } from "./sandbox-bounds.ts";
import { UnknownCompression, unzip, zipSpan } from "./unzip.ts";

/** Maps each decompressor that tar runs to the package that provides it. */
const decompressors = { gzip: "gzip", bzip2: "bzip2", xz: "xz-utils", zstd: "zstd" };

/**
 * @param name relative to the working directory
 * @throws an error with a user-facing message
 */
export async function unpack(name: string, options: Pick<ToolOptions, "log" | "signal">, volumes?: VolumeLinks): Promise<void> {
  // The tools are safe against the links in their own archive, but they follow links that already exist.
  if ((await readdir(".", { withFileTypes: true })).every((entry) => entry.isFile())) return unpackInto(".", name, options);
  const staging = await mkdtemp("./.unpack-");
  await unpackInto(staging, name, options);
  await mergeInto(staging, ".", volumes);
  await rm(staging, { recursive: true });
}

async function unpackInto(into: string, name: string, options: Pick<ToolOptions, "log" | "signal">): Promise<void> {
  const unzipOtherwise = (error: unknown): Promise<void> => {
    if (!(error instanceof UnknownCompression)) throw error;
    return callTool("unzip", ["-o", "-q", `./${name}`, "-d", into], {
      ...options,
      install: "install unzip, which supports more compression methods",
      silence: `${name} uses a compression method that unzip does not support`,
    });
  };
  const file = await open(name);
  try {
    const head = Buffer.alloc(headLength);
    const { bytesRead } = await file.read(head, 0, headLength, 0);
    const kind = archiveKind(head.subarray(0, bytesRead));
    if (kind === "empty") return;
    if (kind === "tar") return await untar(name, into, options);
    if (kind === "zip" || kind === "unknown") {
      const span = await zipSpan(file);
      if (span !== undefined) return await unzip(name, span, into, options.signal).catch(unzipOtherwise);
      if (kind === "zip") throw new Error(`${name} is a truncated zip archive`);
      throw new Error(`${name} is neither a tar nor a zip archive; to keep it as it is, set "extract" to false`);
    }
    // Check for the decompressor first, because tar's error for a missing one is unclear.
    await callTool(kind, ["--version"], { ...options, log: () => undefined, install: `install ${decompressors[kind]}` });
    await untar(name, into, options);
  } finally {
    await file.close();
  }
}

/** Never restores the archive's owners or setuid bits, even when running as root. */
function untar(name: string, into: string, options: Pick<ToolOptions, "log" | "signal">): Promise<void> {
  // The "./" prefix keeps tar from reading the name as an option or a remote host.
  const args = ["--no-same-owner", "--no-same-permissions", "-xf", `./${name}`, "-C", into];
  return callTool("tar", args, { ...options, install: "install tar" });
}

/** @throws an error with a user-facing message */
export async function gunzip(name: string, into: string, signal: AbortSignal): Promise<void> {
  try {
    await pipeline(createReadStream(name), createGunzip(), createWriteStream(into, { mode: 0o644 }), { signal });
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    throw code.startsWith("Z_") ? new Error(`${name} is not a complete gzip file: ${message}`, { cause: error }) : error;
  }
}
