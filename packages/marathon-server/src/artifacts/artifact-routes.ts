import { basename } from "node:path";
import { type HttpResponse, type Handler, HttpError, type HttpRequest, drainBody, sendFile, type taken } from "@mesolite/net";
import { decodePath } from "@mesolite/service";
import { ArtifactProblem, type ArtifactStore, maxArtifactBytes, pathProblem, tooLarge } from "./artifact-store.ts";
import { uploadedFile } from "./uploaded-file.ts";
import { errorResponse } from "../http/error-response.ts";

const root = "/v2/artifacts";
/** Limits concurrent uploads, because they all write to the same disk. */
const maxUploads = 10;

/** The number of bytes that a multipart form may have in addition to the uploaded file. */
const maxFormBytes = 2 ** 20;

interface ArtifactParts {
  /** Undefined if --artifact_store is not set. */
  readonly store: ArtifactStore | undefined;
  /** Returns an error response if the ACLs deny the action. */
  readonly refuse: (request: HttpRequest, action: "view_marathon" | "update_marathon") => HttpResponse | undefined;
  /** The URL of this Marathon. */
  readonly url: string;
}

/** Handlers for `/v2/artifacts`, which Marathon had until 0.16. They host files for `fetch` without a separate file server. */
export function artifactHandlers({ store, refuse, url }: ArtifactParts): Readonly<Record<"upload" | "show" | "remove", Handler>> {
  let uploads = 0;

  async function save(store: ArtifactStore, request: HttpRequest, body: AsyncIterable<Buffer>): Promise<HttpResponse> {
    if (Number(request.headers["content-length"] ?? 0) > maxArtifactBytes + maxFormBytes) throw tooLarge();
    const requestedPath = pathOf(request);
    const sent = await contentOf(request, body);
    if (!sent) throw new ArtifactProblem(400, "Please use 'file' as form parameter name!"); // The wording matches Apache Marathon.
    const path = requestedPath ?? basename(sent.name ?? "");
    const problem = pathProblem(path);
    if (problem !== undefined) throw new ArtifactProblem(400, problem);
    const isNew = await store.save(path, sent.content);
    const Location = `${url}${root}/${path.split("/").map(encodeURIComponent).join("/")}`;
    return { status: isNew ? 201 : 200, headers: { Location } };
  }

  /** Wraps a handler with the ACL check and the check that the store is enabled. */
  const guarded =
    (
      action: "view_marathon" | "update_marathon",
      work: (store: ArtifactStore, request: HttpRequest) => ReturnType<Handler>,
    ): Handler =>
    async (request): Promise<HttpResponse | typeof taken> => {
      const refusal = refuse(request, action);
      if (refusal) return refusal;
      if (!store)
        return errorResponse(
          404,
          "featureDisabled",
          "The artifact store is disabled: start Marathon with --artifact_store=file:///DIRECTORY",
        );
      return work(store, request);
    };

  return {
    upload: guarded("update_marathon", async (store, request) => {
      if (uploads >= maxUploads)
        return errorResponse(503, "tooManyRequests", `${maxUploads} uploads are already in progress: retry later`);
      uploads++;
      // Do not destroy the connection if the handler stops reading the body early, because the response must still be sent.
      const body = request.raw.iterator({ destroyOnReturn: false }) as AsyncGenerator<Buffer>;
      try {
        return await save(store, request, body);
      } catch (error) {
        await body.return(undefined).catch(() => undefined);
        await drainBody(request.raw);
        throw httpErrorOf(error as NodeJS.ErrnoException);
      } finally {
        uploads--;
      }
    }),
    show: guarded("view_marathon", async (store, request) => {
      const path = pathOf(request) ?? "";
      const found = pathProblem(path) === undefined ? await store.open(path) : undefined;
      if (!found) return missing(path);
      // Prevent browsers from rendering an uploaded page under Marathon's origin.
      const headers = {
        "Content-Type": "application/octet-stream",
        "Content-Disposition": "attachment",
        "X-Content-Type-Options": "nosniff",
      };
      return sendFile(request, found.handle, found.size, headers);
    }),
    remove: guarded("update_marathon", async (store, request) => {
      const path = pathOf(request) ?? "";
      return pathProblem(path) === undefined && (await store.remove(path)) ? { status: 200 } : missing(path);
    }),
  };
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
  return inner === "" ? undefined : inner;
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
  return errorResponse(404, "artifactNotFound", `No artifact with path ${path}`);
}
