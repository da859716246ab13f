/**
 * Restores the client's address of a request that a proxy or a standby has passed on. The source address proves nothing, because
 * tasks share it. A proxy cannot add a header to a connection that it does not decrypt, so it announces the connection with the
 * credential of its machine. A standby signs the address.
 */
import type { IncomingMessage } from "node:http";
import { isIP, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { clientAddress, type HttpRequest, type HttpResponse, trustForwardedAddress } from "@mesolite/net";
import { errorResponse } from "../http/error-response.ts";
import type { MarathonOptions } from "../marathon-options.ts";

export const relayedConnectionsPath = "/relayed-connections";
const signedHeader = "x-mesolite-client";
/** Limits the connections that have not sent a request yet. Beyond it, the oldest one counts as its proxy's. */
const maxAnnounced = 50_000;
const announcementMs = 120_000;

export class ClientAddresses {
  readonly #options: MarathonOptions;
  /** By the address and the source port of the proxy, oldest first. */
  readonly #announced = new Map<string, { readonly client: string; readonly untilMs: number }>();
  readonly #relayed = new WeakMap<Socket, string | undefined>();

  constructor(options: MarathonOptions) {
    this.#options = options;
  }

  /** A machine can announce only the connections from its own address. */
  announce({ raw, query }: HttpRequest, principal: string | undefined): HttpResponse {
    if (!principal?.startsWith("machine/")) return errorResponse(403, "forbidden", "Only the proxies can announce connections");
    const [port, client] = [query.get("port") ?? "", query.get("client") ?? ""];
    if (!/^\d{1,5}$/.test(port) || client.length > 64 || isIP(client) === 0)
      return errorResponse(422, "invalidParameter", "Expected a port number in `port`, and an IP address in `client`");
    const [key, nowMs] = [`${raw.socket.remoteAddress} ${port}`, performance.now()];
    for (const [oldest, { untilMs }] of this.#announced) {
      if (nowMs < untilMs && this.#announced.size < maxAnnounced) break;
      this.#announced.delete(oldest);
    }
    this.#announced.delete(key);
    this.#announced.set(key, { client, untilMs: nowMs + announcementMs });
    return { status: 204 };
  }

  /** Makes `clientAddress` return the address of the original client. */
  restore(request: IncomingMessage): void {
    const client = this.#relayedClient(request.socket) ?? this.#signedClient(request);
    if (client === undefined) return;
    request.headers["x-forwarded-for"] = client;
    trustForwardedAddress(request);
    delete request.headers["x-forwarded-for"];
  }

  /** Prepares a request that a standby forwards to the leader. */
  sign(request: IncomingMessage): void {
    const [client, { secrets }] = [clientAddress(request), this.#options];
    request.headers[signedHeader] = secrets && `${client} ${secrets.sign(`client address ${client}`)}`;
  }

  #signedClient({ headers: { [signedHeader]: header } }: IncomingMessage): string | undefined {
    if (typeof header !== "string") return undefined;
    const [client = "", signature = ""] = header.split(" ", 2);
    return this.#options.secrets?.verify(`client address ${client}`, signature) ? client : undefined;
  }

  #relayedClient(socket: Socket): string | undefined {
    // A daemon of the proxy's machine may get the port of an announced connection that never sent a request.
    const { servername } = socket as Partial<TLSSocket>;
    if (!servername || servername.toLowerCase() !== this.#options.flags?.web_host) return undefined;
    if (!this.#relayed.has(socket)) {
      const key = `${socket.remoteAddress} ${socket.remotePort}`;
      const found = this.#announced.get(key);
      this.#announced.delete(key);
      this.#relayed.set(socket, found && performance.now() < found.untilMs ? found.client : undefined);
    }
    return this.#relayed.get(socket);
  }
}
