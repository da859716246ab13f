import type { ErrorCode } from "@mesolite/api/errors";
import type { ServerResponse } from "node:http";

/** What a core answers to an HTTP request that was fed to it as an event. */
export interface CoreReply {
  readonly status: number;
  readonly contentType?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | Iterable<string> | undefined;
}

/** Requests waiting at most: while a disk is full calls of schedulers wait, and clients come again on new connections. */
const defaultBound = 10_000;

interface Waiting {
  readonly resolve: (reply: CoreReply) => void;
  readonly isPatient: boolean;
}

/** Requests that wait for a core's `reply` effect, by request id. One whose client leaves waits no longer. */
export class PendingReplies {
  readonly #errorPage: (message: string) => Omit<CoreReply, "status">;
  readonly #bound: number;
  readonly #waiting = new Map<string, Waiting>();
  /** Why nothing can be saved now. */
  #full: string | undefined;

  /** @param errorPage how the API words an error */
  constructor(errorPage: (message: string) => Omit<CoreReply, "status"> = asText, bound = defaultBound) {
    this.#errorPage = errorPage;
    this.#bound = bound;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /**
   * Feeds an event through `dispatch` and waits for the reply with its id; 503 when too many wait, or the core takes no more.
   * @param isPatient it waits for a full disk: a program's call, which would be lost where a person tries again
   */
  ask(requestId: string, response: ServerResponse, dispatch: () => boolean, isPatient = false): Promise<CoreReply> {
    return new Promise((resolve) => {
      if (this.#full !== undefined && !isPatient) return resolve(this.#refusal(`${this.#full}. Nothing was changed`));
      if (this.#waiting.size >= this.#bound) return resolve(this.#refusal("Overloaded: try again later"));
      this.#waiting.set(requestId, { resolve, isPatient });
      const left = (): void => this.settle(requestId, this.#refusal("The client disconnected"));
      response.once("close", left);
      if (!dispatch()) this.settle(requestId, this.#refusal("Overloaded: try again later"));
      if (response.destroyed) left(); // Before it was asked: no "close" comes any more. What it wanted is done all the same.
    });
  }

  /** The executor of `reply` effects. A reply that nobody waits for is dropped: the client left. */
  settle(requestId: string, reply: CoreReply): void {
    const waiting = this.#waiting.get(requestId);
    this.#waiting.delete(requestId);
    waiting?.resolve(reply);
  }

  /**
   * The disk is full, for this reason: who waits hears so, and who asks from now on. `undefined`: there is space again. What had been fed to
   * the core by then still happens when there is, unless the daemon ends before.
   */
  full(why: string | undefined): void {
    this.#full = why === undefined ? undefined : `No space to save state: ${why}`;
    if (this.#full === undefined) return;
    const refusal = this.#refusal(
      `${this.#full}. The change may still be applied when space is available: check the state before you retry`,
    );
    for (const [requestId, { isPatient }] of [...this.#waiting]) if (!isPatient) this.settle(requestId, refusal);
  }

  /** The core has ended: everyone who waits hears so. */
  abandon(): void {
    for (const requestId of [...this.#waiting.keys()]) this.settle(requestId, this.#refusal("Shutting down"));
  }

  #refusal(message: string): CoreReply {
    return { status: 503, ...this.#errorPage(message) };
  }
}

function asText(body: string): Omit<CoreReply, "status"> {
  return { contentType: "text/plain; charset=utf-8", body };
}

/** As all errors of Marathon: clients parse them. */
export function asMarathonError(message: string): Omit<CoreReply, "status"> {
  return { contentType: "application/json", body: JSON.stringify({ message, code: "unavailable" satisfies ErrorCode }) };
}
