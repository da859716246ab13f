import type { Socket } from "node:net";
import { type SliceOutcome, streamBudget } from "@mesolite/net";
import type { Exchange } from "./exchange.ts";
import { frame, FrameReader } from "./tcp-frames.ts";

export interface TcpLimits {
  /** At this limit, a new connection replaces the oldest one of the client that has the most. */
  readonly maxConnections: number;
  /** A connection is closed after this long without a complete query, no matter how many bytes trickle in. */
  readonly idleTimeoutMs: number;
  /** The forwarded queries that one connection may have in progress. Further queries stay in the socket's buffer. */
  readonly maxPendingQueries: number;
}

/** Resolvers keep few connections and close them within seconds (RFC 7766). A connection buffers at most about 200 KB. */
export const defaultTcpLimits: TcpLimits = { maxConnections: 512, idleTimeoutMs: 10_000, maxPendingQueries: 32 };

/** The TCP connections of all listeners. Queries may be pipelined, and each response is sent as soon as it is ready. */
export class TcpConnections {
  readonly #limits: TcpLimits;
  readonly #byClient = new Map<string, Set<Socket>>();
  #count = 0;

  constructor(limits: TcpLimits) {
    this.#limits = limits;
  }

  get count(): number {
    return this.#count;
  }

  accept(socket: Socket, exchange: Exchange): void {
    socket.on("error", () => socket.destroy());
    const client = socket.remoteAddress;
    if (client === undefined) return void socket.destroy();
    if (this.#count >= this.#limits.maxConnections) this.#evictOne();
    this.#byClient.set(client, (this.#byClient.get(client) ?? new Set<Socket>()).add(socket));
    this.#count++;
    socket.once("close", () => this.#forget(client, socket));
    this.#serve(socket, client, exchange);
  }

  closeAll(): void {
    for (const sockets of this.#byClient.values()) for (const socket of sockets) socket.destroy();
  }

  #evictOne(): void {
    const [client, [oldest]] = [...this.#byClient].reduce((most, entry) => (entry[1].size > most[1].size ? entry : most));
    if (oldest) this.#forget(client, oldest.destroy());
  }

  #forget(client: string, socket: Socket): void {
    const sockets = this.#byClient.get(client);
    if (!sockets?.delete(socket)) return;
    this.#count--;
    if (sockets.size === 0) this.#byClient.delete(client);
  }

  #serve(socket: Socket, client: string, exchange: Exchange): void {
    const frames = new FrameReader();
    const idle = setTimeout(() => socket.destroy(), this.#limits.idleTimeoutMs);
    let pending = 0;
    let isScheduled = false;
    const send = (response: Buffer | undefined): void => {
      if (!response) socket.destroy();
      else if (socket.writable) socket.write(frame(response));
    };
    /** Handles one query. The socket stays paused until all buffered queries are handled and the client reads the responses. */
    const step = (): SliceOutcome => {
      isScheduled = false;
      if (socket.destroyed || socket.writableNeedDrain || pending >= this.#limits.maxPendingQueries) return "blocked";
      const query = frames.next();
      if (!query) {
        if (!socket.readableEnded) socket.resume();
        else if (pending === 0) socket.end();
        return "done";
      }
      idle.refresh();
      const response = exchange(query, client, "tcp");
      if (response instanceof Promise) {
        pending++;
        void response.then((forwarded) => {
          pending--;
          send(forwarded);
          schedule();
        });
      } else send(response);
      isScheduled = true;
      return "more";
    };
    const schedule = (): void => {
      if (!isScheduled) streamBudget.add(step);
      isScheduled = true;
    };
    socket.on("data", (chunk: Buffer) => {
      frames.push(chunk);
      socket.pause();
      schedule();
    });
    socket.on("drain", schedule).on("end", schedule);
    socket.once("close", () => clearTimeout(idle));
  }
}
