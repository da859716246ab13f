import { connect, isIP, Socket } from "node:net";
import * as secure from "node:tls";
import { errorMessage } from "@mesolite/base/error-message";
import { type Frame, FrameSplitter } from "../jute/frame-splitter.ts";
import type { ServerAddress } from "../session/server-list.ts";
import type { TlsMaterial } from "./options.ts";

export interface ConnectionListener {
  opened(): void;
  received(frame: Frame): void;
  closed(cause: string): void;
}

export interface ConnectionSettings {
  readonly maxReplyBytes: number;
  readonly tls: (() => TlsMaterial) | undefined;
}

/**
 * A connection to one server. It splits incoming data into frames and coalesces writes. The listener is not called after `drop`.
 */
export class Connection {
  readonly #socket: Socket;
  readonly #listener: ConnectionListener;
  readonly #splitter: FrameSplitter;
  readonly #server: string;
  #outgoing: Uint8Array[] = [];
  #dropped = false;

  constructor(server: ServerAddress, { maxReplyBytes, tls }: ConnectionSettings, listener: ConnectionListener) {
    this.#listener = listener;
    this.#splitter = new FrameSplitter(maxReplyBytes);
    this.#server = `${server.host}:${server.port}`;
    this.#socket = tls ? connectSecurely(server, tls) : connect({ ...server, noDelay: true });
    let cause = `${this.#server} closed the connection`;
    this.#socket.on(tls ? "secureConnect" : "connect", () => this.#dropped || listener.opened());
    this.#socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on("error", (error) => (cause = `${this.#server}: ${faultOf(error)}`));
    this.#socket.on("close", () => this.#dropped || listener.closed(cause));
  }

  /** Everything sent within one tick is combined into one write. */
  send(bytes: Uint8Array): void {
    this.#outgoing.push(bytes);
    if (this.#outgoing.length === 1) process.nextTick(() => this.#flush());
  }

  /** Closes immediately and discards unwritten data. */
  drop(): void {
    this.#dropped = true;
    this.#socket.destroy();
  }

  #flush(): void {
    const [first] = this.#outgoing;
    const bytes = this.#outgoing.length === 1 && first ? first : Buffer.concat(this.#outgoing);
    this.#outgoing = [];
    if (!this.#dropped && this.#socket.writable) this.#socket.write(bytes);
  }

  #receive(chunk: Uint8Array): void {
    let frames: Frame[];
    try {
      frames = this.#splitter.push(chunk);
    } catch (error) {
      if (this.#dropped) return;
      this.drop();
      return this.#listener.closed(`${this.#server} does not use the ZooKeeper protocol: ${errorMessage(error)}`);
    }
    for (const frame of frames) if (!this.#dropped) this.#listener.received(frame);
  }
}

/** Describes a socket error. For a TLS error it uses only `reason`, because `message` adds OpenSSL's source location. */
function faultOf(error: Error & { readonly code?: string; readonly reason?: string }): string {
  const { code = "", reason = error.message } = error;
  // Node reports a TLS alert in two ways: with an OpenSSL error code if it was reading, or as EPROTO with only OpenSSL's text if
  // it was writing.
  const isAlert = code.includes("_ALERT_") || (code === "EPROTO" && reason.includes("SSL alert number"));
  return isAlert ? `the server aborted the TLS handshake and may require a different client certificate: ${reason}` : reason;
}

/** Reports unreadable TLS files as a connection error, because they may be readable on the next attempt. */
function connectSecurely({ host, port }: ServerAddress, tls: () => TlsMaterial): Socket {
  try {
    const servername = isIP(host) === 0 ? { servername: host } : {};
    return secure.connect({ ...tls(), host, port, ...servername }).setNoDelay(true);
  } catch (error) {
    return new Socket().destroy(error as Error);
  }
}
