/** HTTPS requests to the machines of a cluster. They depend only on the cluster's CA, and not on the process's TLS settings. */
import { X509Certificate } from "node:crypto";
import { type IncomingMessage, request, type RequestOptions } from "node:http";
import { isIP } from "node:net";
import {
  checkServerIdentity,
  connect,
  type ConnectionOptions,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
} from "node:tls";
import { clusterApiPath, type Transport } from "@mesolite/client";
import { bareHost, ConnectionPool, hadStaleConnection, masterUnit } from "@mesolite/net";

export interface ClusterTransportOptions {
  /** The only trusted CAs, in PEM format. A transport that may outlive a key rotation needs a function. */
  readonly ca: string | (() => string);
  /** Whether agent machines are accepted as servers. By default, nothing is sent unless the certificate is a master's. */
  readonly allowsAgents?: boolean;
  readonly maxResponseBytes?: number;
  /** The source address of the connections. */
  readonly localAddress?: string;
}

export function clusterTransport(options: ClusterTransportOptions): Transport {
  const { ca, allowsAgents = false, localAddress } = options;
  const check = (host: string, certificate: PeerCertificate): Error | undefined =>
    checkServerIdentity(host, certificate) ??
    (allowsAgents || certificate.subject.OU === masterUnit
      ? undefined
      : Object.assign(new Error("the server's certificate is not that of a master"), { name: "TlsProblem" }));
  return async ({ method, url, headers, body, signal, isRepeatable = false, onAccepted }) => {
    const { secureContext, pools } = trustOf(typeof ca === "string" ? ca : ca());
    const agent = isRepeatable ? pools[allowsAgents ? "any" : "masters"] : undefined;
    const tls = { localAddress, secureContext, rejectUnauthorized: true, checkServerIdentity: check };
    const response = await send(url, tls, { agent, localAddress, method, headers, signal }, body, onAccepted);
    return {
      status: response.statusCode ?? 0,
      headers: Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, value?.toString()])),
      body: limited(response, options.maxResponseBytes ?? Infinity),
    };
  };
}

/** Returns a function that returns the TLS context for the current CAs. */
export function trusting(currentCa: () => string): () => SecureContext {
  return () => trustOf(currentCa()).secureContext;
}

interface Trust {
  readonly secureContext: SecureContext;
  readonly pools: Readonly<Record<"any" | "masters", ConnectionPool>>;
}

/** By CA. Only a key rotation adds entries. */
const trusts = new Map<string, Trust>();

function trustOf(ca: string): Trust {
  const trust = trusts.get(ca) ?? {
    secureContext: createSecureContext({ ca }),
    pools: { any: new ConnectionPool(), masters: new ConnectionPool() },
  };
  trusts.set(ca, trust);
  return trust;
}

async function* limited(body: AsyncIterable<Uint8Array>, maxBytes: number): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new Error(`the response is larger than ${maxBytes} bytes`);
    yield chunk;
  }
}

const maxCaLength = 16 * 1024;

/**
 * Downloads a cluster's CA certificate without verifying the server. The caller must compare its hash with a trusted one.
 * @returns exactly one certificate in PEM format, and the time on the server's clock, which is NaN if the server sent none
 */
export async function fetchCa(url: string, timeoutMs = 5_000): Promise<{ readonly ca: string; readonly serverNowMs: number }> {
  const options = { signal: AbortSignal.timeout(timeoutMs) };
  const response = await send(`${url}${clusterApiPath}/ca`, { rejectUnauthorized: false }, options);
  let text = "";
  for await (const chunk of response) {
    text += String(chunk);
    if (text.length > maxCaLength) break;
  }
  try {
    // Parsing drops any further certificates, which the hash would not cover.
    return { ca: new X509Certificate(text).toString(), serverNowMs: Date.parse(response.headers.date ?? "") };
  } catch {
    throw new Error(`the server returned no CA certificate (HTTP status ${response.statusCode})`);
  }
}

function send(
  url: string,
  tls: ConnectionOptions,
  options: RequestOptions,
  body?: string,
  onAccepted?: () => void,
): Promise<IncomingMessage> {
  const { hostname, port, pathname, search } = new URL(url);
  const address = { host: bareHost(hostname), port: Number(port) || 443 };
  const servername = isIP(address.host) ? undefined : address.host;
  const target = {
    ...address,
    path: pathname + search,
    createConnection: () => connect({ ...tls, ...address, servername }).setNoDelay(),
  };
  return new Promise((resolve, reject) => {
    const sent = request({ ...options, ...target }, (response) => resolve(response.on("error", () => {}))); // Readers of the body still get the error.
    if (onAccepted) sent.once("socket", (socket) => socket.connecting && socket.once("connect", onAccepted));
    let mayRepeat = true;
    sent.once("response", () => (mayRepeat = false));
    sent.on("error", (error) => {
      if (mayRepeat && hadStaleConnection(sent, error))
        return resolve(send(url, tls, { ...options, agent: undefined }, body, onAccepted));
      // The client recognizes a failed verification by this name, and then knows that it can retry a write on another server.
      const isUnverified = Boolean((sent.socket as { authorizationError?: unknown } | null)?.authorizationError);
      reject(isUnverified ? Object.assign(error, { name: "TlsProblem" }) : error);
    });
    sent.end(body);
  });
}
