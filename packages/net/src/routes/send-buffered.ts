import { request as httpRequest, type IncomingMessage, type RequestOptions } from "node:http";
import { request as httpsRequest } from "node:https";
import { createSecureContext } from "node:tls";
import { trustedCertificates } from "../tls/trusted-certificates.ts";
import { endpointOf, environmentProxy, proxyCredentials, throughProxy } from "./proxies.ts";

export interface BufferedRequest {
  readonly method: string;
  readonly url: URL;
  readonly body: Buffer | undefined;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
}

/** Sends one request to a server outside the cluster, through the environment's proxy. @param ca replaces the trusted CAs */
export async function sendBuffered(
  { method, url, body, headers }: BufferedRequest,
  maxBytes: number,
  signal: AbortSignal,
  ca?: string,
): Promise<{ readonly response: IncomingMessage; readonly content: Buffer }> {
  const [proxy, secureContext] = [environmentProxy(url), ca ? createSecureContext({ ca }) : trustedCertificates()];
  const forwarder = url.protocol === "http:" ? proxy : undefined;
  const route: RequestOptions = proxy && !forwarder ? await throughProxy(proxy, url, signal, secureContext) : { agent: false };
  const options = {
    ...endpointOf(forwarder ?? url),
    ...route,
    method,
    path: forwarder ? url.href : url.pathname + url.search,
    headers: { host: url.host, ...headers, ...(forwarder && proxyCredentials(forwarder)) },
    secureContext,
    signal,
  };
  const request = (forwarder ?? url).protocol === "https:" ? httpsRequest : httpRequest;
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    request(options, resolve).on("error", reject).end(body),
  );
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    if ((bytes += chunk.length) > maxBytes) throw new Error(`${url.pathname} is larger than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return { response, content: Buffer.concat(chunks) };
}
