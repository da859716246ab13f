/** Copies an image from the local engine to the cluster. The first step changes nothing there, and already gives the image's ID. */
import { createHash } from "node:crypto";
import { tmpdir } from "node:os";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { PassThrough, pipeline, Transform } from "node:stream";
import { artifactRoute } from "@mesolite/api";
import { bytesText, type ImageTarget, layerPath, storedImageId, storedImageText } from "@mesolite/base";
import { uploadStream } from "../cluster/upload.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { type LocalEngine, type LocalImage, runProgram } from "./local-engine.ts";
import { readSavedImage, type SavedImage } from "./read-saved-image.ts";
import { imageRequest, imagesAt } from "./stored-images.ts";

const concurrentLayers = 3;
/** A log has no progress line, so it gets a notice before a long upload. */
const announcedBytes = 32 * 2 ** 20;

export interface ImageUpload extends ImageTarget {
  /** The name in messages. */
  readonly title: string;
  /** One for each platform. */
  readonly saved: readonly SavedImage[];
  readonly source: string | undefined;
  readonly temporary: boolean;
}

export function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

/** The engine's ID is hashed, because it is enough to run the image on an agent that has it. */
export function sourceOfLocal({ id }: LocalImage): string {
  return `image:${sha256(id)}`;
}

export function referenceOf({ name, tag, saved }: ImageUpload): string {
  const hashes = saved.map(({ config }) => sha256(config));
  return storedImageText({ name, tag, id: storedImageId(hashes, sha256) });
}

async function missingLayers(marathon: string, name: string, diffIds: readonly string[]): Promise<ReadonlySet<string>> {
  const pathOf = (diffId: string): string => layerPath(`/${name}`, diffId);
  const missing = new Set(await imageRequest(name, imagesAt(marathon).missingBlobs([...new Set(diffIds)].map(pathOf))));
  return new Set(diffIds.filter((diffId) => missing.has(pathOf(diffId))));
}

/** @throws CommandError */
export async function saveImage(
  engine: LocalEngine,
  image: LocalImage,
  { name }: ImageTarget,
  marathon: string,
): Promise<SavedImage> {
  const [archive, stop] = [new PassThrough(), new AbortController()];
  const exit = runProgram(engine.program, ["save", image.id], {
    signal: stop.signal,
    read: (stdout) => pipeline(stdout, archive, () => {}),
  });
  const missing = await missingLayers(marathon, name, image.diffIds).catch((error: unknown) => {
    archive.destroy();
    stop.abort();
    throw error;
  });
  try {
    return await readSavedImage(archive, new Set(image.diffIds.filter((diffId) => !missing.has(diffId))));
  } catch (error) {
    const { message, syscall } = error as NodeJS.ErrnoException;
    if (syscall) throw new CommandError(`Cannot copy the image to ${tmpdir()}: ${message}. Set TMPDIR to another directory`);
    const output = archive.writableEnded ? (await exit).output.trim() : "";
    throw new CommandError(`"${engine.program} save" failed for ${name}: ${output || message}`);
  } finally {
    archive.destroy();
    stop.abort();
  }
}

/**
 * @param sentLayers the layers that the same command has sent for other images
 * @returns a line that reports the result @throws CommandError
 */
export async function uploadImage(upload: ImageUpload, marathon: string, sentLayers: Set<string> = new Set()): Promise<string> {
  const { name, tag, title, saved, source, temporary } = upload;
  const all = new Map(saved.flatMap((image) => image.layers).map((layer) => [layer.diffId, layer]));
  const layers = [...all.values()].filter(({ diffId }) => !sentLayers.has(diffId));
  for (const { diffId } of layers) sentLayers.add(diffId);
  const totalBytes = layers.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const total = bytesText(totalBytes);
  if (totalBytes > announcedBytes && !process.stderr.isTTY) writeErr(`Pushing ${title}: ${total} before compression\n`);
  const [queue, read] = [layers.values(), new Map<string, number>()];
  let sentBytes = 0;
  const counter = (): Transform =>
    new Transform({
      transform(chunk: Buffer, _, done) {
        sentBytes += chunk.length;
        done(null, chunk);
      },
    });
  const work = async (show: (text: string) => void): Promise<void> => {
    for (const { diffId, open } of queue) {
      const onRead = (bytes: number): void =>
        show(`Pushing ${title}: ${bytesText([...read.set(diffId, bytes).values()].reduce((a, b) => a + b))} of ${total}`);
      const route = artifactRoute(layerPath(`/${name}`, diffId));
      const request = { headers: { "Content-Type": "application/octet-stream" }, isReadOnly: true };
      await imageRequest(
        title,
        uploadStream(marathon, route, () => pipeline(open(onRead), counter(), () => {}), request),
      );
    }
  };
  await withProgress(`Pushing ${title}`, (show) => Promise.all(Array.from({ length: concurrentLayers }, () => work(show))));
  for (const image of saved) image.close();
  const configs = saved.map(({ config }) => config);
  await imageRequest(title, imagesAt(marathon).put(`${name}:${tag}`, { configs, source, temporary }));
  const sent = `sent ${layers.length} ${layers.length === 1 ? "layer" : "layers"} (${bytesText(sentBytes)})`;
  return `Pushed ${title}: ${layers.length === 0 ? "the cluster had all its layers" : sent}\n`;
}
