import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { artifactRoute } from "@mesolite/api";
import { blobPath, bytesText, uploadIndexLines } from "@mesolite/base";
import { ImageClient } from "@mesolite/client";
import type { Upload } from "@mesolite/compose";
import { artifactRequest, artifactTimeoutMs } from "../artifact/artifacts-api.ts";
import { change, marathonAt } from "../cluster/request.ts";
import { uploadStream } from "../cluster/upload.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { cleanText, print, writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { filesVolumesIn, type WithPaths } from "./defined-files.ts";
import { archiveOf } from "./disk-files.ts";

/** Configuration and source code are rarely larger, and an empty PostgreSQL database already is. */
const largeBytes = 32 * 2 ** 20;
const concurrency = 4;

interface Blob {
  readonly path: string;
  readonly source: string;
  readonly upload: Upload;
}

/** Sends the files that the cluster lacks. That includes those of unchanged definitions, which a restore may have lost. @throws CommandError */
export async function uploadFiles(
  definitions: readonly WithPaths[],
  options: ConfirmOptions & { readonly marathon: string },
): Promise<void> {
  const blobs = await missingBlobs(definitions, options.marathon);
  if (blobs.length === 0) return;
  const totalBytes = blobs.reduce((sum, { upload }) => sum + upload.sizeBytes, 0);
  const [total, sources] = [bytesText(totalBytes), cleanText(blobs.map(({ source }) => source).join(", "))];
  if (totalBytes > largeBytes && !options.yes) {
    const { source, upload } = blobs.reduce((a, b) => (b.upload.sizeBytes > a.upload.sizeBytes ? b : a));
    writeErr(
      `${source} has ${bytesText(upload.sizeBytes)}. To keep local data out of the cluster, add this to a Compose file: x-mesolite: { paths: { ${source}: data } }\n`,
    );
    await requireConfirmation(`Upload ${total}?`, `The upload of ${total} was not started, and nothing was deployed.`, options);
  }
  await withProgress(`Uploading ${sources}`, async (show) => {
    const queue = blobs.values();
    const work = async (): Promise<void> => {
      for (const blob of queue) await send(blob, options.marathon, show);
    };
    await Promise.all(Array.from({ length: concurrency }, work));
  });
  await print(`Uploaded ${blobs.length > 4 ? `${blobs.length} paths` : sources} (${total})\n`);
}

async function missingBlobs(definitions: readonly WithPaths[], marathon: string): Promise<readonly Blob[]> {
  const uploads = new Map(definitions.flatMap(({ paths = [] }) => paths.map(({ upload }) => [upload?.sha256, upload])));
  const wanted = definitions.flatMap(({ text, paths }) =>
    (paths ? filesVolumesIn(JSON.parse(text)) : []).map(({ owner, files: { sha256, source = sha256 }, isNamed }) => ({
      path: blobPath(owner, String(sha256)),
      source: String(source),
      upload: uploads.get(String(sha256)),
      isNamed,
    })),
  );
  const client = new ImageClient(marathonAt(marathon, artifactTimeoutMs).connection);
  const missing = new Set(await artifactRequest("Cannot upload files", client.missingBlobs(wanted.map(({ path }) => path))));
  return wanted.flatMap(({ path, source, upload, isNamed }) => {
    if (upload) return missing.delete(path) ? { path, source, upload } : [];
    // A volume that has its files no longer needs the upload.
    if (isNamed || !missing.has(path)) return [];
    throw new CommandError(
      `The cluster does not have the upload of ${source}. Apply the Compose file where that path exists, or remove "sha256" from the definition`,
    );
  });
}

async function send({ path, source, upload }: Blob, marathon: string, show: (text: string) => void): Promise<void> {
  const { entries, sha256, sizeBytes } = upload;
  let readError: Error | undefined;
  function* chunks(): Generator<Uint8Array> {
    let sent = 0;
    for (const chunk of archiveOf(entries)) {
      show(`Uploading ${source}: ${bytesText((sent += chunk.length))} of ${bytesText(sizeBytes)}`);
      yield chunk;
    }
  }
  const openBody = (): Readable => Readable.from(chunks(), { objectMode: false }).on("error", (error) => (readError = error));
  const headers = { "Content-Type": "application/octet-stream", "Content-Length": `${sizeBytes}` };
  const request = uploadStream(marathon, artifactRoute(path), openBody, { query: { sha256 }, headers, isReadOnly: true });
  await artifactRequest(source, request).catch((error: unknown) => {
    throw readError instanceof CommandError ? readError : error;
  });
}

/**
 * Sends the list of files of each upload for an existing volume, so that a plan can compare them without their content.
 * @returns the values of the query parameter `uploadIndex`
 */
export async function uploadIndexes(definitions: readonly WithPaths[], marathon: string): Promise<readonly string[]> {
  const pairs = new Map<string, string>();
  for (const { text, paths = [] } of definitions) {
    const merged = paths.filter(({ isMerged, upload, deployedSha256 }) => isMerged && upload?.sha256 !== deployedSha256);
    for (const { owner, files } of merged.length > 0 ? filesVolumesIn(JSON.parse(text)) : []) {
      const upload = merged.find((path) => path.upload?.sha256 === files.sha256)?.upload;
      if (!upload || pairs.has(blobPath(owner, upload.sha256))) continue;
      const index = Buffer.from([...uploadIndexLines(upload.entries)].join(""));
      const sha256 = createHash("sha256").update(index).digest("hex");
      const headers = { "Content-Type": "application/octet-stream", "Content-Length": `${index.length}` };
      const options = { query: { sha256 }, headers, isReadOnly: true };
      const request = uploadStream(marathon, artifactRoute(blobPath(owner, sha256)), () => Readable.from(index), options);
      await artifactRequest("Cannot compare the files", request);
      pairs.set(blobPath(owner, upload.sha256), `${upload.sha256}:${sha256}`);
    }
  }
  return [...pairs.values()];
}

/**
 * Call this after the deployment. An agent starts a task despite a conflict unless the change was checked for objections.
 * @throws CommandError if a service runs with the files of an earlier version
 */
export async function checkPlacedUploads(definitions: readonly WithPaths[], marathon: string): Promise<void> {
  for (const { file, paths = [] } of definitions) {
    const merged = paths.filter(({ isMerged }) => isMerged);
    const group = merged[0]?.volume?.replace(/\/[^/]*$/, "");
    const volumes =
      group === undefined ? [] : await change("Checking the uploaded files", marathonAt(marathon).volumes.list({ app: group }));
    for (const { name, files, state } of volumes) {
      const path = merged.find(({ volume }) => volume === name);
      if (!path || state !== "in-use" || files?.state !== "written") continue;
      const cause = `because a service has written ${files.path}`;
      if (files.isBehind)
        throw new CommandError(
          `${file}: ${path.source} still has the files of an earlier version, ${cause}. Change one of its files and apply again to see your options`,
        );
      if (path.upload?.sha256 !== path.deployedSha256)
        writeErr(`${file}: warning: ${path.source} may not have been updated. It is data now, ${cause}\n`);
    }
  }
}
