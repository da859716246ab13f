import { constants } from "node:fs";
import { posix } from "node:path";
// oxlint-disable-next-line no-restricted-imports -- The source is a generator, and `finally` closes its file.
import { pipeline } from "node:stream/promises";
import { maxLogLineBytes } from "@mesolite/base";
import { arrayParts, chunked, type HttpBody, jsonOrJsonp } from "@mesolite/http-api";
import { type HttpResponse, taken } from "../http/http-response.ts";
import { HttpError, type HttpApp, type HttpRequest } from "../http/http-app.ts";
import { responseSignal } from "../http/incoming-request.ts";
import { sendFile } from "../http/send-file.ts";
import { closeWhenStalled } from "../http/stalled-client.ts";
import type { AttachedFiles } from "./attached-files.ts";
import { withoutEscapes } from "./byte-names.ts";
import type { ContinuousFile, FileChunk } from "./continuous-file.ts";
import { LineTimes } from "./line-times.ts";
import type { DirectoryEntry, Page } from "./directory-listings.ts";
import type { OpenedFile } from "./open-inside.ts";

/** Returns why the principal may not access a path, or undefined if access is allowed. */
export type FilesRule = (path: string, principal: string | undefined) => string | undefined;

/** Responds with the contents of an open directory, or returns undefined if it cannot be downloaded. */
export type ArchiveSender = (request: HttpRequest, directory: OpenedFile) => Promise<HttpResponse | typeof taken> | undefined;

/** The maximum size of one read: sixteen 4 KiB pages, as in Mesos. Log viewers get the rest with further requests. */
export const maxReadBytes = 16 * 4096;
/** The page size if `limit` is not given. */
const defaultPageSize = 1_000;

/**
 * Adds Mesos's `/files/browse`, `/files/read`, `/files/download` and `/files/debug`, each also with a `.json` suffix. As a
 * Mesolite extension, `browse` with `limit`, `offset` or `contains` returns a page: `{"total", "offset", "entries"}`. For a task
 * log, `read` also covers the rotated files, and so does `download` if `offset` is given. `read` with `times=true` or `since`
 * also returns when each line was written. `download` with `archive=true` returns a directory as a tar file.
 */
export function addFilesRoutes(
  app: Pick<HttpApp, "route">,
  files: AttachedFiles,
  refusal: FilesRule = () => undefined,
  sendArchive?: ArchiveSender,
): void {
  const pathOf = (request: HttpRequest): string => {
    const path = pathIn(request);
    const message = refusal(path, request.principal);
    if (message !== undefined) throw new HttpError(403, message);
    return path;
  };
  const add = (name: string, handler: (request: HttpRequest) => Promise<HttpResponse | typeof taken>): void => {
    for (const path of [`/files/${name}`, `/files/${name}.json`])
      for (const below of ["", "/*"]) app.route("GET", path + below, handler); // Like libprocess, match any path below the route.
  };
  add("browse", async (request) => {
    const path = pathOf(request);
    const page = pageOf(request);
    const listing = await files.list(path, page, responseSignal(request.response));
    if (!listing) throw notFound();
    const { total, entries } = listing;
    const directory = listing.isFile ? posix.dirname(path) : path;
    const shown = arrayParts(entries, (entry) => entryJson(directory, entry));
    if (page) return jsonpResponse(request, pageParts(total, page.offset, shown));
    const reply = jsonpResponse(request, chunked(shown));
    return { ...reply, headers: { ...reply.headers, "X-Total-Count": String(total) } };
  });
  add("read", async (request) => {
    const path = pathOf(request);
    const offset = numberOf(request, "offset", -1);
    const length = numberOf(request, "length", -1);
    const sinceMs = numberOf(request, "since", 0, 0);
    const isTimed = request.query.has("since") || request.query.get("times") === "true";
    return withFile(files, path, async (file) => {
      const page = await (isTimed ? readTimed(files, path, file, { offset, length, sinceMs }) : readText(file, offset, length));
      return jsonpResponse(request, JSON.stringify(page));
    });
  });
  add("download", async (request) => {
    const path = pathOf(request);
    const headers = {
      "Content-Type": "application/octet-stream",
      "Content-Disposition": attachment(withoutEscapes(posix.basename(path))),
    };
    if (request.query.has("offset")) {
      const offset = numberOf(request, "offset", 0, 0);
      return withFile(files, path, (file) => sendFrom(request, file, offset, headers));
    }
    const file = await files.open(path);
    if (!file) throw notFound();
    if (file.isDirectory) {
      try {
        const sent = request.query.get("archive") === "true" ? sendArchive?.(request, file) : undefined;
        if (!sent) throw isDirectory();
        return await sent;
      } finally {
        await file.handle.close();
      }
    }
    return sendFile(request, file.handle, file.size, headers);
  });
  add("debug", async (request) => jsonpResponse(request, JSON.stringify(Object.fromEntries(files.entries()))));
}

