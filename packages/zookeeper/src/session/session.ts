import { unreachable } from "@mesolite/base";
import { ZooKeeperError, type ZooKeeperErrorCode } from "../errors.ts";
import type { Frame } from "../jute/frame-splitter.ts";
import { JuteError, JuteReader } from "../jute/reader.ts";
import { decodeAnswer, readReplyHeader, type ReplyHeader } from "../protocol/decode-reply.ts";
import { encodePing, encodeRequest } from "../protocol/encode-request.ts";
import { type ConnectReply, encodeConnectRequest, noSession, type SessionKey } from "../protocol/handshake.ts";
import { specialXid } from "../protocol/numbers.ts";
import { pathOf } from "../protocol/operation.ts";
import { readWatchEvent } from "../protocol/watch-event.ts";
import { admit } from "./admit.ts";
import { AuthList, maxCredentials } from "./auth-list.ts";
import { type Greeted, Greeting, loginFailed } from "./greeting.ts";
import { Heartbeat } from "./heartbeat.ts";
import type { Request, SessionConfig, SessionEffect, SessionEvent, SessionState } from "./messages.ts";
import { RequestQueue, type Entry, type Failure } from "./request-queue.ts";
import { RequestWindow } from "./request-window.ts";
import { ServerList, type ServerAddress } from "./server-list.ts";
import { WatchTable } from "./watch-table.ts";

/** The connection state. `ended` is final. */
type Link =
  | { readonly kind: "none"; readonly retryAtMs: number }
  | Dialing
  | { readonly kind: "online"; readonly server: ServerAddress; readonly sinceMs: number }
  | { readonly kind: "ended"; readonly code: ZooKeeperErrorCode; readonly why: string };

interface Dialing {
  readonly kind: "dialing";
  readonly server: ServerAddress;
  readonly timeoutAtMs: number;
  /** `greeting` and `helloSentAtMs` are set once the socket is connected. */
  readonly greeting?: Greeting;
  readonly helloSentAtMs?: number;
}

/** A connection that lasts this long counts as a success and resets the backoff. */
const stableAfterMs = 1000;

type Ending = Omit<Extract<Greeted, { kind: "over" }>, "kind">;
const closed: Ending = { code: "Closed", why: "the client was closed", state: { kind: "closed" } };

const aboutConnection: ReadonlySet<SessionEvent["kind"]> = new Set(["connectionOpened", "connectionClosed", "frameReceived"]);

/**
 * One ZooKeeper session across any number of connections, as a state machine without I/O. `nowMs` comes from the monotonic clock.
 * The driver sends "woke" at {@link wakeAtMs}.
 */
export class Session {
  readonly #config: SessionConfig;
  readonly #servers: ServerList;
  readonly #queue = new RequestQueue();
  readonly #window: RequestWindow;
  readonly #watches = new WatchTable();
  readonly #auths = new AuthList();
  #link: Link = { kind: "none", retryAtMs: Infinity };
  #key: SessionKey;
  readonly #heartbeat: Heartbeat;
  #lastZxid = 0n;
  /**
   * Whether the next handshake must check that the server has the client's last transaction. See {@link
   * Session.#onHandshakeDropped}.
   */
  #doubtsHistory = false;
  #atRisk = false;
  #closing = false;
  #lastFault: string | undefined;
  #effects: SessionEffect[] = [];

  constructor(config: SessionConfig) {
    this.#config = config;
    this.#servers = new ServerList(config.servers, config.seed);
    this.#key = config.resume ?? noSession;
    this.#heartbeat = new Heartbeat(config.timeoutMs);
    this.#window = new RequestWindow(config.maxInFlight);
  }

  get lastZxid(): bigint {
    return this.#lastZxid;
  }

