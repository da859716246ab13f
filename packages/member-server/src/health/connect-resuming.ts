import { connect, type ConnectionOptions, type SecureContext, type TLSSocket } from "node:tls";

const maxSessionAgeMs = 60_000;

interface Session {
  readonly ticket: Buffer;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** By address. New CAs come with a new context, and a server rejects the sessions of its previous certificate. */
const sessionsByContext = new WeakMap<SecureContext, Map<string, Session>>();

/**
 * Opens a TLS connection to one of a few servers. It resumes a recent session, which saves both sides most of the handshake, unless
 * the certificate of that session has expired.
 */
export function connectResuming(
  address: Pick<ConnectionOptions, "host" | "port" | "path">,
  secureContext: SecureContext,
): TLSSocket {
  const sessions = sessionsByContext.get(secureContext) ?? new Map<string, Session>();
  sessionsByContext.set(secureContext, sessions);
  const [key, nowMs] = [JSON.stringify(address), Date.now()];
  const last = sessions.get(key);
  const session = last && last.fromMs <= nowMs && nowMs < last.untilMs ? last.ticket : undefined;
  const socket = connect({ ...address, secureContext, session });
  socket.on("error", () => sessions.delete(key));
  return socket.once("secureConnect", () => {
    if (socket.isSessionReused()) return;
    const untilMs = Math.min(nowMs + maxSessionAgeMs, Date.parse(socket.getPeerCertificate().valid_to));
    socket.once("session", (ticket: Buffer) => sessions.set(key, { ticket, fromMs: nowMs, untilMs }));
  });
}
