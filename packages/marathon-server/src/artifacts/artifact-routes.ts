import { basename } from "node:path";
import { Readable } from "node:stream";
import { artifactPathProblem, artifactRoute } from "@mesolite/api";
import { parseBlobPath } from "@mesolite/base";
import {
  type ArtifactAction,
  type Caller,
  forbiddenArtifact,
  forbiddenArtifactFetch,
  isOutputOf,
  type MarathonState,
} from "@mesolite/marathon";
import {
  allowEndlessBody,
  type HttpResponse,
  type Handler,
  HttpError,
  type HttpRequest,
  drainBody,
  jsonResponse,
  taken,
  pipeStreams,
} from "@mesolite/net";
import { decodePath } from "@mesolite/service";
import { errorResponse } from "../http/error-response.ts";
import type { EmbeddedBlobs } from "./embedded-blobs.ts";
import { ArtifactProblem } from "./artifact-problem.ts";
import type { ArtifactStore } from "./artifact-store.ts";
import type { ArtifactRecord } from "./catalog.ts";
import { listArtifacts } from "./list-artifacts.ts";
import { isSha256 } from "./replica.ts";
import { uploadedFile } from "./uploaded-file.ts";

const root = "/v2/artifacts";
const byHash = "/.sha256/";
/** Limits concurrent uploads, because they all write to the same disk. One principal cannot take all slots. */
const maxUploads = 40;
const maxUploadsOfPrincipal = 10;
/** A transfer may take any time, but it is aborted after this long without data. */
const stallTimeoutMs = 120_000;

export const disabledMessage = "The artifact store is disabled: start Marathon with --artifact_store=file:///DIRECTORY";

interface ArtifactParts {
  /** Undefined if --artifact_store is not set. */
  readonly store: ArtifactStore | undefined;
  readonly embedded: EmbeddedBlobs | undefined;
  readonly state: () => MarathonState;
  readonly caller: (request: HttpRequest) => Caller;
  /** Returns why the disk of Marathon's state counts as full. */
  readonly diskShortage: () => string | undefined;
  /** The URL of this Marathon. */
  readonly url: string;
}

/** An agent names the task for which it reads. That can only narrow the agent's own access, except to store that task's outputs. */
export function artifactDenial(
  state: MarathonState,
  caller: Caller,
  query: URLSearchParams,
  action: ArtifactAction,
  path: string,
): string | undefined {
  const [frameworkId, executorId] = [query.get("frameworkId"), query.get("executorId") ?? ""];
  if (frameworkId === null) return forbiddenArtifact(state, caller, action, path)?.message;
  const owner = { frameworkId, executorId, roles: query.getAll("role"), principal: query.get("principal") ?? undefined };
  if (action === "write" && !isOutputOf(state, owner, path)) return "Only a running task of a job can store outputs";
  const denial = forbiddenArtifact(state, caller, action === "write" ? "read" : action, path);
  return (denial ?? forbiddenArtifactFetch(state, caller, owner, path))?.message;
}

