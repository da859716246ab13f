import type { Forwarder } from "./forwarding/forwarder.ts";
import type { Resolver } from "./forwarding/resolvers.ts";
import { type AnswerContext, answerQuery } from "./protocol/answer-query.ts";
import { type Query, type Rcode, rcodes, readQuery, recordTypes } from "./protocol/read-query.ts";
import { emptyResponse, headerFlags, maxTcpBytes } from "./protocol/response-writer.ts";
import { relativeName } from "./records/dns-names.ts";
import type { NetworkClients } from "./records/network-clients.ts";
import type { Zone } from "./records/record-set.ts";
import type { Exchange, Transport } from "./transport/exchange.ts";

export interface Forwarding {
  readonly forwarder: Pick<Forwarder, "forward">;
  /** The resolvers for particular domains. */
  readonly zoneResolvers: ReadonlyMap<string, () => readonly Resolver[]>;
  readonly defaultResolvers: () => readonly Resolver[];
  readonly isForTasksOnly: boolean;
  readonly allowsClient: (address: string) => boolean;
}

export interface ResponderParts extends AnswerContext {
  readonly zones: readonly Zone[];
  readonly clients?: NetworkClients;
  /** Undefined if forwarding is disabled. */
  readonly forwarding: Forwarding | undefined;
  /** Reports a problem that a client can cause any number of times. */
  readonly note: (client: string, message: string) => void;
}

interface Client {
  readonly address: string;
  readonly transport: Transport;
  readonly isLocal: boolean;
}

type Route = { readonly domain: string } & ({ readonly zone: Zone } | { readonly resolvers: () => readonly Resolver[] });

/** A task's query waits up to 3 s for the first data after a start. Docker's embedded DNS server times out after 4 s. */
const waitForData = { polls: 15, pollIntervalMs: 200, maxQueries: 1_024 };

/** Decides for each message whether to answer, forward, reject or ignore it. */
export class Responder {
  readonly counts = { queries: 0, forwarded: 0, ignored: 0, truncated: 0 };
  /** The number of responses with each response code. */
  readonly responses: number[] = Array.from({ length: 16 }, () => 0);

  readonly #parts: ResponderParts;
  /** The longest domain comes first. */
  readonly #routes: readonly Route[];
  #waitingQueries = 0;

  constructor(parts: ResponderParts) {
    this.#parts = parts;
    this.#routes = [
      ...[...(parts.forwarding?.zoneResolvers ?? [])].map(([domain, resolvers]) => ({ domain, resolvers })),
      ...parts.zones.map((zone) => ({ domain: zone.domain, zone })),
    ].sort((a, b) => b.domain.length - a.domain.length);
  }

  readonly exchange: Exchange = (message, client, transport) =>
    this.#handle(message, { address: client, transport, isLocal: false });

  /** For a listener that only this machine and its containers can reach. */
  readonly localExchange: Exchange = (message, client, transport) =>
    this.#handle(message, { address: client, transport, isLocal: true });

  #handle(message: Buffer, client: Client): ReturnType<Exchange> {
    const query = readQuery(message);
    if (!query) return void this.counts.ignored++;
    this.counts.queries++;
    try {
      const response = this.#respond(query, client);
      return response instanceof Promise ? response.then((forwarded) => this.#count(forwarded)) : this.#count(response);
    } catch (error) {
      this.#parts.note(
        client.address,
        `Cannot answer a query for ${JSON.stringify(query.name)} from ${client.address}: ${(error as Error).stack}`,
      );
      return this.#count(this.#reject(query, rcodes.servFail));
    }
  }

  #respond(query: Query, client: Client): Buffer | Promise<Buffer> {
    if (query.error !== undefined) return this.#reject(query, query.error);
    if (query.type === recordTypes.AXFR || query.type === recordTypes.IXFR) return this.#reject(query, rcodes.refused);
    const response = this.#route(query, client);
    const mayWait = client.isLocal && this.#waitingQueries < waitForData.maxQueries;
    if (response instanceof Promise || !mayWait || !lacksData(response)) return response;
    return this.#awaitData(query, client).catch(() => response);
  }

  #route(query: Query, client: Client): Buffer | Promise<Buffer> {
    const ofClient = this.#parts.clients?.zoneFor(query.name, client.address);
    if (ofClient) return this.#answer(query, client, ofClient, query.name);
    for (const route of this.#routes) {
      const name = relativeName(query.name, route.domain);
      if (name === undefined) continue;
      return "resolvers" in route
        ? this.#forward(query, client, route.resolvers())
        : this.#answer(query, client, route.zone, name);
    }
    return this.#forward(query, client, this.#parts.forwarding?.defaultResolvers() ?? []);
  }

  #answer(query: Query, { transport }: Client, zone: Zone, name: string): Buffer {
    if (!query.isInternetClass) return this.#reject(query, rcodes.refused);
    return answerQuery(query, zone, name, transport === "udp" ? query.udpBytes : maxTcpBytes, this.#parts);
  }

  /** Many programs exit if a lookup fails at their start, even with a temporary error. */
  async #awaitData(query: Query, client: Client): Promise<Buffer> {
    for (let poll = 1; ; poll++) {
      this.#waitingQueries++;
      await new Promise((resolve) => void setTimeout(resolve, waitForData.pollIntervalMs).unref());
      this.#waitingQueries--;
      const response = this.#route(query, client);
      if (response instanceof Promise || !lacksData(response) || poll === waitForData.polls) return response;
    }
  }

  #forward(query: Query, client: Client, resolvers: readonly Resolver[]): Buffer | Promise<Buffer> {
    const { forwarding, clients, note } = this.#parts;
    // After REFUSED, musl waits for its timeout, and c-ares skips the remaining search domains.
    if (clients?.isInternal(client.address)) return this.#reject(query, rcodes.nxDomain);
    if (client.isLocal && clients?.hasOwnNameServers(client.address)) return this.#reject(query, rcodes.refused);
    if (!forwarding || resolvers.length === 0 || (forwarding.isForTasksOnly && !client.isLocal))
      return this.#reject(query, rcodes.refused);
    if (!client.isLocal && !forwarding.allowsClient(client.address)) {
      note(
        client.address,
        `Refused to forward a query from ${client.address}, which is not part of the cluster. To allow it, add it to --forward_clients`,
      );
      return this.#reject(query, rcodes.refused);
    }
    this.counts.forwarded++;
    return forwarding.forwarder
      .forward(query, client.address, client.transport, resolvers)
      .then((response) => response ?? this.#reject(query, rcodes.servFail));
  }

  #reject(query: Query, rcode: Rcode): Buffer {
    return emptyResponse(query, rcode, this.#parts.flags);
  }

  #count(response: Buffer): Buffer {
    const flags = response.readUInt16BE(2);
    this.responses[flags & 15] = (this.responses[flags & 15] ?? 0) + 1;
    if (flags & headerFlags.truncated) this.counts.truncated++;
    return response;
  }
}

function lacksData(response: Buffer): boolean {
  return (response.readUInt8(3) & 15) === rcodes.servFail;
}
