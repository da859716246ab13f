/** Performs the TLS handshakes of the HTTPS port. */
import type { Socket } from "node:net";
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from "node:tls";
import type { Log } from "@mesolite/runtime";
import type { Certificates } from "../extension.ts";
import type { ProxyContext } from "../proxy-context.ts";

export class TlsTerminator {
  failedHandshakes = 0;
  readonly #context: ProxyContext;
  readonly #log: Log;
  readonly #server: Server;
  #defaultCertificate: SecureContextOptions | undefined;

  constructor(context: ProxyContext, onSecure: (socket: TLSSocket) => void, log: Log) {
    this.#context = context;
    this.#log = log;
    this.#server = createServer({
      ALPNProtocols: ["h2", "http/1.1", "http/1.0"],
      handshakeTimeout: context.limits.headerTimeoutMs,
      SNICallback: (name, callback) => callback(null, this.#certificates?.contextFor(name.toLowerCase())),
    });
    this.#server.on("secureConnection", (socket) => {
      socket.on("error", () => socket.destroy()).disableRenegotiation();
      onSecure(socket);
    });
    this.#server.on("tlsClientError", (_error, socket) => {
      this.failedHandshakes++;
      socket.destroy();
    });
  }

  get #certificates(): Certificates | undefined {
    return this.#context.extensions.find((extension) => extension.certificates)?.certificates;
  }

  accept(socket: Socket): void {
    const certificate = this.#certificates?.defaultCertificate();
    if (certificate && certificate !== this.#defaultCertificate) {
      this.#defaultCertificate = certificate;
      try {
        this.#server.setSecureContext(certificate);
      } catch (error) {
        this.#log.error(`Cannot load the default certificate, so the previous one stays in use: ${(error as Error).message}`);
      }
    }
    this.#server.emit("connection", socket);
  }
}
