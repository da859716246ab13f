import { errorMessage } from "@mesolite/base";
import { hasFilesAt, type Launching } from "@mesolite/containers";
import { type Acls, refusalText } from "@mesolite/http-api";
import { type Handler, HttpError, type HttpRequest, jsonResponse, taken } from "@mesolite/net";
import type { guardedApp } from "@mesolite/service";
import {
  parseCopyTransfer,
  parseDirectoryQuery,
  parseHostPathQueries,
  parseTransferRequest,
  parseUploadQuery,
} from "./parse-transfer.ts";
import type { Transfers } from "./transfers.ts";

interface TransferAccess {
  readonly requiresPrincipal: boolean;
  readonly acls: () => Acls | undefined;
  readonly isRecovering: () => boolean;
}

const maxBodyBytes = 2 ** 20;
const maxIdLength = 200;
const maxWaitMs = 30_000;

/** Serves the protocol of `base/src/volume-transfer.ts`. */
export function addTransferRoutes(app: ReturnType<typeof guardedApp>, transfers: Transfers, access: TransferAccess): void {
  const route = (methods: string | readonly string[], path: string, handler: Handler): void =>
    app.within("readwrite").route(methods, `/volumes/${path}`, (request) => {
      authorize(request, access);
      return handler(request);
    });
  route("PUT", "transfers/:id", async (request) =>
    jsonResponse(transfers.start(idOf(request), parseTransferRequest(await request.readBody(maxBodyBytes)))),
  );
  route("GET", "transfers/:id", async (request) => {
    const waitMs = Number(request.query.get("waitMs"));
    if (!(waitMs >= 0)) throw new HttpError(400, "waitMs must be a number of milliseconds");
    return jsonResponse(await transfers.status(idOf(request), Math.min(waitMs, maxWaitMs)));
  });
  route("DELETE", "transfers/:id", async (request) => {
    await transfers.cancel(idOf(request));
    return { status: 204 };
  });
  route(["GET", "PUT"], "transfers/:id/content", async (request) => {
    const { response } = request;
    const { state, message = "" } = await transfers.attach(idOf(request), request);
    if (response.headersSent) {
      // Only a complete archive ends with the last chunk of the response.
      if (state === "done") response.end();
      else response.destroy();
      return taken;
    }
    request.raw.resume(); // Many clients read no response until they have sent their whole body.
    if (state !== "done") throw new HttpError(422, message);
    return { status: 200 };
  });
  route("PUT", "outdated", async ({ query }) => {
    const ageMs = query.has("ageMs") ? Number(query.get("ageMs")) : undefined;
    if (!Number.isFinite(ageMs ?? 0)) throw new HttpError(400, "ageMs must be a number of milliseconds");
    await transfers.markOutdated(query.get("id") ?? "", ageMs);
    return { status: 204 };
  });
  route("POST", "host-paths", async (request) => {
    const present = [];
    for (const query of parseHostPathQueries(await request.readBody(maxBodyBytes)))
      if (await transfers.hasHostData(query)) present.push(query);
    return jsonResponse(present);
  });
  route("POST", "directory", async (request) => {
    const { volume, path } = parseDirectoryQuery(await request.readBody(maxBodyBytes));
    try {
      return jsonResponse({ hasFiles: await hasFilesAt(transfers.directoryOf(volume), path.split("/").filter(Boolean)) });
    } catch (error) {
      throw new HttpError(503, errorMessage(error));
    }
  });
  route("POST", "grants", async (request) => ({
    status: 200,
    body: transfers.grants.add(parseCopyTransfer(await request.readBody(maxBodyBytes))),
  }));
  // The other agent has no account here. It proves that it knows the grant's secret.
  app.within("none").route("POST", "/volumes/grants/:id/:volume/:command", async (request): Promise<typeof taken> => {
    await transfers.grants.serve(request);
    return taken;
  });
}

/** Reports what an upload would destroy. The response names a volume's files, so it needs the same permission as a transfer. */
export function addUploadRoute(
  app: ReturnType<typeof guardedApp>,
  transfers: Transfers,
  uploads: Launching["uploads"],
  access: TransferAccess,
): void {
  app.within("readwrite").route("POST", "/volumes/files", async (request) => {
    authorize(request, access);
    const { volume, uri, earlier, index } = parseUploadQuery(await request.readBody(maxBodyBytes));
    try {
      return jsonResponse(await uploads.preview(transfers.directoryOf(volume), { uri, earlier, index }));
    } catch (error) {
      throw new HttpError(503, errorMessage(error));
    }
  });
}

function authorize({ principal }: HttpRequest, { requiresPrincipal, acls, isRecovering }: TransferAccess): void {
  if (requiresPrincipal && principal === undefined)
    throw new HttpError(403, "An executor's token does not allow volume transfers");
  const rules = acls();
  const refusal = rules && refusalText(rules, { principal, action: "transfer_volumes" });
  if (refusal) throw new HttpError(403, refusal);
  if (isRecovering()) throw new HttpError(503, "Agent has not finished recovery");
}

function idOf({ params: { id = "" } }: HttpRequest): string {
  if (id === "" || id.length > maxIdLength)
    throw new HttpError(400, `The ID of a transfer must have 1 to ${maxIdLength} characters`);
  return id;
}
