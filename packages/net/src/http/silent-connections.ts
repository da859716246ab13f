import type { Socket } from "node:net";

/**
 * The default limit on connections that have not sent any data. After a master failover, 10,000 agents may each have such a
 * connection open until they register. The limit is twice that number.
 */
const defaultLimit = 20_000;

/**
 * Tracks connections that have not sent a byte yet. They have no timeout, because two kinds of valid connection may stay silent
 * forever: a libprocess link, and the connection that libmesos opens for its calls. When the number of connections reaches the
 * limit, the oldest one is closed.
 */
export class SilentConnections {
  /** Oldest first. */
  readonly #sockets = new Set<Socket>();
  readonly #onLimit: (line: string) => void;
  readonly #limit: number;

  /** @param onLimit receives a log line for each connection that is closed at the limit */
  constructor(onLimit: (line: string) => void, limit = defaultLimit) {
    this.#onLimit = onLimit;
    this.#limit = limit;
  }

  /**
   * Tracks the socket until it receives data or closes. This puts the socket into flowing mode, so the caller must add its own
   * "data" listener in the same tick.
   */
  add(socket: Socket): void {
    const forget = (): void => {
      this.#sockets.delete(socket);
      socket.off("data", forget).off("close", forget);
    };
    socket.on("data", forget).on("close", forget);
    this.#sockets.add(socket);
    const [oldest] = this.#sockets.size > this.#limit ? this.#sockets : [];
    if (!oldest) return;
    this.#sockets.delete(oldest);
    oldest.destroy();
    this.#onLimit(`more than ${this.#limit} open connections have sent no data; closing the oldest`);
  }

  closeAll(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}
