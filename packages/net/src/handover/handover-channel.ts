import type { Socket } from "node:net";
import { type HandlePipe, openHandlePipe, type SocketHandle } from "../node-internals.ts";

export interface HandoverMessage {
  readonly line: string;
  readonly handle: SocketHandle | undefined;
}

/** The longest message has a host name. */
const maxLineLength = 1_024;

/** Carries lines, each with at most one socket. The two processes take turns, which keeps a socket together with its line. */
export class HandoverChannel {
  readonly #pipe: HandlePipe;
  readonly #chunks: AsyncIterator<string, undefined>;

  /** @param connection a Unix socket that has not started to read @throws if Node.js cannot pass sockets */
  constructor(connection: Socket, idleTimeoutMs: number) {
    this.#pipe = openHandlePipe(connection);
    const { stream } = this.#pipe;
    stream.on("error", () => {}).setTimeout(idleTimeoutMs, () => this.close());
    this.#chunks = stream.setEncoding("utf8")[Symbol.asyncIterator]();
  }

  /** Sends a message, and returns the next one. */
  exchange(line: string, handle?: SocketHandle): Promise<HandoverMessage | undefined> {
    this.#pipe.write(`${line}\n`, handle);
    return this.receive();
  }

  /** Returns undefined if the other process has left, has timed out or has sent no valid line. */
  async receive(): Promise<HandoverMessage | undefined> {
    let text = "";
    while (!text.endsWith("\n")) {
      const chunk = (await this.#chunks.next().catch(() => undefined))?.value;
      if (chunk === undefined || (text += chunk).length > maxLineLength) return undefined;
    }
    return { line: text.slice(0, -1), handle: this.#pipe.takeHandle() };
  }

  close(): void {
    this.#pipe.stream.destroy();
  }
}
