/** Reads the output of `docker save`. The classic and the OCI format both have a `manifest.json`, usually as the last file. */
import { createHash } from "node:crypto";
import { closeSync, read, write } from "node:fs";
import { posix } from "node:path";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { pipeline, Readable, type Transform } from "node:stream";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import zlib from "node:zlib";
import { type Chunks, readTar } from "@mesolite/net/archive";
import { bareHash } from "./local-engine.ts";
import { openUnnamedFile } from "./open-unnamed-file.ts";

export interface SavedLayer {
  readonly diffId: string;
  /** The size in the archive. */
  readonly sizeBytes: number;
  /** Returns the layer with gzip. @param onRead receives the number of the archive's bytes that have been read */
  readonly open: (onRead: (bytes: number) => void) => Readable;
}

export interface SavedImage {
  /** The exact text, because its hash identifies the image. */
  readonly config: string;
  /** Only those that the cluster lacks. */
  readonly layers: readonly SavedLayer[];
  /** Frees the disk space before the process exits. */
  readonly close: () => void;
}

interface Extent {
  readonly start: number;
  readonly size: number;
}

/** A manifest and a configuration are held in memory. */
const maxJsonBytes = 4 * 2 ** 20;
const [readAt, writeAt] = [promisify(read), promisify(write)];

/**
 * Keeps the layers in a temporary file.
 * @param present the diff IDs of the layers that are not needed
 * @throws if the archive is invalid, or the disk is full
 */
export async function readSavedImage(archive: Chunks, present: ReadonlySet<string>): Promise<SavedImage> {
  const fd = openUnnamedFile();
  try {
    const extentOf = await spool(archive, fd, present);
    const readJson = (name: string): Promise<string> => {
      if (extentOf(name).size > maxJsonBytes) throw new Error(`${name} is larger than ${maxJsonBytes / 2 ** 20} MiB`);
      return text(chunksOf(fd, extentOf(name)));
    };
    const [manifest] = JSON.parse(await readJson("manifest.json")) as { Config: string; Layers?: string[] }[];
    const config = await readJson(manifest?.Config ?? "configuration");
    const diffIds = (JSON.parse(config) as { rootfs?: { diff_ids?: string[] } }).rootfs?.diff_ids?.map(bareHash) ?? [];
    const layers: SavedLayer[] = [];
    for (const [i, diffId] of diffIds.entries())
      if (!present.has(diffId) && diffIds.indexOf(diffId) === i)
        layers.push(await layerOf(fd, diffId, extentOf(manifest?.Layers?.[i] ?? `layer ${diffId}`)));
    return { config, layers, close: () => closeSync(fd) };
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

async function spool(archive: Chunks, fd: number, present: ReadonlySet<string>): Promise<(name: string) => Extent> {
  const [files, links] = [new Map<string, Extent>(), new Map<string, string>()];
  let start = 0;
  for await (const { type, path, target, size, content } of readTar(archive)) {
    if (type === "symlink") links.set(posix.normalize(path), posix.join(path, "..", target));
    if (type !== "file" || present.has(posix.basename(path, ".tar"))) continue;
    const hash = createHash("sha256");
    let position = start;
    for await (const chunk of content) {
      hash.update(chunk);
      for (let at = 0; at < chunk.length;) at += (await writeAt(fd, chunk, at, chunk.length - at, position + at)).bytesWritten;
      position += chunk.length;
    }
    // In the classic format, the name of a layer is not its hash. The next file overwrites it.
    if (present.has(hash.digest("hex"))) continue;
    files.set(posix.normalize(path), { start, size });
    start += size;
  }
  return (name) => {
    const extent = files.get(links.get(name) ?? name);
    if (!extent) throw new Error(`the archive has no ${name}`);
    return extent;
  };
}

async function layerOf(fd: number, diffId: string, extent: Extent): Promise<SavedLayer> {
  const magic = (await readAt(fd, Buffer.alloc(4), 0, Math.min(4, extent.size), extent.start)).buffer.toString("hex");
  // A higher level is slower than most networks, and saves only a few percent.
  const steps: (() => Transform)[] = magic.startsWith("1f8b08") ? [] : [() => zlib.createGzip({ level: 3, chunkSize: 2 ** 18 })];
  if (magic === "28b52ffd") steps.unshift(zlib.createZstdDecompress);
  const open: SavedLayer["open"] = (onRead) =>
    steps.reduce<Readable>(
      (stream, step) => pipeline(stream, step(), () => {}),
      Readable.from(chunksOf(fd, extent, onRead), { objectMode: false }),
    );
  return { diffId, sizeBytes: extent.size, open };
}

async function* chunksOf(fd: number, { start, size }: Extent, onRead?: (bytes: number) => void): AsyncGenerator<Buffer> {
  for (let at = 0; at < size;) {
    const length = Math.min(2 ** 18, size - at);
    const { buffer, bytesRead } = await readAt(fd, Buffer.allocUnsafe(length), 0, length, start + at);
    if (bytesRead === 0) throw new Error("the temporary copy of the image is incomplete");
    at += bytesRead;
    onRead?.(at);
    yield buffer.subarray(0, bytesRead);
  }
}
