import { arrayParts, chunked, type ContentFormat, mediaTypes } from "@mesolite/http-api";
import { type HttpResponse, type AttachedFiles, entryPath, type DirectoryEntry, HttpError, maxReadBytes } from "@mesolite/net";
import { agent, FileInfo, type master } from "@mesolite/wire";

/** The number of entries to encode before yielding, which takes about a millisecond. */
const entriesPerPause = 500;

/**
 * Returns the response to LIST_FILES, which is encoded while it is sent, or 404 if the directory does not exist.
 * @param response the codec of the daemon's v1 responses
 * @param signal aborted once the response is sent or the client has disconnected
 */
export async function listFilesResponse(
  files: AttachedFiles,
  { path, format }: { readonly path: string; readonly format: ContentFormat },
  response: typeof agent.Response | typeof master.Response,
  signal: AbortSignal,
): Promise<HttpResponse> {
  const listing = await files.list(path, undefined, signal);
  if (!listing) return { status: 404 };
  const { entries, total } = listing;
  const toInfo = (entry: DirectoryEntry): FileInfo => toFileInfo(path, entry);
  const body =
    format === "json"
      ? chunked(listText(entries, toInfo))
      : listBytes(response.encode({ type: "LIST_FILES", list_files: {} }), entries, toInfo);
  return { status: 200, contentType: mediaTypes[format], headers: { "X-Total-Count": String(total) }, body };
}

function toFileInfo(directory: string, { name, mtime, ...entry }: DirectoryEntry): FileInfo {
  return { path: entryPath(directory, name), ...entry, mtime: { nanoseconds: Math.round(mtime * 1e3) * 1e6 } };
}

type ToInfo = (entry: DirectoryEntry) => FileInfo;

function* listText(entries: readonly DirectoryEntry[], toInfo: ToInfo): Generator<string, void, undefined> {
  yield '{"type":"LIST_FILES","list_files":{';
  if (entries.length > 0) {
    yield '"file_infos":';
    yield* arrayParts(entries, (entry) => FileInfo.toJsonText(toInfo(entry)));
  }
  yield "}}";
}

/** @param empty the encoded response without entries. Its last byte is the length of the list, which is 0 */
function* listBytes(
  empty: Uint8Array,
  entries: readonly DirectoryEntry[],
  toInfo: ToInfo,
): Generator<Uint8Array, void, undefined> {
  const pause = new Uint8Array(0);
  const batches: Uint8Array[] = [];
  for (let at = 0; at < entries.length; at += entriesPerPause) {
    // In protobuf, concatenating encoded lists gives the encoding of the combined list.
    batches.push(agent.Response_ListFiles.encode({ file_infos: entries.slice(at, at + entriesPerPause).map(toInfo) }));
    yield pause;
  }
  yield empty.subarray(0, -1);
  yield varint(batches.reduce((sum, { length }) => sum + length, 0));
  yield* batches;
}

function varint(value: number): Uint8Array {
  const bytes: number[] = [];
  let left = value;
  for (; left > 127; left = Math.floor(left / 128)) bytes.push((left % 128) + 128);
  return Uint8Array.from([...bytes, left]);
}

/**
 * Returns the result of READ_FILE: the file's size and up to 64 KiB of data, or undefined if the file does not exist.
 * @throws HttpError 416 if log rotation has deleted the requested bytes. Returning later bytes is not possible, because a
 * READ_FILE response has no field for their offset
 */
export async function readFile(
  files: AttachedFiles,
  path: string,
  offset: number,
  length: number | undefined,
): Promise<{ size: number; data: Uint8Array } | undefined> {
  const file = await files.openContinuous(path);
  if (!file) return undefined;
  try {
    if (file.isDirectory) return undefined;
    const chunk = await file.read(offset, Math.min(length ?? maxReadBytes, maxReadBytes));
    if (chunk.offset > offset && length !== 0)
      throw new HttpError(416, `Log rotation has deleted the data at offset ${offset}. Continue at offset ${chunk.offset}`, {
        "X-Start-Offset": String(chunk.offset),
      });
    return { size: file.size, data: new Uint8Array(chunk.bytes) };
  } finally {
    await file.close();
  }
}