/** Handlers for `/v2/artifacts`, which Marathon had until 0.16. They host files for `fetch` without a separate file server. */
export function artifactHandlers({
  store,
  embedded,
  state,
  caller,
  diskShortage,
  url,
}: ArtifactParts): Readonly<Record<"upload" | "list" | "show" | "remove", Handler>> {
  const uploads = new Set<HttpRequest>();

  const denialOf = (request: HttpRequest, action: ArtifactAction, path: string): string | undefined =>
    artifactDenial(state(), caller(request), request.query, action, path);

  function authorize(request: HttpRequest, action: ArtifactAction, path: string): string {
    const denial = denialOf(request, action, path);
    if (denial !== undefined) throw new ArtifactProblem(403, denial);
    return path;
  }

  async function save(store: ArtifactStore, request: HttpRequest, body: AsyncIterable<Buffer>): Promise<HttpResponse> {
    const requestedPath = pathOf(request);
    authorize(request, "write", requestedPath ?? "/");
    const shortage = diskShortage();
    if (shortage !== undefined) throw new ArtifactProblem(507, `No space to save state: ${shortage}`);
    const sent = await contentOf(request, body);
    if (!sent) throw new ArtifactProblem(400, "Please use 'file' as form parameter name!"); // The wording matches Apache Marathon.
    const path = requestedPath ?? authorize(request, "write", `/${basename(sent.name ?? "")}`);
    const problem = artifactPathProblem(path);
    if (problem !== undefined) throw new ArtifactProblem(400, problem);
    const declared = request.query.get("sha256");
    if (declared !== null && !isSha256(declared))
      throw new ArtifactProblem(400, "sha256 must be 64 hexadecimal digits in lower case");
    const sizeBytes = sent.content === body ? Number(request.headers["content-length"] ?? 0) : 0;
    const expected = { sizeBytes, ...(declared !== null && { sha256: declared }) };
    const { sha256, isNew } = await store.save({ path, data: untilStalled(request, sent.content), expected, ...caller(request) });
    if (parseBlobPath(path)?.isLayer === false) await embedded?.add(path);
    return { status: isNew ? 201 : 200, headers: { Location: url + artifactRoute(path), ETag: `"${sha256}"` } };
  }

  /** A hash gives no access of its own, and does not reveal whether another team has that content. */
  async function find(store: ArtifactStore, request: HttpRequest, path: string): Promise<ArtifactRecord | undefined> {
    if (!path.startsWith(byHash)) {
      authorize(request, "read", path);
      await embedded?.recover(path);
      return store.find(path);
    }
    const names = store.catalog.total.names.get(path.slice(byHash.length)) ?? [];
    return [...names].find((record) => denialOf(request, "read", record.path) === undefined);
  }

  const withStore =
    (work: (store: ArtifactStore, request: HttpRequest) => Promise<HttpResponse | typeof taken>): Handler =>
    (request) =>
      store
        ? work(store, request).catch((error: unknown) => {
            if (!(error instanceof ArtifactProblem)) throw error;
            if (error.status === 404) return errorResponse(404, "artifactNotFound", error.message);
            throw new HttpError(error.status, error.message);
          })
        : errorResponse(404, "featureDisabled", disabledMessage);

  return {
    upload: withStore(async (store, request) => {
      const own = [...uploads].filter((other) => caller(other).principal === caller(request).principal);
      if (uploads.size >= maxUploads || own.length >= maxUploadsOfPrincipal)
        return errorResponse(503, "tooManyRequests", `${uploads.size} uploads are already in progress: retry later`);
      uploads.add(request);
      // Do not destroy the connection if the handler stops reading the body early, because the response must still be sent.
      const body = request.raw.iterator({ destroyOnReturn: false }) as AsyncGenerator<Buffer>;
      try {
        return await save(store, request, body);
      } catch (error) {
        await body.return(undefined).catch(() => undefined);
        if (!request.raw.readableEnded) await drainBody(request.raw);
        throw httpErrorOf(error as NodeJS.ErrnoException);
      } finally {
        uploads.delete(request);
      }
    }),
    list: withStore(async (store, request) => {
      const path = `/${request.query.get("path") ?? ""}`.replace(/\/+/g, "/").replace(/\/$/, "");
      const canView = (each: string): boolean => denialOf(request, "list", each) === undefined;
      return jsonResponse(await listArtifacts(store, path, request.query.get("after") ?? "", canView));
    }),
    show: withStore(async (store, request) => {
      const { response, method } = request;
      const path = pathOf(request) ?? "/";
      const record = await find(store, request, path);
      if (!record) return missing(path);
      const data = method === "HEAD" ? undefined : await store.replication.read(record.sha256);
      response.writeHead(200, {
        "Content-Length": record.sizeBytes,
        ETag: `"${record.sha256}"`,
        // Prevent browsers from rendering an uploaded page under Marathon's origin.
        "Content-Type": "application/octet-stream",
        "Content-Disposition": "attachment",
        "X-Content-Type-Options": "nosniff",
      });
      response.setTimeout(stallTimeoutMs, () => response.destroy());
      if (data) pipeStreams([Readable.from(exactly(record.sizeBytes, data)), response], () => data.destroy());
      else response.end();
      return taken;
    }),
    remove: withStore(async (store, request) => {
      const path = authorize(request, "write", pathOf(request) ?? "/");
      if (parseBlobPath(path))
        throw new ArtifactProblem(
          409,
          "This file belongs to an image or a project. Marathon removes it when no kept version uses it",
        );
      return (await store.remove(path)) ? { status: 200 } : missing(path);
    }),
  };
}

/** Completes a body only if its source ends without an error. A damaged copy may be longer than the declared size. */
async function* exactly(sizeBytes: number, data: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let bytes = 0;
  let last: Buffer | undefined;
  for await (const chunk of data) {
    bytes += chunk.length;
    if (bytes < sizeBytes) yield chunk;
    else last = chunk;
  }
  if (last) yield last;
}

/** Replaces the time limit for the whole body with one for each chunk. */
async function* untilStalled({ raw }: HttpRequest, data: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  allowEndlessBody(raw);
  const timer = setTimeout(() => raw.destroy(), stallTimeoutMs);
  try {
    for await (const chunk of data) {
      timer.refresh();
      yield chunk;
    }
  } finally {
    clearTimeout(timer);
  }
}

/** Converts an upload error. The connection is closed, because it cannot be reused while part of the body is unread. */
function httpErrorOf(error: NodeJS.ErrnoException): HttpError {
  const headers = { Connection: "close" };
  if (error instanceof ArtifactProblem) return new HttpError(error.status, error.message, headers);
  if (error.syscall === undefined) return new HttpError(400, `The upload is incomplete: ${error.message}`, headers);
  return new HttpError(error.code === "ENOSPC" ? 507 : 500, `Failed to store the artifact: ${error.message}`, headers);
}

/** Returns undefined if the URL has no path, in which case the uploaded file's name is used. */
function pathOf({ path }: HttpRequest): string | undefined {
  const inner = decodePath(path).slice(root.length + 1);
  return inner === "" ? undefined : `/${inner}`;
}

/** Accepts a multipart form, as Apache Marathon requires, or a raw body, as `curl -T` sends. */
async function contentOf({ headers }: HttpRequest, body: AsyncIterable<Buffer>): ReturnType<typeof uploadedFile> {
  const type = headers["content-type"] ?? "";
  if (!/^multipart\/form-data\b/i.test(type)) return { name: undefined, content: body };
  const [, quoted, plain] = /;\s*boundary=(?:"([^"]+)"|([^;\s]+))/i.exec(type) ?? [];
  const boundary = quoted ?? plain ?? "";
  if (boundary === "" || boundary.length > 70)
    throw new Error("the Content-Type header must have a boundary of at most 70 characters");
  return uploadedFile(body, boundary);
}

function missing(path: string): HttpResponse {
  return errorResponse(404, "artifactNotFound", `No artifact with path ${path.slice(1)}`);
}
