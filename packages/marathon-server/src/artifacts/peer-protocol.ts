/**
 * Carries the `Replica` interface between Marathons. A request is signed with the key of `--secret_key_file`, which only they have.
 * The signature covers the method and the URL, and the URL has the hash of the body.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Readable } from "node:stream";
import { errorMessage } from "@mesolite/base/error-message";
import { allowEndlessBody, drainBody, openUrl, pipeStreams, readResponseText } from "@mesolite/net";
import type { SecretBox } from "@mesolite/service";
import { ArtifactProblem } from "./artifact-problem.ts";
import type { LocalReplica } from "./local-replica.ts";
import { type Content, type Inventory, isSha256, type Replica } from "./replica.ts";

const root = "/artifact-replica/";
const signatureHeader = "mesolite-replica-signature";
/** Far above the clock skew at which a cluster still works. */
const signatureLifetimeMs = 3_600_000;
const queryTimeoutMs = 5_000;
/** A busy disk may take this long to sync. */
const transferTimeoutMs = 30_000;
const maxInventoryBytes = 2 ** 26;
/** The status for a request that a Marathon has sent to itself. */
const loopStatus = 508;

export interface PeerIdentity {
  readonly box: SecretBox;
  /** Identifies this process, which may be listed among its peers under any name. */
  readonly id: string;
}

export class RemoteReplica implements Replica {
  readonly address: string;
  /** Whether the address has turned out to be this Marathon's own. */
  isSelf = false;
  readonly #origin: string;
  readonly #identity: PeerIdentity;
  readonly #signal: AbortSignal;

  constructor(url: string, identity: PeerIdentity, signal: AbortSignal) {
    ({ host: this.address, origin: this.#origin } = new URL(url));
    this.#identity = identity;
    this.#signal = signal;
  }

  async inventory(): Promise<Inventory> {
    return JSON.parse(await readResponseText(await this.#send("GET", "inventory", {}), maxInventoryBytes)) as Inventory;
  }

  async read(sha256: string): Promise<Readable | undefined> {
    const response = await this.#send("GET", "content", { sha256 });
    return response.statusCode === 200 ? response.setTimeout(2 * transferTimeoutMs) : void response.resume();
  }

  async write({ sha256, sizeBytes }: Content, data: Readable): Promise<void> {
    (await this.#send("PUT", "content", { sha256, size: `${sizeBytes}` }, data)).resume();
  }

  async drop(sha256: string, inventoryAtMs: number): Promise<void> {
    (await this.#send("DELETE", "content", { sha256, before: `${inventoryAtMs}` })).resume();
  }

  async absorb(path: string, sha256: string): Promise<void> {
    (await this.#send("DELETE", "plain-file", { sha256, path })).resume();
  }

  async #send(
    method: "GET" | "PUT" | "DELETE",
    name: string,
    query: Record<string, string>,
    body?: Readable,
  ): Promise<IncomingMessage> {
    const { box, id } = this.#identity;
    const target = `${root}${name}?${new URLSearchParams({ ...query, from: id, at: `${Date.now()}` })}`;
    const headers = { [signatureHeader]: box.sign(`${method} ${target}`) };
    const silenceMs = body ? transferTimeoutMs : queryTimeoutMs;
    const response = await openUrl(this.#origin + target, {
      method,
      headers,
      body,
      silenceMs,
      maxRedirects: 0,
      signal: this.#signal,
    });
    response.on("error", () => {}); // A reader of the body still gets the error.
    const { statusCode = 0 } = response;
    if (statusCode === 200 || statusCode === 204) return response;
    if (statusCode === loopStatus) this.isSelf = true;
    const text = await readResponseText(response, 2 ** 16);
    const message = statusCode === 401 || statusCode === 404 ? "it has no --artifact_peers" : text.slice(0, 300);
    throw new ArtifactProblem(statusCode === 507 ? 507 : 503, message);
  }
}

export function isPeerRequest({ url }: IncomingMessage): boolean {
  return url?.startsWith(root) ?? false;
}

/** Never rejects. */
export async function servePeer(
  replica: LocalReplica,
  { box, id }: PeerIdentity,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const reject = async (status: number, message: string): Promise<void> => {
    if (response.headersSent) return void response.destroy();
    if (!request.readableEnded) await drainBody(request);
    response.writeHead(status, { "Content-Type": "text/plain", Connection: "close" }).end(message);
  };
  try {
    const { method, url = "", headers } = request;
    const { pathname, searchParams: query } = new URL(url, "http://localhost");
    // A standby without --artifact_peers forwards every request to the leader, which must not respond in its place.
    if (headers["x-marathon-via"] !== undefined) return await reject(404, "Requests for a replica cannot be forwarded");
    if (!box.verify(`${method} ${url}`, String(headers[signatureHeader])))
      return await reject(403, "the request is not signed with the key of its --secret_key_file");
    if (Math.abs(Date.now() - Number(query.get("at"))) > signatureLifetimeMs)
      return await reject(403, "its clock differs by more than an hour");
    if (query.get("from") === id) return await reject(loopStatus, "this is the leader itself");
    const operation = `${method} ${pathname.slice(root.length)}`;
    if (operation === "GET inventory") return void response.end(JSON.stringify(await replica.inventory()));
    const sha256 = query.get("sha256") ?? "";
    if (!isSha256(sha256)) return await reject(400, "the hash is invalid");
    response.setTimeout(2 * transferTimeoutMs, () => response.destroy());
    if (operation === "GET content") {
      const data = await replica.read(sha256);
      if (data) return pipeStreams([data, response]);
    } else if (operation === "PUT content") {
      allowEndlessBody(request);
      await replica.write({ sha256, sizeBytes: Number(query.get("size")) }, request.iterator({ destroyOnReturn: false }));
    } else if (operation === "DELETE content") await replica.drop(sha256, Number(query.get("before")));
    else if (operation === "DELETE plain-file") await replica.absorb(query.get("path") ?? "", sha256);
    else return await reject(404, "unknown operation");
    response.writeHead(204).end();
  } catch (error) {
    await reject(error instanceof ArtifactProblem ? error.status : 500, errorMessage(error));
  }
}
