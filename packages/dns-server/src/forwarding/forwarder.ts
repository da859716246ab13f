import { randomInt } from "node:crypto";
import { connect } from "node:net";
import { headerBytes, optBytes, type Query, rcodes } from "../protocol/read-query.ts";
import { emptyResponse, headerFlags } from "../protocol/response-writer.ts";
import { udpSocket } from "../transport/dns-listeners.ts";
import type { Transport } from "../transport/exchange.ts";
import { frame, FrameReader } from "../transport/tcp-frames.ts";
import { LoopDetector } from "./loop-detector.ts";
import { type Resolver, resolverText } from "./resolvers.ts";
import { ResponseCache } from "./response-cache.ts";

export interface ForwarderOptions {
  /** The time after which the next resolver is tried too. */
  readonly timeoutMs: number;
  /** The time for which a slow resolver's response is still accepted. */
  readonly maxWaitMs?: number;
  readonly maxCacheTtlSeconds?: number;
  /** Queries above these limits get SERVFAIL immediately. A pending query holds at most one socket for each resolver. */
  readonly maxPending?: number;
  readonly maxPendingPerClient?: number;
  readonly note: (peer: string, message: string) => void;
}

/** Receives a message from the resolver, or the reason why none will arrive. */
type Receiver = (result: Buffer | Error) => void;

/** A resolver that has failed is tried last for this long, so that it does not delay every query. */
const penaltyMs = 30_000;
/** The retries of a client join its first query, so this server has to repeat a lost packet itself. */
const resendIntervalMs = 1_500;

/** glibc and idle TCP connections time out after 10 s. They get SERVFAIL before that. */
const defaultMaxWaitMs = 9_000;

/** Sends queries to other resolvers, and caches their responses. */
export class Forwarder {
  readonly counts = { pending: 0, overLimit: 0, resolverFailures: 0 };
  readonly cache: ResponseCache;
  cacheHits = 0;
  readonly #loops: LoopDetector;
  readonly #options: Required<ForwarderOptions>;
  readonly #pendingByClient = new Map<string, number>();
  readonly #inFlight = new Map<string, Promise<Buffer | undefined>>();
  readonly #failedAtMs = new WeakMap<Resolver, number>();
  readonly #receivers = new Set<Receiver>();
  #isClosed = false;

