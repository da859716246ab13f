import type { IncomingMessage, RequestListener } from "node:http";
import type { Socket } from "node:net";
import type { HttpResponse } from "../http/http-response.ts";
import type { Tls } from "../tls/tls.ts";

/** A message between processes. `body` is the encoded protobuf. */
export interface LibprocessMessage {
  /** The sender's pid, `id@ip:port`. */
  readonly from: string;
  /** The receiver's ID, such as `master` or `slave(1)`. */
  readonly to: string;
  /** Full protobuf name, as in `mesos.internal.RegisterSlaveMessage`. */
  readonly name: string;
  readonly body: Uint8Array;
}

export interface LibprocessNodeOptions {
  /** The address to listen on. Port 0 picks a free port. */
  readonly host: string;
  readonly port: number;
  /** The address advertised to peers. Defaults to the listen address. Must not be a wildcard address: see `advertisedIp`. */
  readonly advertiseIp?: string;
  readonly advertisePort?: number;
  /** Returns the local address of a connection to a host, or undefined for the default. */
  readonly sourceFor?: ((host: string) => string | undefined) | undefined;
  /** TLS for incoming and outgoing connections. Defaults to the process-wide settings. */
  readonly tls?: Tls | undefined;
  /** The peers that are exempt from TLS. An address has the form `ip:port`. */
  readonly plainPeers?: { allowsPlainFrom(socket: Socket): boolean; usesPlainTo(address: string): boolean } | undefined;
  /** Handles all requests on the port that are not libprocess messages. */
  readonly listener: RequestListener;
  /** Checks each message that arrives as an ordinary HTTP request, and rejects it by returning a response. See `originGuard`. */
  readonly guard?: ((request: IncomingMessage) => HttpResponse | undefined) | undefined;
  /** Returns the reason why a connection must not send messages. By default, every connection may. */
  readonly refusal?: ((socket: Socket) => string | undefined) | undefined;
  /**
   * With LIBPROCESS_SSL_VERIFY_SENDERS, returns whether a message is accepted without a client certificate, because it comes from
   * a scheduler or an executor. By default, no message is.
   */
  readonly isFromFramework?: (message: LibprocessMessage) => boolean;
  readonly onMessage: (message: LibprocessMessage) => void;
  /**
   * Called when the peer of a linked pid closes or resets the connection, or is unreachable. The caller decides whether to link
   * again.
   */
  readonly onLinkBroken: (pid: string) => void;
  /**
   * Returns whether this node has a libprocess process with this ID. If so, the sender of a message gets 202, and otherwise 404.
   * By default, all IDs exist.
   */
  readonly knows?: (id: string) => boolean;
  /**
   * Reports connection problems to the operator. `peer` is the peer's host. A peer can cause this to be called any number of
   * times.
   */
  readonly onNote?: (message: string, peer: string) => void;
  /** The send queue limit per peer. Further messages are dropped and counted. Default 64 MiB. */
  readonly queueBytesPerPeer?: number;
}