function jsonpResponse({ query }: HttpRequest, json: HttpBody): HttpResponse {
  const { status, headers, body } = jsonOrJsonp(json, query.get("jsonp"));
  return { status, headers, body };
}

function* pageParts(total: number, offset: number, entries: Iterable<string>): Generator<string, void, undefined> {
  yield `{"total":${total},"offset":${offset},"entries":`;
  yield* entries;
  yield "}";
}

function entryJson(directory: string, { name, mode, ...entry }: DirectoryEntry): string {
  return JSON.stringify({ path: entryPath(directory, name), ...entry, mode: modeText(mode) });
}

/** Returns the virtual path of a directory entry. */
export function entryPath(directory: string, name: string): string {
  return posix.join(directory, name);
}

/**
 * Reads up to 64 KiB of a file as text. Invalid UTF-8 becomes U+FFFD. For offset -1, which log viewers send first, only the
 * file's size is returned. The same applies to an offset beyond the end, so that a client can resynchronize after the log was
 * truncated.
 */
async function readText(file: ContinuousFile, offset: number, length: number): Promise<{ offset: number; data: string }> {
  const chunk = await readChunk(file, offset, length);
  return { offset: chunk.offset, data: chunk.bytes.toString("utf8") };
}

async function readChunk(file: ContinuousFile, offset: number, length: number): Promise<FileChunk> {
  if (offset === -1 || offset >= file.size) return { offset: file.size, bytes: Buffer.alloc(0) };
  return file.read(offset, length === -1 ? maxReadBytes : Math.min(length, maxReadBytes));
}

/** Like `readText`, but skips the lines that are known to be older than `sinceMs`, and adds the time of each line. */
async function readTimed(
  files: AttachedFiles,
  path: string,
  file: ContinuousFile,
  { offset, length, sinceMs }: Readonly<Record<"offset" | "length" | "sinceMs", number>>,
): Promise<{ offset: number; data: string; times: readonly (number | null)[] }> {
  // The log is opened first, so the times cover all of its bytes.
  const times = await LineTimes.open((name) => files.open(name), path);
  try {
    const start = offset === -1 || sinceMs === 0 ? offset : Math.max(offset, await firstLineSince(file, times, sinceMs));
    const chunk = await readChunk(file, start, length);
    return { offset: chunk.offset, data: chunk.bytes.toString("utf8"), times: await times.ofLines(chunk) };
  } finally {
    await times.close();
  }
}

/** Returns the offset of the first line that is not known to be older than `sinceMs`. */
export async function firstLineSince(file: ContinuousFile, times: LineTimes, sinceMs: number): Promise<number> {
  if (times.isEmpty) return file.modifiedMs < sinceMs ? file.size : 0;
  const offset = Math.min(file.size, await times.offsetSince(sinceMs));
  if (offset === 0 || offset === file.size) return offset;
  // A write can start in the middle of a line. That line has the time of its first byte, so it is skipped.
  for (let at = offset - 1; at < offset + maxLogLineBytes;) {
    const chunk = await file.read(at, maxReadBytes);
    if (chunk.offset !== at || chunk.bytes.length === 0) break;
    const lineEnd = chunk.bytes.indexOf("\n");
    if (lineEnd >= 0) return at + lineEnd + 1;
    at += chunk.bytes.length;
  }
  return offset;
}