  /** Returns how long the session is guaranteed to stay alive, or 0 if it may have expired. Check it right before acting. */
  safeForMs(nowMs: number): number {
    if (this.#link.kind === "ended" || this.#heartbeat.safeUntilMs === undefined || this.#atRisk) return 0;
    return Math.max(0, this.#heartbeat.safeUntilMs - nowMs);
  }

  /** How many requests may be in flight now. */
  requestWindow(nowMs: number): number {
    return this.#window.size(nowMs, this.#heartbeat.timeoutMs);
  }

  /** Why the last connection or connection attempt failed. */
  get lastFault(): string | undefined {
    return this.#lastFault;
  }

  step(event: SessionEvent, nowMs: number): readonly SessionEffect[] {
    this.#effects = [];
    if (this.#link.kind === "ended") this.#rejectAfterEnd(event);
    else {
      // Check the lease before handling the event. After a process pause, buffered responses could otherwise hide that the lease
      // has expired.
      const link = this.#link;
      this.#watchLease(nowMs);
      // If the lease check dropped the connection, discard an event about that connection instead of applying it to the next one.
      if (this.#link === link || !aboutConnection.has(event.kind)) this.#handle(event, nowMs);
    }
    return this.#effects;
  }

  /** The time at which the driver must send "woke". */
  wakeAtMs(): number {
    if (this.#link.kind === "ended") return Infinity;
    const lease = this.#atRisk ? Infinity : (this.#heartbeat.safeUntilMs ?? Infinity);
    return Math.min(this.#linkDueMs(), lease, this.#queue.nextDeadlineMs);
  }

  #linkDueMs(): number {
    switch (this.#link.kind) {
      case "none":
        return this.#link.retryAtMs;
      case "dialing":
        return this.#link.timeoutAtMs;
      case "online":
        return Math.min(this.#heartbeat.silentAtMs, this.#heartbeat.pingDueMs);
      case "ended":
        return Infinity;
      default:
        return unreachable(this.#link);
    }
  }

  #handle(event: SessionEvent, nowMs: number): void {
    switch (event.kind) {
      case "started":
        return this.#dial(nowMs);
      case "connectionOpened":
        return this.#sendConnectRequest(nowMs);
      case "connectionClosed":
        this.#onHandshakeDropped();
        return this.#lost(event.cause, nowMs);
      case "frameReceived":
        return this.#receive(event.frame, nowMs);
      case "submitted":
        return this.#submit(event.request, nowMs);
      case "authAdded":
        return this.#addAuth(event.id, event.scheme, event.auth);
      case "digestsChanged":
        this.#auths.setDigests(event.digests);
        return this.#sendAuths();
      case "closeAsked":
        return this.#close(event.endSession);
      case "serversChanged":
        return this.#servers.replace(event.servers);
      case "woke":
        return this.#wake(nowMs);
      default:
        return unreachable(event);
    }
  }

  // Connection handling

  #dial(nowMs: number): void {
    const server = this.#servers.next();
    this.#link = { kind: "dialing", server, timeoutAtMs: nowMs + this.#servers.attemptTimeoutMs(this.#heartbeat.timeoutMs) };
    this.#effects.push({ kind: "connect", server });
  }

  #sendConnectRequest(nowMs: number): void {
    if (this.#link.kind !== "dialing") return;
    const greeting = new Greeting(this.#config.sasl, this.#doubtsHistory ? this.#lastZxid : undefined);
    this.#link = { ...this.#link, greeting, helloSentAtMs: nowMs };
    const lastZxid = this.#doubtsHistory ? 0n : this.#lastZxid;
    const request = { lastZxid, timeoutMs: this.#config.timeoutMs, session: this.#key };
    this.#send(encodeConnectRequest(request));
  }

  /**
   * Handles a server that closed the connection without responding to the handshake. A server does that in two cases: it has not
   * seen the client's last transaction, or it is not serving yet. If the ensemble was restored from an old backup, the first case
   * would last forever. Once the session is at risk, the client therefore connects without naming its last transaction, and then
   * checks the server's history with a ping. If the client was only cut off by a network partition, this check succeeds and the
   * client keeps its session.
   */
  #onHandshakeDropped(): void {
    const isUnanswered = this.#link.kind === "dialing" && this.#link.greeting !== undefined;
    if (isUnanswered && this.#atRisk && this.#lastZxid > 0n) this.#doubtsHistory = true;
  }

  #continueHandshake(frame: Uint8Array, nowMs: number): void {
    const link = this.#link;
    if (link.kind !== "dialing" || !link.greeting) return;
    const greeted = link.greeting.receive(frame);
    switch (greeted.kind) {
      case "ask":
        return this.#send(greeted.bytes);
      case "granted":
        return this.#goOnline(link, greeted.reply, nowMs);
      case "over":
        return this.#end(greeted);
      case "none":
        return;
      default:
        return unreachable(greeted);
    }
  }

  #goOnline({ server, helloSentAtMs }: Dialing, reply: ConnectReply, nowMs: number): void {
    this.#doubtsHistory = false;
    this.#key = reply.session;
    this.#link = { kind: "online", server, sinceMs: nowMs };
    this.#heartbeat.greeted(helloSentAtMs ?? nowMs, reply.timeoutMs, nowMs);
    this.#recovers(nowMs);
    this.#reportConnected(server);
    this.#auths.reset();
    for (const bytes of [...this.#auths.unsent(), ...this.#watches.restore(this.#lastZxid)]) this.#send(bytes);
    this.#pump(nowMs);
  }

  /** Handles a connection that was lost or must be dropped. */
  #lost(cause: string, nowMs: number): void {
    const link = this.#link;
    if (link.kind !== "dialing" && link.kind !== "online") return;
    this.#lastFault = cause;
    this.#effects.push({ kind: "disconnect" });
    this.#fail(this.#queue.connectionLost(cause));
    if (this.#closing) return this.#end(closed);
    // Back off from a server that repeatedly accepts the session and then disconnects immediately.
    const stable = link.kind === "online" && nowMs - link.sinceMs >= stableAfterMs;
    if (stable) this.#servers.worked();
    const waitMs = stable ? 0 : this.#servers.failed();
    this.#link = { kind: "none", retryAtMs: nowMs + waitMs };
    if (link.kind === "online") this.#suspend(cause);
    if (waitMs === 0) this.#dial(nowMs);
  }

  #suspend(cause: string): void {
    this.#changeState({ kind: "suspended", safeUntilMs: this.#heartbeat.safeUntilMs ?? 0, atRisk: this.#atRisk, cause });
  }

  #wake(nowMs: number): void {
    this.#fail(this.#queue.overdue(nowMs));
    const link = this.#link;
    if (link.kind === "none" && nowMs >= link.retryAtMs) return this.#dial(nowMs);
    if (link.kind === "dialing" && nowMs >= link.timeoutAtMs) {
      this.#servers.timedOut();
      return this.#lost(`${link.server.host}:${link.server.port} did not respond in time`, nowMs);
    }
    if (link.kind !== "online") return;
    if (nowMs >= this.#heartbeat.silentAtMs)
      return this.#lost(`${link.server.host}:${link.server.port} stopped responding`, nowMs);
    if (nowMs < this.#heartbeat.pingDueMs) return;
    this.#heartbeat.pingSent(nowMs);
    this.#send(encodePing());
  }

  // Lease

  /** @returns whether the session was at risk and has now recovered */
  #recovers(nowMs: number): boolean {
    const { safeUntilMs } = this.#heartbeat;
    if (!this.#atRisk || safeUntilMs === undefined || nowMs >= safeUntilMs) return false;
    this.#atRisk = false;
    return true;
  }

  #watchLease(nowMs: number): void {
    const { safeUntilMs } = this.#heartbeat;
    if (safeUntilMs === undefined || this.#atRisk || nowMs < safeUntilMs) return;
    this.#atRisk = true;
    this.#effects.push({ kind: "reportRisk" });
    if (this.#link.kind === "online")
      this.#lost("the server has not acknowledged any request recently, so the session may expire", nowMs);
    else this.#suspend("no server could be reached in time");
  }

  // Requests

  #submit(request: Request, nowMs: number): void {
    if (this.#closing) return this.#reject(request, "Closed", "the client is being closed");
    const usage = { queue: this.#queue, watches: this.#watches, isOnline: this.#link.kind === "online" };
    const admitted = admit(request, usage, this.#config);
    if (!admitted.ok) return this.#reject(request, admitted.code, admitted.why);
    this.#queue.add(request, admitted.frame);
    this.#pump(nowMs);
  }

  #pump(nowMs: number): void {
    while (this.#link.kind === "online" && this.#queue.inFlight < this.requestWindow(nowMs)) {
      const entry = this.#queue.send();
      if (!entry) return;
      this.#send(entry.frame);
    }
  }

  #receive(frame: Frame, nowMs: number): void {
    this.#heartbeat.frameReceived(nowMs);
    try {
      if (this.#link.kind === "online") this.#readReply(frame, nowMs);
      else if (frame.kind === "whole") this.#continueHandshake(frame.bytes, nowMs);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.#lost(`cannot decode the server's response: ${error.message}`, nowMs);
    }
  }

  #readReply(frame: Frame, nowMs: number): void {
    const reader = new JuteReader(frame.kind === "whole" ? frame.bytes : frame.head);
    const header = readReplyHeader(reader);
    if (header.zxid > 0n) this.#lastZxid = header.zxid;
    switch (header.xid) {
      case specialXid.notification:
        return this.#notify(reader);
      case specialXid.ping:
        this.#heartbeat.pingAnswered(nowMs);
        // Report "connected" again. The first report came while the session was still at risk, so listeners that need a safe
        // session are still waiting.
        if (this.#recovers(nowMs) && this.#link.kind === "online") this.#reportConnected(this.#link.server);
        return;
      case specialXid.auth:
        return this.#authAnswered(header.err);
      case specialXid.setWatches:
        return;
      default:
        return this.#answered(header, frame, reader, nowMs);
    }
  }

  #answered(header: ReplyHeader, frame: Frame, reader: JuteReader, nowMs: number): void {
    const entry = this.#queue.awaiting(header.xid);
    if (!entry) throw new JuteError(`out-of-order response to request ${header.xid}`);
    if (entry.request.operation.kind === "closeSession") {
      return this.#end(closed);
    }
    if (!entry.abandoned) this.#settle(entry, header, frame, reader);
    this.#queue.answered();
    this.#window.responseReceived(nowMs);
    this.#pump(nowMs);
  }

  #settle({ request }: Entry, header: ReplyHeader, frame: Frame, reader: JuteReader): void {
    const { id, operation, watchId } = request;
    if (frame.kind === "tooLarge") {
      const error = new ZooKeeperError(
        "FrameTooLarge",
        `The response to ${operation.kind} ${pathOf(operation) ?? ""} is ${frame.lengthBytes} bytes, more than this client's maxReplyBytes`,
        { path: pathOf(operation) },
      );
      return void this.#effects.push({ kind: "fail", id, error });
    }
    const answer = decodeAnswer(operation, header.err, reader);
    if (answer instanceof ZooKeeperError) return void this.#effects.push({ kind: "fail", id, error: answer });
    if (watchId !== undefined) this.#watches.add(operation, answer !== undefined, watchId);
    this.#effects.push({ kind: "answer", id, answer });
  }

  #notify(reader: JuteReader): void {
    const event = readWatchEvent(reader);
    if (!event) return;
    const ids = this.#watches.fire(event.kind, event.path);
    if (ids.length > 0) this.#effects.push({ kind: "fireWatches", ids, event });
  }

  // Credentials and shutdown

  #addAuth(id: number, scheme: string, auth: Uint8Array): void {
    if (this.#auths.size >= maxCredentials) {
      const error = new ZooKeeperError("QueueFull", `a session can have at most ${maxCredentials} credentials`);
      return void this.#effects.push({ kind: "fail", id, error });
    }
    this.#auths.add(id, scheme, auth);
    this.#sendAuths();
  }

  #sendAuths(): void {
    if (this.#link.kind !== "online") return;
    for (const bytes of this.#auths.unsent()) this.#send(bytes);
  }

  #authAnswered(err: number): void {
    if (err !== 0) return this.#end(loginFailed("rejected the credentials"));
    const id = this.#auths.accepted();
    if (id !== undefined) this.#effects.push({ kind: "answer", id, answer: undefined });
  }

  #close(endSession: boolean): void {
    if (this.#closing) return;
    this.#closing = true;
    const error = new ZooKeeperError("Closed", "The client was closed before the request was sent");
    this.#fail(this.#queue.failWaiting(() => error));
    if (!endSession || this.#link.kind !== "online") return this.#end(closed);
    const operation = { kind: "closeSession" } as const;
    const request: Request = { id: -1, operation, watchId: undefined, deadlineMs: Infinity, onConnectionLoss: "fail" };
    this.#queue.add(request, encodeRequest(operation));
    const entry = this.#queue.send();
    if (entry) this.#send(entry.frame);
  }

  #end({ code, why, state }: Ending): void {
    this.#effects.push({ kind: "disconnect" });
    this.#fail(this.#queue.failAll(why, ({ request }) => new ZooKeeperError(code, why, { path: pathOf(request.operation) })));
    for (const id of this.#auths.open()) this.#effects.push({ kind: "fail", id, error: new ZooKeeperError(code, why) });
    const hadSession = this.#heartbeat.safeUntilMs !== undefined;
    this.#link = { kind: "ended", code, why };
    if (hadSession && !this.#atRisk && code !== "Closed") this.#effects.push({ kind: "reportRisk" });
    this.#changeState(state);
    if (this.#config.reportsLostWatches === false) return;
    for (const { path, ids } of this.#watches.takeAll()) {
      this.#effects.push({ kind: "fireWatches", ids, event: { kind: "lost", path } });
    }
  }

  #rejectAfterEnd(event: SessionEvent): void {
    if (this.#link.kind !== "ended") return;
    const { code, why } = this.#link;
    if (event.kind === "submitted") this.#reject(event.request, code, why);
    if (event.kind === "authAdded") this.#effects.push({ kind: "fail", id: event.id, error: new ZooKeeperError(code, why) });
  }

  #reject({ id, operation }: Request, code: ZooKeeperErrorCode, why: string): void {
    const path = pathOf(operation);
    const error = new ZooKeeperError(code, `${operation.kind}${path === undefined ? "" : ` ${path}`}: ${why}`, { path });
    this.#effects.push({ kind: "fail", id, error });
  }

  #fail(failures: readonly Failure[]): void {
    for (const failure of failures) if (failure.id >= 0) this.#effects.push({ kind: "fail", ...failure });
  }

  #reportConnected(server: ServerAddress): void {
    this.#changeState({ kind: "connected", session: this.#key, timeoutMs: this.#heartbeat.timeoutMs, server });
  }

  #changeState(state: SessionState): void {
    this.#effects.push({ kind: "changeState", state });
  }

  #send(bytes: Uint8Array): void {
    this.#effects.push({ kind: "send", bytes });
  }
}
