import { isIP, type Socket } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { describeTlsError } from "./handshake-fault.ts";
import { certifiedPeer } from "./peer-certificate.ts";
import { peerProblem } from "./peer-problem.ts";
import type { Tls } from "./tls.ts";
import { TlsProblem } from "./tls-problem.ts";

/**
 * Performs the client side of a TLS handshake on an open connection.
 * @returns undefined if the peer responds with something other than TLS, or closes the connection
 * @throws if the handshake or verification fails; the socket is then closed
 */
export async function secured(socket: Socket, host: string, tls: Tls, acceptsFrameworks = false): Promise<TLSSocket | undefined> {
  const { current } = await tls.material();
  const secure = connect({
    socket,
    ...(isIP(host) === 0 && { servername: host }),
    secureContext: current.context,
    rejectUnauthorized: tls.settings.verifiesServers,
    checkServerIdentity: () => undefined, // The server's name is checked below, where an asynchronous DNS lookup is possible.
  });
  // This listener stays attached after the handshake, because a server can still reject the client's certificate when the client
  // already considers the handshake complete.
  secure.on("error", rewriteMessage);
  try {
    await new Promise<void>((resolve, reject) => {
      secure.once("error", reject);
      secure.once("secureConnect", resolve);
    });
  } catch (error) {
    if (noTls.has((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
  const isFramework = acceptsFrameworks && certifiedPeer(secure).framework !== undefined;
  const isMaster = tls.settings.acceptsMasters && certifiedPeer(secure).isMasterMachine;
  const problem =
    tls.settings.verifiesServers && !isFramework && !isMaster ? await peerProblem(secure, host, tls.settings) : undefined;
  if (problem === undefined && !secure.destroyed) return secure;
  secure.destroy();
  throw problem === undefined ? new Error("the connection was closed") : new TlsProblem(problem);
}

/** The errors that a non-TLS server causes. Many such servers just close the connection. */
const noTls: ReadonlySet<string> = new Set([
  "ECONNRESET",
  "EPIPE",
  "ERR_SSL_HTTP_REQUEST",
  "ERR_SSL_PACKET_LENGTH_TOO_LONG",
  "ERR_SSL_WRONG_VERSION_NUMBER",
]);

/** Modifies the error in place, because other listeners receive the same object. */
function rewriteMessage(error: Error): void {
  const { name, message } = describeTlsError(error);
  Object.assign(error, { name, message });
}
