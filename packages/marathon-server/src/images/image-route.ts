import type { ImageInspection } from "@mesolite/api";
import { errorMessage, type ImageQuery, type ImageReport, isStoredImage, must, parseStoredImage } from "@mesolite/base";
import { type Caller, forbiddenArtifact, imageLookup, type MarathonState } from "@mesolite/marathon";
import { agentAuthorization, clusterUrl, fetchText, type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import { activeAgents } from "../dry-run/dry-run-with-cluster.ts";
import { errorResponse } from "../http/error-response.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import { findImage, type ImageAgent } from "./find-image.ts";
import { imagePinner, type StoredImageParts, reportImage } from "./stored-image-routes.ts";

interface ImageRouteParts extends StoredImageParts {
  readonly options: Pick<MarathonOptions, "secrets">;
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
}

/** Two consecutive requests must fit into the default `--leader_proxy_read_timeout`. */
const deadlineMs = 4_000;
const maxBytes = 2 ** 20;

/** Handles `POST /v2/images::inspect`. */
export async function inspectImage(parts: ImageRouteParts, request: HttpRequest, caller: Caller): Promise<HttpResponse> {
  const text = Buffer.from(await request.readBody()).toString();
  let definition: unknown;
  try {
    definition = JSON.parse(text);
  } catch {
    return errorResponse(400, "invalidJson", "Invalid JSON");
  }
  const state = parts.state();
  const lookup = imageLookup(state, caller, definition);
  if (!lookup.ok) return { ...lookup.error, contentType: "application/json" };
  const { image, forcesPull, pullSecret = "", role, inUse, isSuitable } = lookup.value;
  if (isStoredImage(image)) return inspectStored(parts, caller, image);
  // Only a caller with access to the files of all teams may see what another team's password has pulled.
  const isConfined = forbiddenArtifact(state, caller, "read", "/") !== undefined;
  const offers = await activeAgents(state, role, parts.authorization?.());
  if (!offers) return jsonResponse({ state: "failed", message: "Marathon cannot get the list of agents from the master" });
  const pullConfig = pullConfigOf(state, parts.options, pullSecret);
  const agents = offers.filter(isSuitable).map(({ hostname, agent_id: { value: id } }): ImageAgent => ({
    host: hostname,
    isInUse: inUse.has(id),
    // Only the agent that pulls gets the credentials.
    ask: (pull) => askAgent(parts, id, { image, pull, isConfined, pullConfig: pull === "never" ? undefined : pullConfig }),
  }));
  const has = (name: string): boolean => request.query.get(name) === "true";
  return respond(parts, await findImage(agents, { forcesPull: forcesPull || has("pull"), locates: has("locate") }));
}

/** Decrypts the secret with a registry's credentials. */
export function pullConfigOf(state: MarathonState, { secrets }: ImageRouteParts["options"], name: string): string | undefined {
  const sealed = state.secrets.get(name)?.sealed;
  const secret = sealed === undefined ? undefined : secrets?.decrypt(Buffer.from(sealed, "base64"), name);
  return secret && Buffer.from(secret).toString();
}

function respond(parts: ImageRouteParts, inspection: ImageInspection): HttpResponse {
  if (inspection.image) reportImage(parts, inspection.image);
  return jsonResponse(inspection);
}

async function inspectStored(parts: ImageRouteParts, caller: Caller, reference: string): Promise<HttpResponse> {
  const failed = ({ message }: { readonly message: string }): HttpResponse => jsonResponse({ state: "failed", message });
  const pinned = imagePinner(parts, caller)(reference);
  if (!pinned.ok) return pinned.error.isForbidden ? errorResponse(403, "forbidden", pinned.error.message) : failed(pinned.error);
  const details = must(parts.images, "the image store").details(must(parseStoredImage(pinned.value), "the pinned name"));
  return details.then((image) => respond(parts, { state: "found", image }), failed);
}

async function askAgent(parts: ImageRouteParts, agentId: string, query: ImageQuery): Promise<ImageReport> {
  try {
    const address = await parts.agentAddress(agentId);
    if (address === undefined) throw new Error("the agent is not registered");
    const url = `${clusterUrl(address)}/images/inspect`;
    const authorization = agentAuthorization(parts.authorization?.(), url);
    const { status, text } = await fetchText(url, {
      json: JSON.stringify(query),
      isRepeatable: true,
      authorization,
      deadlineMs,
      maxBytes,
      maxRedirects: 0,
    });
    if (status === 404) throw new Error("the agent is Apache Mesos, which cannot inspect images");
    if (status !== 200) throw new Error(`the agent responded with ${status} ${text.slice(0, 200)}`);
    return JSON.parse(text) as ImageReport;
  } catch (error) {
    return { state: "failed", message: errorMessage(error) };
  }
}
