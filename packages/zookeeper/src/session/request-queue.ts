import { ZooKeeperError } from "../errors.ts";
import { stampXid } from "../protocol/encode-request.ts";
import { isRead, pathOf } from "../protocol/operation.ts";
import { Fifo } from "./fifo.ts";
import type { Request } from "./messages.ts";

/** A request and its encoded frame. */
export interface Entry {
  readonly request: Request;
  readonly frame: Buffer;
  xid: number;
  /** The request has already failed with a timeout. It stays in the queue because responses arrive in order. */
  abandoned: boolean;
}

export interface Failure {
  readonly id: number;
  readonly error: ZooKeeperError;
}

/** The waiting and in-flight requests, in submission order. */
export class RequestQueue {
  readonly #waiting = new Fifo<Entry>();
  readonly #inFlight = new Fifo<Entry>();
  #lastXid = 0;
  #bytes = 0;
  /** A lower bound on the earliest deadline. */
  #nextDeadlineMs = Infinity;

  get size(): number {
    return this.#waiting.size + this.#inFlight.size;
  }

  /** The total size of all frames in the queue. */
  get bytes(): number {
    return this.#bytes;
  }

  get inFlight(): number {
    return this.#inFlight.size;
  }

  get nextDeadlineMs(): number {
    return this.size === 0 ? Infinity : this.#nextDeadlineMs;
  }

  add(request: Request, frame: Buffer): void {
    this.#bytes += frame.length;
    this.#waiting.push({ request, frame, xid: 0, abandoned: false });
    this.#nextDeadlineMs = Math.min(this.size === 1 ? Infinity : this.#nextDeadlineMs, request.deadlineMs);
  }

  /** Returns the next request to send and marks it as in flight. */
  send(): Entry | undefined {
    const entry = this.#waiting.shift();
    if (!entry) return undefined;
    this.#lastXid = this.#lastXid >= 0x7fff_ffff ? 1 : this.#lastXid + 1;
    entry.xid = this.#lastXid;
    stampXid(entry.frame, entry.xid);
    this.#inFlight.push(entry);
    return entry;
  }

  /**
   * Returns the request that a response belongs to. The server responds in order, so the result is undefined unless `xid` is the
   * oldest in flight.
   */
  awaiting(xid: number): Entry | undefined {
    const first = this.#inFlight.first();
    return first?.xid === xid ? first : undefined;
  }

  /**
   * Removes the oldest in-flight request. Call this only after its response has been decoded. If decoding fails, the request must
   * still be in the queue, so that it fails together with the connection.
   */
  answered(): void {
    this.#bytes -= this.#inFlight.shift()?.frame.length ?? 0;
  }

  /** Fails all in-flight requests, and the waiting ones that are tied to the lost connection. */
  connectionLost(cause: string): Failure[] {
    const lost = this.#inFlight.takeAll().filter((entry) => !entry.abandoned);
    const bound = this.#waiting.takeWhere((entry) => entry.request.onConnectionLoss === "fail");
    this.#countBytes();
    return [...lost.map((entry) => lostInFlight(entry, cause)), ...bound.map((entry) => notSent(entry, cause))];
  }

  /**
   * Fails all requests. In-flight requests fail as if the connection were lost, and waiting requests fail with the error that
   * `make` returns.
   */
  failAll(cause: string, make: (entry: Entry) => ZooKeeperError): Failure[] {
    const lost = this.#inFlight.takeAll().filter((entry) => !entry.abandoned);
    return [...lost.map((entry) => lostInFlight(entry, cause)), ...this.failWaiting(make)];
  }

  failWaiting(make: (entry: Entry) => ZooKeeperError): Failure[] {
    const failures = this.#waiting.takeAll().map((entry) => ({ id: entry.request.id, error: make(entry) }));
    this.#countBytes();
    return failures;
  }

  /** Fails the requests whose deadline has passed. */
  overdue(nowMs: number): Failure[] {
    if (nowMs < this.nextDeadlineMs) return [];
    const late = this.#inFlight.toArray().filter((entry) => !entry.abandoned && entry.request.deadlineMs <= nowMs);
    for (const entry of late) entry.abandoned = true;
    const unsent = this.#waiting.takeWhere((entry) => entry.request.deadlineMs <= nowMs);
    const open = [...this.#inFlight.toArray().filter((entry) => !entry.abandoned), ...this.#waiting.toArray()];
    this.#nextDeadlineMs = open.reduce((earliest, entry) => Math.min(earliest, entry.request.deadlineMs), Infinity);
    this.#countBytes();
    const why = "the request timed out";
    return [...late.map((entry) => lostInFlight(entry, why)), ...unsent.map((entry) => notSent(entry, why))];
  }

  #countBytes(): void {
    this.#bytes = [...this.#inFlight.toArray(), ...this.#waiting.toArray()].reduce((sum, entry) => sum + entry.frame.length, 0);
  }
}

function lostInFlight({ request }: Entry, cause: string): Failure {
  const read = isRead(request.operation);
  const what = describe(request);
  const error = read
    ? new ZooKeeperError("ConnectionLoss", `No response to ${what}: ${cause}; retry the request`, {
        path: pathOf(request.operation),
      })
    : new ZooKeeperError("OutcomeUnknown", `No response to ${what}: ${cause}; the operation may or may not have been applied`, {
        path: pathOf(request.operation),
      });
  return { id: request.id, error };
}

function notSent({ request }: Entry, cause: string): Failure {
  const error = new ZooKeeperError("NotSent", `${describe(request)} was not sent: ${cause}`, { path: pathOf(request.operation) });
  return { id: request.id, error };
}

export function describe({ operation }: Request): string {
  const path = pathOf(operation);
  return path === undefined ? operation.kind : `${operation.kind} ${path}`;
}
