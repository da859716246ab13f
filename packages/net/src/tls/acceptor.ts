import type { Socket } from "node:net";
import type { TlsAcceptorOptions } from "./tls-acceptor.ts";
import type { Tls } from "./tls.ts";

/** Sits between a listening socket and its server, and performs the TLS handshake if TLS is enabled. */
export interface Acceptor {
  /** Takes over a newly accepted connection. */
  accept(socket: Socket): void;
  /** Closes all connections that have not been passed to the server yet. */
  close(): void;
}

/**
 * Creates an acceptor. Every server receives its connections through one.
 * @param tls if undefined or disabled, connections are passed through unchanged
 * @throws TlsProblem if the server certificate is missing or unreadable
 */
export async function openAcceptor({
  tls,
  ...options
}: Omit<TlsAcceptorOptions, "tls"> & { readonly tls: Tls | undefined }): Promise<Acceptor> {
  if (!tls?.settings.isEnabled) return { accept: options.enter, close: () => {} };
  const { TlsAcceptor } = await import("./tls-acceptor.ts"); // Imported lazily, because most programs never need Node's TLS module.
  return TlsAcceptor.open({ tls, ...options });
}
