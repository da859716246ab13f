/** The ACME protocol (RFC 8555). This module is loaded on the first order, because `acme-client` is large. */
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { request, type RequestOptions } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext, type SecureContext } from "node:tls";
import { readResponseText } from "@mesolite/net";
import { trustedCertificates } from "@mesolite/net/trusted-certificates";
import acme, { type Client, type Order } from "acme-client";
import { AcmeError } from "./acme-error.ts";
import type { AcmeOptions } from "./acme-options.ts";

const requestTimeoutMs = 30_000;
/** A certificate chain, which is the largest response, has a few kilobytes. */
const maxResponseBytes = 256 * 1024;
/** A CA normally completes an order within seconds. A slower order is resumed after the backoff. */
const orderTimeoutMs = 180_000;

interface AcmeResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly data: unknown;
}

/** A registered account at a CA. */
export class AcmeSession {
  readonly #client: Client;
  readonly #signal: AbortSignal;

  private constructor({ directory, ca }: AcmeOptions, accountKey: string, signal: AbortSignal) {
    this.#signal = signal;
    this.#client = new acme.Client({ directoryUrl: directory, accountKey });
    const secureContext = ca === undefined ? trustedCertificates() : createSecureContext({ ca });
    // Replace the library's transport. It has only process-wide settings, cannot be canceled, and sleeps for as long as a
    // `Retry-After` header says.
    Object.assign((this.#client as unknown as { http: object }).http, {
      request: (url: string, method: string, options?: { data?: unknown }) =>
        send(url, method, options?.data, secureContext, signal),
    });
  }

  /** Registers the account, or finds it if the CA knows the key. This accepts the CA's terms of service. */
  static async open(options: AcmeOptions, accountKey: string, signal: AbortSignal): Promise<AcmeSession> {
    const session = new AcmeSession(options, accountKey, signal);
    const contact = options.email === undefined ? {} : { contact: [`mailto:${options.email}`] };
    await session.#client.createAccount({ termsOfServiceAgreed: true, ...contact });
    return session;
  }

  /** Returns the URL of a new order. */
  async createOrder(host: string): Promise<string> {
    return (await this.#client.createOrder({ identifiers: [{ type: "dns", value: host }] })).url;
  }

  /**
   * Takes an order from any state to its end, and returns the certificate chain. The proxies must be ready to respond to the
   * HTTP-01 challenge.
   */
  async completeOrder(url: string, host: string, key: string): Promise<string> {
    const client = this.#client;
    const deadlineMs = performance.now() + orderTimeoutMs;
    let isFirstPoll = true;
    for (let pollMs = 100; performance.now() < deadlineMs; pollMs = Math.min(2 * pollMs, 3_000)) {
      const order = await client.getOrder({ url } as Order);
      if (order.status === "valid") return client.getCertificate(order);
      if (order.status === "invalid") throw new AcmeError(await this.#failureOf(order), true);
      // Some CAs show a challenge as pending while they validate it, so start it only once.
      if (order.status === "pending" && isFirstPoll) await this.#startChallenge(order);
      isFirstPoll = false;
      if (order.status === "ready")
        await client.finalizeOrder(order, (await acme.crypto.createCsr({ altNames: [host] }, key))[1]);
      await sleep(pollMs, undefined, { signal: this.#signal });
    }
    throw new Error(`the CA did not complete the order within ${orderTimeoutMs / 1000} s`);
  }

  async #startChallenge(order: Order): Promise<void> {
    const [authorization] = await this.#authorizationsOf(order);
    if (authorization?.status !== "pending") return;
    const challenge = authorization.challenges.find(({ type }) => type === "http-01");
    if (!challenge) throw new AcmeError("the CA does not offer the HTTP-01 challenge", true);
    if (challenge.status === "pending") await this.#client.completeChallenge(challenge);
  }

  async #failureOf(order: Order): Promise<string> {
    const [authorization] = await this.#authorizationsOf(order).catch(() => []);
    const challenge = detailOf(authorization?.challenges.find(({ error }) => error)?.error);
    if (challenge === undefined) return detailOf(order.error) ?? "the CA marked the order as invalid";
    return `the CA could not validate the host (${challenge}). Check that the host resolves to a proxy that listens on port 80`;
  }

  /** An order for one host has one authorization. */
  #authorizationsOf(order: Order): ReturnType<Client["getAuthorizations"]> {
    return this.#client.getAuthorizations({ ...order, authorizations: order.authorizations.slice(0, 1) });
  }
}

/** @throws AcmeError for an error response, except a rejected nonce, which the library retries */
async function send(
  url: string,
  method: string,
  body: unknown,
  secureContext: SecureContext,
  stop: AbortSignal,
): Promise<AcmeResponse> {
  const { message, text } = await exchange(url, body, { method: method.toUpperCase(), secureContext }, stop);
  const { statusCode: status = 0, headers } = message;
  const data: unknown = text !== "" && /json/.test(headers["content-type"] ?? "") ? JSON.parse(text) : text;
  if (status < 400 || (data as { type?: unknown } | null)?.type === "urn:ietf:params:acme:error:badNonce")
    return { status, headers, data };
  const retryAfter = headers["retry-after"] ?? "";
  const retryAfterMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - Date.now();
  const problem = `the CA responded with ${status}: ${detailOf(data) ?? "no details"}`;
  throw new AcmeError(problem, status < 500 && status !== 429, retryAfterMs > 0 ? retryAfterMs : undefined);
}

async function exchange(
  url: string,
  body: unknown,
  options: RequestOptions & { readonly secureContext: SecureContext },
  stop: AbortSignal,
): Promise<{ readonly message: IncomingMessage; readonly text: string }> {
  const headers = { "User-Agent": "mesolite", ...(body !== undefined && { "Content-Type": "application/jose+json" }) };
  const sent = request(url, { ...options, headers, agent: false, signal: stop });
  const timer = setTimeout(() => sent.destroy(new Error(`no response within ${requestTimeoutMs / 1000} s`)), requestTimeoutMs);
  try {
    const message = await new Promise<IncomingMessage>((resolve, reject) => {
      sent.on("response", resolve).on("error", reject);
      sent.end(body === undefined ? undefined : JSON.stringify(body));
    });
    return { message, text: await readResponseText(message, maxResponseBytes) };
  } catch (cause) {
    const { message, code } = cause as NodeJS.ErrnoException;
    const advice = /certificate/.test(message) ? ". For a private CA, set --acme_ca_file" : "";
    throw new Error(`the request to ${url} failed: ${message || code}${advice}`, { cause });
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the text of a problem document (RFC 7807). */
function detailOf(problem: unknown): string | undefined {
  const detail = (problem as { detail?: unknown } | null | undefined)?.detail;
  return typeof detail === "string" ? detail : undefined;
}