/** Streams everything from `offset` on. The connection is cut if rotation deletes bytes before they are sent. */
async function sendFrom(
  { method, response }: HttpRequest,
  file: ContinuousFile,
  offset: number,
  headers: Readonly<Record<string, string>>,
): Promise<typeof taken> {
  const chunks = file.chunks(offset);
  try {
    const first = await chunks.next();
    const start = first.done ? file.size : first.value.offset;
    response.writeHead(200, { ...headers, "Content-Length": String(file.size - start), "X-Start-Offset": String(start) });
    closeWhenStalled(response);
    const body = async function* (): AsyncGenerator<Buffer> {
      if (method === "HEAD") return;
      let at = start;
      for (let next = first; !next.done; next = await chunks.next()) {
        at += next.value.bytes.length;
        yield next.value.bytes;
      }
      if (at < file.size) throw new Error("the file was truncated or deleted while it was being read");
    };
    await pipeline(body, response).catch(() => response.destroy());
    return taken;
  } finally {
    await chunks.return(undefined);
  }
}

async function withFile<T>(files: AttachedFiles, path: string, use: (file: ContinuousFile) => Promise<T>): Promise<T> {
  const file = await files.openContinuous(path);
  if (!file) throw notFound();
  try {
    if (file.isDirectory) throw isDirectory();
    return await use(file);
  } finally {
    await file.close();
  }
}

function pathIn(request: HttpRequest): string {
  const path = request.query.get("path");
  if (path === null || path === "") throw new HttpError(400, "Missing query parameter: add path=… to select a file\n");
  return path;
}

function pageOf(request: HttpRequest): Page | undefined {
  const { query } = request;
  if (!["limit", "offset", "contains"].some((name) => query.has(name))) return undefined;
  return {
    offset: numberOf(request, "offset", 0, 0),
    limit: numberOf(request, "limit", defaultPageSize, 0),
    contains: query.get("contains") ?? "",
  };
}

function numberOf(request: HttpRequest, name: string, fallback: number, min = -1): number {
  const text = request.query.get(name);
  if (text === null) return fallback;
  const value = Number(text);
  if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(value))
    throw new HttpError(400, `${name}: expected a whole number, got "${text.slice(0, 40)}"\n`);
  if (value < min) throw new HttpError(400, `${name}: expected ${min} or more, got ${value}\n`);
  return value;
}

function isDirectory(): HttpError {
  return new HttpError(400, "The path is a directory: use /files/browse to list it\n");
}

function notFound(): HttpError {
  return new HttpError(404, "");
}

/**
 * Builds a Content-Disposition header for any file name (RFC 6266). Only ASCII is safe in headers, so other characters become `_`
 * in `filename`, and `filename*` is added if that changed the name.
 */
function attachment(name: string): string {
  const plain = name.replace(/[^\x20-\x7e]|["\\]/gu, "_");
  if (plain === name) return `attachment; filename="${plain}"`;
  const extended = encodeURIComponent(name).replace(/['()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
  return `attachment; filename="${plain}"; filename*=UTF-8''${extended}`;
}

const typeLetters: Readonly<Record<number, string>> = {
  [constants.S_IFDIR]: "d",
  [constants.S_IFREG]: "-",
  [constants.S_IFLNK]: "l",
  [constants.S_IFIFO]: "p",
  [constants.S_IFSOCK]: "s",
  [constants.S_IFCHR]: "c",
  [constants.S_IFBLK]: "b",
};

/** Formats a file mode like `ls -l`, as in `-rw-r--r--`. Like Mesos, it omits the setuid, setgid and sticky bits. */
function modeText(mode: number): string {
  const bits = [..."rwxrwxrwx"].map((letter, i) => (mode & (1 << (8 - i)) ? letter : "-")).join("");
  return (typeLetters[mode & constants.S_IFMT] ?? "?") + bits;
}
