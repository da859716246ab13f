import { randomInt } from "node:crypto";
import { connect } from "node:net";
import { headerBytes, type Query, rcodes } from "../protocol/read-query.ts";
import { emptyResponse, headerFlags } from "../protocol/response-writer.ts";
import { udpSocket } from "../transport/dns-listeners.ts";
import type { Transport } from "../transport/exchange.ts";
import { frame, FrameReader } from "../transport/tcp-frames.ts";

export interface Resolver {
  readonly address: string;
  readonly port: number;
}

export interface ForwarderOptions {
  /** The time to wait for one resolver. */
  readonly timeoutMs: number;
  /** Queries above these limits get SERVFAIL immediately. A pending query holds at most one socket. */
  readonly maxPending?: number;
  readonly maxPendingPerClient?: number;
  readonly note: (peer: string, message: string) => void;
}

/** Receives a message from the resolver, or the reason why none will arrive. */
type Receiver = (result: Buffer | Error) => void;

/** A resolver that has failed is tried last for this long, so that it does not delay every query. */
const penaltyMs = 30_000;

/** Sends queries to other resolvers. Nothing is cached. */
export class Forwarder {
  readonly counts = { pending: 0, overLimit: 0, resolverFailures: 0 };
  readonly #options: Required<ForwarderOptions>;
  readonly #pendingByClient = new Map<string, number>();
  readonly #inFlight = new Map<string, Promise<Buffer | undefined>>();
  readonly #failedAtMs = new WeakMap<Resolver, number>();
  readonly #receivers = new Set<Receiver>();
  #isClosed = false;

  constructor(options: ForwarderOptions) {
    this.#options = { maxPending: 2_048, maxPendingPerClient: 512, ...options };
  }

  /** Tries the resolvers in order, over the client's transport. Resolves with undefined if none responds. Never rejects. */
  async forward(query: Query, client: string, transport: Transport, resolvers: readonly Resolver[]): Promise<Buffer | undefined> {
    const { maxPending, maxPendingPerClient, note } = this.#options;
    if (this.counts.pending >= maxPending || (this.#pendingByClient.get(client) ?? 0) >= maxPendingPerClient) {
      this.counts.overLimit++;
      note(
        client,
        `Too many forwarded queries are pending (limits: ${maxPending}, and ${maxPendingPerClient} per client); ${client} gets SERVFAIL`,
      );
      return undefined;
    }
    // Identical queries share one attempt. This also ends a loop through a resolver that forwards back to this server.
    const key = `${transport} ${query.message.toString("latin1", 2)}`;
    const shared = this.#inFlight.get(key) ?? this.#tryAll(query, transport, resolvers).finally(() => this.#inFlight.delete(key));
    this.#inFlight.set(key, shared);
    this.#countPending(client, 1);
    const response = await shared;
    this.#countPending(client, -1);
    if (!response) return undefined;
    if (transport === "udp" && response.length > query.udpBytes)
      return emptyResponse(query, rcodes.noError, headerFlags.truncated | headerFlags.recursionAvailable);
    return withId(response, query.message.readUInt16BE());
  }

  close(): void {
    this.#isClosed = true;
    for (const receive of this.#receivers) receive(new Error("the server is stopping"));
  }

  #countPending(client: string, change: number): void {
    this.counts.pending += change;
    const count = (this.#pendingByClient.get(client) ?? 0) + change;
    if (count > 0) this.#pendingByClient.set(client, count);
    else this.#pendingByClient.delete(client);
  }

  async #tryAll(query: Query, transport: Transport, resolvers: readonly Resolver[]): Promise<Buffer | undefined> {
    const penalty = (resolver: Resolver): number =>
      Number(performance.now() - (this.#failedAtMs.get(resolver) ?? -Infinity) < penaltyMs);
    let last: Buffer | undefined;
    for (const resolver of [...resolvers].sort((a, b) => penalty(a) - penalty(b))) {
      const result = this.#isClosed ? undefined : await this.#try(query, transport, resolver);
      if (!result || this.#isClosed) break;
      if (result instanceof Error) {
        this.counts.resolverFailures++;
        this.#failedAtMs.set(resolver, performance.now());
        this.#options.note(resolver.address, `The resolver ${resolver.address}:${resolver.port} failed: ${result.message}`);
        continue;
      }
      last = result;
      const rcode = result.readUInt8(3) & 15;
      if (rcode !== rcodes.servFail && rcode !== rcodes.refused && rcode !== rcodes.notImp) break;
    }
    return last;
  }

  /** Each attempt has its own source port and ID, so that a forged response has to guess both. */
  #try(query: Query, transport: Transport, resolver: Resolver): Promise<Buffer | Error> {
    const { timeoutMs } = this.#options;
    const request = withId(query.message, randomInt(0x1_00_00));
    return new Promise((resolve) => {
      let close: (() => void) | undefined;
      const receive: Receiver = (result) => {
        if (!(result instanceof Error) && !isResponseTo(request, query.questionEnd, result)) return;
        if (!this.#receivers.delete(receive)) return;
        clearTimeout(timer);
        // A socket can report an error before the function that opens it has returned.
        queueMicrotask(() => close?.());
        resolve(result);
      };
      const timer = setTimeout(() => receive(new Error(`no response within ${timeoutMs / 1_000} s`)), timeoutMs);
      this.#receivers.add(receive);
      try {
        close = (transport === "udp" ? sendUdp : sendTcp)(request, resolver, receive);
      } catch (error) {
        receive(error as Error);
      }
    });
  }
}

function withId(message: Buffer, id: number): Buffer {
  const copy = Buffer.from(message);
  copy.writeUInt16BE(id);
  return copy;
}

function isResponseTo(request: Buffer, questionEnd: number, response: Buffer): boolean {
  if (response.length < headerBytes || response.readUInt16BE() !== request.readUInt16BE()) return false;
  const flags = response.readUInt16BE(2);
  if (!(flags & headerFlags.response)) return false;
  // A server that cannot parse a query, for example one with EDNS0, may omit the question.
  if (response.readUInt16BE(4) === 0) return (flags & 15) === rcodes.formErr;
  const [asked, echoed] = [request, response].map((message) =>
    message.toString("latin1", headerBytes, questionEnd - 4).toLowerCase(),
  );
  return (
    asked === echoed && request.subarray(questionEnd - 4, questionEnd).equals(response.subarray(questionEnd - 4, questionEnd))
  );
}

/** The socket is connected, so the kernel drops packets from any other source. @returns a function that closes the socket */
function sendUdp(request: Buffer, { address, port }: Resolver, receive: Receiver): () => void {
  const socket = udpSocket(address).on("error", receive).on("message", receive);
  socket.once("connect", () => socket.send(request, (error) => error && receive(error)));
  socket.connect(port, address);
  return () => socket.removeAllListeners("connect").close();
}

function sendTcp(request: Buffer, { address, port }: Resolver, receive: Receiver): () => void {
  const frames = new FrameReader();
  const socket = connect({ host: address, port, noDelay: true }).on("error", receive);
  socket.on("end", () => receive(new Error("it closed the connection")));
  socket.on("data", (chunk: Buffer) => {
    frames.push(chunk);
    const response = frames.next();
    if (!response) return;
    receive(response);
    receive(new Error("its response does not match the query")); // This has no effect if the response was accepted.
  });
  socket.write(frame(request));
  return () => socket.destroy();
}
