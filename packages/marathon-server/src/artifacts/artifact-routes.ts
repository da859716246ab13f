import { basename } from "node:path";
import { type Answer, type Handler, HttpError, type HttpRequest, drainBody, sendFile, type taken } from "@mesolite/net";
import { decodePath } from "@mesolite/service";
import { ArtifactProblem, type ArtifactStore, mostArtifactBytes, pathProblem, tooLarge } from "./artifact-store.ts";
import { uploadedFile } from "./uploaded-file.ts";
import { errorAnswer } from "../http/error-answer.ts";

const root = "/v2/artifacts";
/** Each writes to the disk that the others need. */
const mostUploads = 10;

/** What a form may have beside the file. */
const mostFormBytes = 2 ** 20;

interface ArtifactParts {
  /** Undefined: there is no --artifact_store. */
  readonly store: ArtifactStore | undefined;
  /** The rules' refusal, if any. */
  readonly refuse: (request: HttpRequest, action: "view_marathon" | "update_marathon") => Answer | undefined;
  /** Of this Marathon. */
  readonly url: string;
}

/** `/v2/artifacts`, as Marathon had it until 0.16: files for `fetch`, without a file server. */
export function artifactDoors({ store, refuse, url }: ArtifactParts): Readonly<Record<"upload" | "show" | "remove", Handler>> {
  let uploads = 0;

  async function save(store: ArtifactStore, request: HttpRequest, body: AsyncIterable<Buffer>): Promise<Answer> {
    if (Number(request.headers["content-length"] ?? 0) > mostArtifactBytes + mostFormBytes) throw tooLarge();
    const asked = pathOf(request);
    const sent = await contentOf(request, body);
    if (!sent) throw new ArtifactProblem(400, "Please use 'file' as form parameter name!"); // Marathon's sentence.
    const path = asked ?? basename(sent.name ?? "");
    const problem = pathProblem(path);
    if (problem !== undefined) throw new ArtifactProblem(400, problem);
    const isNew = await store.save(path, sent.content);
    const Location = `${url}${root}/${path.split("/").map(encodeURIComponent).join("/")}`;
    return { status: isNew ? 201 : 200, headers: { Location } };
  }

  /** Answers for a request that may come here. */
  const guarded =
    (
      action: "view_marathon" | "update_marathon",
      work: (store: ArtifactStore, request: HttpRequest) => ReturnType<Handler>,
    ): Handler =>
    async (request): Promise<Answer | typeof taken> => {
      const refusal = refuse(request, action);
      if (refusal) return refusal;
      if (!store)
        return errorAnswer(
          404,
          "featureDisabled",
          "The artifact store is disabled: start Marathon with --artifact_store=file:///DIRECTORY",
        );
      return work(store, request);
    };

  return {
    upload: guarded("update_marathon", async (store, request) => {
      if (uploads >= mostUploads)
        return errorAnswer(503, "tooManyRequests", `${mostUploads} uploads are already in progress: retry later`);
      uploads++;
      // The connection has to last for the answer, whatever becomes of the body.
      const body = request.raw.iterator({ destroyOnReturn: false }) as AsyncGenerator<Buffer>;
      try {
        return await save(store, request, body);
      } catch (error) {
        await body.return(undefined).catch(() => undefined);
        await drainBody(request.raw);
        throw refusalOf(error as NodeJS.ErrnoException);
      } finally {
        uploads--;
      }
    }),
    show: guarded("view_marathon", async (store, request) => {
      const path = pathOf(request) ?? "";
      const found = pathProblem(path) === undefined ? await store.open(path) : undefined;
      if (!found) return missing(path);
      // No browser may take an uploaded page for one of Marathon's.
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

/** Without the rest of the body a connection can't be used again. */
function refusalOf(error: NodeJS.ErrnoException): HttpError {
  const headers = { Connection: "close" };
  if (error instanceof ArtifactProblem) return new HttpError(error.status, error.message, headers);
  if (error.syscall === undefined) return new HttpError(400, `The upload is incomplete: ${error.message}`, headers);
  return new HttpError(error.code === "ENOSPC" ? 507 : 500, `Failed to store the artifact: ${error.message}`, headers);
}

/** Undefined: the file's own name is to be it. */
function pathOf({ path }: HttpRequest): string | undefined {
  const inner = decodePath(path).slice(root.length + 1);
  return inner === "" ? undefined : inner;
}

/** A form, as Marathon wants it, or the plain file, as `curl -T` sends it. */
async function contentOf({ headers }: HttpRequest, body: AsyncIterable<Buffer>): ReturnType<typeof uploadedFile> {
  const type = headers["content-type"] ?? "";
  if (!/^multipart\/form-data\b/i.test(type)) return { name: undefined, content: body };
  const [, quoted, plain] = /;\s*boundary=(?:"([^"]+)"|([^;\s]+))/i.exec(type) ?? [];
  const boundary = quoted ?? plain ?? "";
  if (boundary === "" || boundary.length > 70)
    throw new Error("the Content-Type header must have a boundary of at most 70 characters");
  return uploadedFile(body, boundary);
}

function missing(path: string): Answer {
  return errorAnswer(404, "artifactNotFound", `No artifact with path ${path}`);
}
