import type { ErrorCode } from "@mesolite/api/errors";
import type { ServerResponse } from "node:http";
import { FairShares } from "@mesolite/base";

/** A core's response to an HTTP request that it received as an event. */
export interface CoreReply {
  readonly status: number;
  readonly contentType?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | Iterable<string> | undefined;
}

/**
 * The maximum number of pending requests of one principal. A limit is needed because scheduler calls stay pending while the disk is full, and
 * clients keep retrying on new connections.
 */
const defaultMaxPending = 10_000;

interface Waiting {
  readonly resolve: (reply: CoreReply) => void;
  readonly release: () => void;
  readonly waitsForDisk: boolean;
}

/** Tracks the requests that wait for a core's `reply` effect, by request ID. A request is removed when its client disconnects. */
export class PendingReplies {
  readonly #errorPage: (message: string) => Omit<CoreReply, "status">;
  readonly #shares: FairShares;
  readonly #waiting = new Map<string, Waiting>();
  /** The error message while the disk is full, or undefined while the disk has space. */
  #full: string | undefined;

  /** @param errorPage formats an error message as the API's error body */
  constructor(errorPage: (message: string) => Omit<CoreReply, "status"> = asText, maxPending = defaultMaxPending) {
    this.#errorPage = errorPage;
    this.#shares = new FairShares(maxPending);
  }

  get size(): number {
    return this.#waiting.size;
  }

  /**
   * Dispatches an event and waits for the reply to `requestId`. Returns 503 if too many requests are pending or the core's queue
   * is full.
   * @param response undefined if the request comes from the daemon itself
   * @param waitsForDisk whether to keep waiting while the disk is full. This is for scheduler calls, which would be lost if they
   * were rejected. A user can simply retry a rejected request
   */
  request(
    requestId: string,
    response: ServerResponse | undefined,
    dispatch: () => boolean,
    waitsForDisk = false,
    principal?: string,
  ): Promise<CoreReply> {
    return new Promise((resolve) => {
      if (this.#full !== undefined && !waitsForDisk) return resolve(this.#refusal(`${this.#full}. Nothing was changed`));
      const release = this.#shares.take(principal);
      if (!release) return resolve(this.#refusal("Overloaded: try again later"));
      this.#waiting.set(requestId, { resolve, release, waitsForDisk });
      const onDisconnect = (): void => this.settle(requestId, this.#refusal("The client disconnected"));
      response?.once("close", onDisconnect);
      if (!dispatch()) this.settle(requestId, this.#refusal("Overloaded: try again later"));
      if (response?.destroyed) onDisconnect(); // The client is already gone, so no "close" event will fire. The request is still performed.
    });
  }

  /** Performs a `reply` effect. The reply is dropped if the client has disconnected. */
  settle(requestId: string, reply: CoreReply): void {
    const waiting = this.#waiting.get(requestId);
    this.#waiting.delete(requestId);
    waiting?.release();
    waiting?.resolve(reply);
  }

  /**
   * Sets the reason why the disk is full, or `undefined` when the disk has space again. While the disk is full, pending and new
   * requests fail with that reason, except those with `waitsForDisk`. Events that the core has already received are still applied
   * once there is space, unless the daemon exits first.
   */
  full(why: string | undefined): void {
    this.#full = why === undefined ? undefined : `No space to save state: ${why}`;
    if (this.#full === undefined) return;
    const refusal = this.#refusal(
      `${this.#full}. The change may still be applied when space is available: check the state before you retry`,
    );
    for (const [requestId, { waitsForDisk }] of [...this.#waiting]) if (!waitsForDisk) this.settle(requestId, refusal);
  }

  /** Fails all pending requests because the core has stopped. */
  abandon(): void {
    for (const requestId of [...this.#waiting.keys()])
      this.settle(
        requestId,
        this.#refusal("The server stopped before it could respond. Check whether the change was made, and try again"),
      );
  }

  #refusal(message: string): CoreReply {
    return { status: 503, ...this.#errorPage(message) };
  }
}

function asText(body: string): Omit<CoreReply, "status"> {
  return { contentType: "text/plain; charset=utf-8", body };
}

/** Uses Marathon's error format, because clients parse it. */
export function asMarathonError(message: string): Omit<CoreReply, "status"> {
  return { contentType: "application/json", body: JSON.stringify({ message, code: "unavailable" satisfies ErrorCode }) };
}
