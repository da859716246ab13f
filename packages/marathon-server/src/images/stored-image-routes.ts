import { type AnySchema, blobPathsSchema, type ImageList, imagePushSchema, type Parsed } from "@mesolite/api";
import {
  blobPath,
  err,
  ok,
  parseBlobPath,
  parseStoredImage,
  type Result,
  type StoredImageName,
  storedImagePrefix,
  storedImageText,
  type ImageDetails,
} from "@mesolite/base";
import {
  type ArtifactAction,
  type Caller,
  forbiddenArtifact,
  type MarathonState,
  viewOf,
  type MarathonEvent,
} from "@mesolite/marathon";
import { type PinImage, platformOf, readRequest } from "@mesolite/marathon/stored-content";
import { type Handler, HttpError, type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import { decodePath } from "@mesolite/service";
import { ArtifactProblem } from "../artifacts/artifact-problem.ts";
import { artifactDenial, disabledMessage } from "../artifacts/artifact-routes.ts";
import { activeAgents } from "../dry-run/dry-run-with-cluster.ts";
import { errorResponse } from "../http/error-response.ts";
import { inSlices } from "../in-slices.ts";
import { type ImageStore, notFound } from "./image-store.ts";

export interface StoredImageParts {
  /** Undefined if the artifact store is disabled. */
  readonly images?: ImageStore | undefined;
  readonly state: () => MarathonState;
  readonly dispatch: (event: MarathonEvent) => boolean;
  readonly authorization?: (() => string) | undefined;
}

const nameRule = `must be ${storedImagePrefix}GROUP/NAME:TAG, with a group and a name in lower case`;

/** Reports to the core what its plans need to know about an image. */
export function reportImage(
  { dispatch }: StoredImageParts,
  { id, digest = id, postgresVersion: version }: Pick<ImageDetails, "id" | "digest" | "postgresVersion">,
): void {
  if (typeof version === "string")
    dispatch({ kind: "postgresInspected", digests: [id, digest].filter((one) => typeof one === "string"), version });
}

export function storedImageHandlers(
  parts: StoredImageParts,
  caller: (request: HttpRequest) => Caller,
): Readonly<Record<"findMissingBlobs" | "listImages" | "putImage" | "getImageManifest" | "deleteImage", Handler>> {
  const { images, state } = parts;

  function authorizedName(request: HttpRequest, action: ArtifactAction): StoredImageName {
    const name = parseStoredImage(storedImagePrefix + decodePath(request.path).slice("/v2/images/".length));
    if (!name) throw new ArtifactProblem(400, `The name of an image ${nameRule}`);
    if (artifactDenial(state(), caller(request), request.query, action, aclPathOf(name)) !== undefined)
      throw new ArtifactProblem(403, deniedText(name));
    // A token for some projects may use the images of its team, but replace only its own.
    const denial = action === "write" ? forbiddenArtifact(state(), caller(request), action, `/${name.name}`) : undefined;
    if (denial) throw new ArtifactProblem(403, denial.message);
    return name;
  }

  const withStore =
    (work: (store: ImageStore, request: HttpRequest) => Promise<HttpResponse>): Handler =>
    (request) =>
      images
        ? work(images, request).catch((error: unknown) => {
            if (!(error instanceof ArtifactProblem)) throw error;
            if (error.status === 404) return errorResponse(404, "artifactNotFound", error.message);
            if (error.status === 409 && request.method === "DELETE") return errorResponse(409, "inUse", error.message);
            throw new HttpError(error.status, error.message);
          })
        : errorResponse(404, "featureDisabled", disabledMessage);

  return {
    findMissingBlobs: withStore(async (store, request) => {
      const body = await readBody(request, blobPathsSchema);
      if (!body.ok) return body.error;
      const { paths } = body.value;
      if (!paths.every((path) => parseBlobPath(path))) throw new ArtifactProblem(400, "Each path must be /GROUP/_blobs/SHA256");
      for (const path of new Set(paths.map((each) => blobPath(each, "0")))) {
        const denial = forbiddenArtifact(state(), caller(request), "read", path);
        if (denial) throw new ArtifactProblem(403, denial.message);
      }
      return jsonResponse({ paths: await store.artifacts.missingBlobs(paths) });
    }),
    listImages: withStore(async (store, request) => {
      const prefix = `/${request.query.get("name") ?? ""}/`.replace(/\/+/g, "/");
      const [platforms] = await Promise.all([agentPlatforms(parts), store.artifacts.replication.surveyed()]);
      const named = store.catalog.list().filter(({ name }) => `/${name}/`.startsWith(prefix));
      const hidden = new Set(
        [...new Set(named.map(aclPathOf))].filter((path) =>
          (["list", "read"] as const).every((action) => forbiddenArtifact(state(), caller(request), action, path)),
        ),
      );
      const visible = named.filter((image) => !hidden.has(aclPathOf(image)));
      return jsonResponse({ images: await inSlices(store.describe(visible, viewOf(state(), caller(request)))), platforms });
    }),
    putImage: withStore(async (store, request) => {
      const name = authorizedName(request, "write");
      if (name.id !== undefined) throw new ArtifactProblem(400, "Push an image under a tag. Its ID follows from its content");
      const body = await readBody(request, imagePushSchema);
      if (!body.ok) return body.error;
      const image = await store.put(name, body.value, caller(request).principal);
      reportImage(parts, await store.details({ ...name, id: image.id }));
      return jsonResponse((await inSlices(store.describe([image], viewOf(state(), caller(request)))))[0]);
    }),
    getImageManifest: withStore(async (store, request) => {
      const name = authorizedName(request, "read");
      if (request.query.has("frameworkId")) store.lease(name);
      return jsonResponse(await store.manifest(name, request.query.get("platform") ?? "linux/amd64"));
    }),
    deleteImage: withStore(async (store, request) => {
      await store.remove(
        authorizedName(request, "write"),
        request.query.get("force") === "true",
        viewOf(state(), caller(request)),
      );
      return { status: 204 };
    }),
  };
}

/** A name with an ID is accepted without its image, because a dry run precedes the upload, and an app may have lost its image. */
export function imagePinner({ images, state }: StoredImageParts, caller: Caller): PinImage {
  return (reference) => {
    const name = parseStoredImage(reference);
    if (!name) return err({ message: `The name of a stored image ${nameRule}` });
    if (!images) return err({ message: disabledMessage });
    if (forbiddenArtifact(state(), caller, "read", aclPathOf(name))) return err({ message: deniedText(name), isForbidden: true });
    const id = images.lease(name)?.id ?? name.id;
    return id === undefined ? err({ message: notFound(name).message }) : ok(storedImageText({ ...name, id }));
  };
}

/** An image can name any layer of its top-level group, so it has the permissions of those layers. */
function aclPathOf({ name }: StoredImageName): string {
  return blobPath(`/${name}`, "0");
}

function deniedText({ name }: StoredImageName): string {
  return `The image ${storedImagePrefix}${name} belongs to the group /${name.split("/")[0]}. Only that group's deployers and tasks, and administrators, have access to it`;
}

async function readBody<S extends AnySchema>(request: HttpRequest, schema: S): Promise<Result<Parsed<S>, HttpResponse>> {
  const read = readRequest(schema, await request.readBody());
  return read.ok ? read : err({ ...read.error, contentType: "application/json" });
}

async function agentPlatforms({ state, authorization }: StoredImageParts): Promise<ImageList["platforms"]> {
  const offers = (await activeAgents(state(), state().config.mesosRole, authorization?.())) ?? [];
  const counts = new Map<string, number>();
  for (const platform of offers.flatMap((offer) => platformOf(offer) ?? []))
    counts.set(platform, (counts.get(platform) ?? 0) + 1);
  return [...counts].map(([platform, agents]) => ({ platform, agents })).sort((a, b) => b.agents - a.agents);
}
