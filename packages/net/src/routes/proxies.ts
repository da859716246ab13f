/** Connections through the HTTP proxy of a network that has no direct route to the internet. */
import { once } from "node:events";
import type { RequestOptions } from "node:http";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls, type ConnectionOptions, type SecureContext } from "node:tls";
import { hostAndPortOf } from "../host-and-port.ts";
import { trustedCertificates } from "../tls/trusted-certificates.ts";
import { requestTunnel } from "./request-tunnel.ts";

export * from "./proxy-settings.ts";

/** Returns a connection to the host and port of `url`. If the proxy rejects the request, the error has `proxyStatus`. */
export async function proxyTunnel(proxy: URL, url: URL, signal: AbortSignal): Promise<Socket> {
  const to = endpointOf(proxy);
  const socket = proxy.protocol === "https:" ? connectTls({ ...to, secureContext: trustedCertificates() }) : connect(to);
  const address = `${url.hostname}:${endpointOf(url).port}`;
  const status = await requestTunnel(socket.setNoDelay(), address, proxyCredentials(proxy), signal).catch(
    (cause: NodeJS.ErrnoException) => {
      throw new Error(`no response from the proxy ${proxy.host}: ${signal.aborted ? "timed out" : cause.message || cause.code}`, {
        cause,
      });
    },
  );
  if (status !== 200)
    throw Object.assign(new Error(`the proxy ${proxy.host} responded with status ${status} instead of 200`), {
      proxyStatus: status,
    });
  return socket;
}

/**
 * Opens a tunnel, and returns the options that send one HTTPS request through it. The request must have no `agent`.
 * @param target where the proxy connects to. The certificate must still be valid for `url`
 */
export async function throughProxy(
  proxy: URL,
  url: URL,
  signal: AbortSignal,
  secureContext?: SecureContext,
  target: URL = url,
): Promise<RequestOptions> {
  const socket = await proxyTunnel(proxy, target, signal);
  return overSocket({ ...endpointOf(url), socket, secureContext }, signal);
}

/**
 * Returns the options for one HTTPS request on a connected socket. The request gets the socket only after the handshake, because
 * the HTTP client of Node.js 26.15 resets a socket with unread data, such as the first handshake message of a fast server.
 */
export function overSocket(options: ConnectionOptions, signal: AbortSignal): RequestOptions {
  return {
    defaultPort: 443,
    createConnection(_, handOver) {
      const socket = connectTls(options).on("error", () => {});
      once(socket, "secureConnect", { signal }).then(
        () => handOver(null, socket),
        (error: Error) => handOver(error, socket.destroy()),
      );
      return undefined;
    },
  };
}

export function endpointOf(url: URL): { host: string; port: number; servername: string } {
  const { host, port } = hostAndPortOf(url);
  return { host, port, servername: isIP(host) === 0 ? host : "" };
}

export function proxyCredentials(proxy: URL): { readonly "proxy-authorization"?: string } {
  const credentials = credentialsIn(proxy);
  return credentials === undefined ? {} : { "proxy-authorization": credentials };
}

/** Returns the Basic authorization for `https://user:password@host/…`, as curl sends it. */
export function credentialsIn({ username, password }: URL): string | undefined {
  if (username === "" && password === "") return undefined;
  return `Basic ${Buffer.from(`${decoded(username)}:${decoded(password)}`).toString("base64")}`;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part; // Decoding fails if the text contains a literal percent sign.
  }
}