  constructor(options: ForwarderOptions) {
    this.#options = {
      maxPending: 2_048,
      maxPendingPerClient: 512,
      maxWaitMs: defaultMaxWaitMs,
      maxCacheTtlSeconds: 0,
      ...options,
    };
    this.cache = new ResponseCache(this.#options.maxCacheTtlSeconds);
    this.#loops = new LoopDetector({
      send: (query, resolver) => new Promise((resolve) => void this.#try(query, "udp", resolver, resolve)),
      onLoop: (resolver) =>
        options.note(
          "forwarding loop",
          `Forwarding loop: the resolver ${resolverText(resolver)} sends queries back to this server, and is used only if there is no other. Make it forward only the cluster's domains, or set --resolvers`,
        ),
    });
  }

  /** Tries the resolvers in order, over the client's transport. Resolves with undefined if none responds. Never rejects. */
  async forward(query: Query, client: string, transport: Transport, resolvers: readonly Resolver[]): Promise<Buffer | undefined> {
    const { maxPending, maxPendingPerClient, note } = this.#options;
    if (this.#loops.receive(query, client)) return emptyResponse(query, rcodes.nxDomain, headerFlags.recursionAvailable);
    const cacheKey = cacheKeyOf(query);
    const cached = cacheKey === undefined ? undefined : this.cache.get(cacheKey, performance.now());
    if (cached) {
      this.cacheHits++;
      return responseFor(query, transport, cached);
    }
    if (this.counts.pending >= maxPending || (this.#pendingByClient.get(client) ?? 0) >= maxPendingPerClient) {
      this.counts.overLimit++;
      note(
        client,
        `Too many forwarded queries are pending (limits: ${maxPending}, and ${maxPendingPerClient} per client); ${client} gets SERVFAIL`,
      );
      return undefined;
    }
    // Identical queries share one attempt. This also ends a loop through a resolver that forwards back to this server.
    const key = `${transport} ${query.udpBytes} ${cacheKey ?? query.message.toString("latin1", 2)}`;
    const selected = this.#loops.select(resolvers);
    if (this.#inFlight.has(key) && this.#loops.returnsFrom(client, selected)) return undefined;
    const shared =
      this.#inFlight.get(key) ??
      this.#tryAll(cacheKey === undefined ? query : withoutOptions(query), transport, selected).then((response) => {
        this.#inFlight.delete(key);
        if (response && cacheKey !== undefined) this.cache.set(cacheKey, response, performance.now());
        return response;
      });
    this.#inFlight.set(key, shared);
    this.#countPending(client, 1);
    const response = await shared;
    this.#countPending(client, -1);
    return response && responseFor(query, transport, response);
  }

  /** Whether the resolver is known to forward back to this server. */
  hasLoop(resolver: Resolver): boolean {
    return this.#loops.has(resolver);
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

  /** A slow resolver stays in the race while the next ones are tried. The first usable response wins. */
  #tryAll(query: Query, transport: Transport, resolvers: readonly Resolver[]): Promise<Buffer | undefined> {
    const penalty = (resolver: Resolver): number =>
      Number(performance.now() - (this.#failedAtMs.get(resolver) ?? -Infinity) < penaltyMs);
    const untried = resolvers.toSorted((a, b) => penalty(a) - penalty(b));
    const attempts = new Set<() => void>();
    let last: Buffer | undefined;
    let timer: NodeJS.Timeout | undefined;
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        for (const cancel of attempts) cancel();
        resolve(last);
      };
      const tryNext = (): void => {
        const resolver = untried.shift();
        if (this.#isClosed || (!resolver && attempts.size === 0)) return finish();
        if (!resolver) return;
        let isSlow = false;
        clearTimeout(timer);
        timer = setTimeout(() => {
          if (!attempts.has(cancel)) return;
          isSlow = true;
          this.#onFailure(resolver, `no response within ${this.#options.timeoutMs / 1_000} s`);
          void this.#loops.probe(resolver);
          tryNext();
        }, this.#options.timeoutMs);
        const cancel = this.#try(query, transport, resolver, (result) => {
          attempts.delete(cancel);
          if (!(result instanceof Error)) last = result;
          else if (!isSlow && !this.#isClosed) this.#onFailure(resolver, result.message);
          if (last && isUsable(last)) finish();
          else tryNext();
        });
        attempts.add(cancel);
      };
      tryNext();
    });
  }

  #onFailure(resolver: Resolver, reason: string): void {
    this.counts.resolverFailures++;
    this.#failedAtMs.set(resolver, performance.now());
    this.#options.note(resolver.address, `The resolver ${resolverText(resolver)} failed: ${reason}`);
  }

  /**
   * Each attempt has its own source port and ID, so that a forged response has to guess both.
   * @param onResult is called at most once, and only after this method has returned
   * @returns a function that cancels the attempt
   */
  #try(query: Query, transport: Transport, resolver: Resolver, onResult: Receiver): () => void {
    const { timeoutMs, maxWaitMs } = this.#options;
    const waitMs = Math.max(timeoutMs, maxWaitMs);
    const request = withId(query.message, randomInt(0x1_00_00));
    let close: (() => void) | undefined;
    const cancel = (): void => {
      clearTimeout(timer);
      if (this.#receivers.delete(receive)) close?.();
    };
    // A socket can report an error before the function that opens it has returned.
    const receive: Receiver = (result) =>
      queueMicrotask(() => {
        if (!this.#receivers.has(receive) || !(result instanceof Error || isResponseTo(request, query.questionEnd, result)))
          return;
        cancel();
        onResult(result);
      });
    const timer = setTimeout(() => receive(new Error(`no response within ${waitMs / 1_000} s`)), waitMs);
    this.#receivers.add(receive);
    try {
      close = transport === "udp" ? sendUdp(request, resolver, receive) : sendTcp(request, resolver, receive);
    } catch (error) {
      receive(error as Error);
    }
    return cancel;
  }
}

function isUsable(response: Buffer): boolean {
  const rcode = response.readUInt8(3) & 15;
  return rcode !== rcodes.servFail && rcode !== rcodes.refused && rcode !== rcodes.notImp;
}

/** Returns everything that a response depends on, or undefined if the query has further records, such as a signature. */
function cacheKeyOf({ message, questionEnd, hasEdns }: Query): string | undefined {
  if (message.readUInt32BE(8) !== Number(hasEdns)) return undefined;
  // `query.name` is ambiguous, because a label can contain a dot.
  const name = message.toString("latin1", headerBytes, questionEnd - 4).replace(/[A-Z]+/g, (text) => text.toLowerCase());
  const ednsFlags = hasEdns ? message.readUInt16BE(questionEnd + 7) : "";
  return [message.readUInt16BE(2), ednsFlags, message.readUInt32BE(questionEnd - 4), name].join();
}

/** Removes EDNS0 options, such as cookies, which would make the response valid for only one client. */
function withoutOptions(query: Query): Query {
  if (!query.hasEdns) return query;
  const message = Buffer.from(query.message.subarray(0, query.questionEnd + optBytes));
  message.writeUInt16BE(0, message.length - 2);
  return { ...query, message };
}

/** Gives a shared response the ID of a client's query, and its question in the same case. */
function responseFor(query: Query, transport: Transport, response: Buffer): Buffer {
  if (transport === "udp" && response.length > query.udpBytes)
    return emptyResponse(query, rcodes.noError, headerFlags.truncated | headerFlags.recursionAvailable);
  const copy = withId(response, query.message.readUInt16BE());
  if (copy.readUInt16BE(4) > 0) query.message.copy(copy, headerBytes, headerBytes, query.questionEnd);
  return copy;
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
  const send = (): void => socket.send(request, (error) => error && receive(error));
  let timer: NodeJS.Timeout | undefined;
  socket.once("connect", () => {
    timer = setInterval(send, resendIntervalMs);
    send();
  });
  socket.connect(port, address);
  return () => {
    clearInterval(timer);
    socket.removeAllListeners("connect").close();
  };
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
