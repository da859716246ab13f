/**
 * Signed requests to an ACME server (RFC 8555, section 6). No library is used: `acme-client` adds 3 MB to the package, and loading
 * it blocks the leader for 0.4 s.
 */
import { createHash, createPublicKey, sign } from "node:crypto";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { request } from "node:https";
import { createSecureContext, type SecureContext } from "node:tls";
import { readResponseText } from "@mesolite/net";
import { environmentProxy, throughProxy } from "@mesolite/net/proxies";
import { trustedCertificates } from "@mesolite/net/trusted-certificates";
import type { AcmeOptions } from "../acme-options.ts";

const requestTimeoutMs = 30_000;
/** A certificate chain, which is the largest response, has a few kilobytes. */
const maxResponseBytes = 256 * 1024;
/** A CA may reject any nonce, and then sends a new one. */
const maxNonceRetries = 10;

/** A failure that the CA has reported, as opposed to a failure to reach the CA. */
export class AcmeError extends Error {
  /** Whether the order cannot succeed any more, so that the next attempt needs a new one. */
  readonly isFinal: boolean;
  readonly retryAfterMs: number | undefined;
  /** The HTTP status of an error response. */
  readonly status: number | undefined;

  constructor(message: string, isFinal: boolean, retryAfterMs?: number, status?: number) {
    super(message);
    this.isFinal = isFinal;
    this.retryAfterMs = retryAfterMs;
    this.status = status;
  }
}

/** A problem document (RFC 7807). */
export interface Problem {
  readonly type?: string;
  readonly detail?: string;
}

export interface AcmeResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Returns the public key as a JWK with its members in the order that a thumbprint requires. */
function jwkOf(key: string): object {
  const { crv, kty, x, y } = createPublicKey(key).export({ format: "jwk" });
  return { crv, kty, x, y };
}

/** Returns the JWK thumbprint (RFC 7638) of a P-256 key. */
export function thumbprintOf(key: string): string {
  return createHash("sha256")
    .update(JSON.stringify(jwkOf(key)))
    .digest("base64url");
}

/** The connection of one account to a CA. */
export class AcmeConnection {
  readonly #key: string;
  readonly #trusted: SecureContext;
  readonly #signal: AbortSignal;
  #urls = { newNonce: "", newAccount: "", newOrder: "" };
  #renewalInfoUrl: string | undefined;
  #accountUrl: string | undefined;
  /** The nonce of the last response, until a request uses it. */
  #nonce: string | undefined;

  private constructor({ ca }: AcmeOptions, key: string, signal: AbortSignal) {
    this.#key = key;
    this.#trusted = ca === undefined ? trustedCertificates() : createSecureContext({ ca });
    this.#signal = signal;
  }

  /**
   * Registers the account, or finds it if the CA knows the key. This accepts the CA's terms of service.
   * @param key a P-256 private key in PEM format
   */
  static async open(options: AcmeOptions, key: string, signal: AbortSignal): Promise<AcmeConnection> {
    const connection = new AcmeConnection(options, key, signal);
    await connection.#register(options);
    return connection;
  }

  get newOrderUrl(): string {
    return this.#urls.newOrder;
  }

  get hasRenewalInfo(): boolean {
    return this.#renewalInfoUrl !== undefined;
  }

  /** Returns undefined if the CA does not support RFC 9773. */
  async renewalInfo(renewalId: string): Promise<AcmeResponse | undefined> {
    return this.hasRenewalInfo ? successful(await this.#send("GET", `${this.#renewalInfoUrl}/${renewalId}`)) : undefined;
  }

  /**
   * Sends a signed request. Without a payload, the request reads the resource.
   * @throws AcmeError for an error response
   */
  async post(url: string, payload?: object): Promise<AcmeResponse> {
    let nonce = this.#nonce;
    this.#nonce = undefined;
    for (let retries = 0; ; retries++) {
      nonce ??= nonceOf(successful(await this.#send("HEAD", this.#urls.newNonce)));
      const response = await this.#send("POST", url, this.#signed(url, nonce, payload));
      nonce = nonceOf(response);
      if (isBadNonce(response) && retries < maxNonceRetries) continue;
      this.#nonce = nonce;
      return successful(response);
    }
  }

  async #register({ directory, email }: AcmeOptions): Promise<void> {
    const response = await this.#send("GET", directory);
    if (response.status >= 400) throw responseError(response, false);
    const { newNonce, newAccount, newOrder, renewalInfo } = jsonOf<Record<string, unknown>>(response);
    if (typeof newNonce !== "string" || typeof newAccount !== "string" || typeof newOrder !== "string")
      throw new Error(`${directory} is not an ACME directory; check --acme_directory`);
    this.#urls = { newNonce, newAccount, newOrder };
    if (typeof renewalInfo === "string") this.#renewalInfoUrl = renewalInfo.replace(/\/$/, "");
    const contact = email === undefined ? undefined : [`mailto:${email}`];
    const account = await this.post(newAccount, { termsOfServiceAgreed: true, contact });
    this.#accountUrl = locationOf(account);
    // For an existing account, the CA ignores the fields of the request.
    if (contact && String(jsonOf<{ contact: unknown }>(account).contact) !== String(contact) && account.status === 200)
      await this.post(this.#accountUrl, { contact });
  }

  #signed(url: string, nonce: string | undefined, content: object | undefined): string {
    const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");
    const identity = this.#accountUrl === undefined ? { jwk: jwkOf(this.#key) } : { kid: this.#accountUrl };
    const header = encode({ alg: "ES256", nonce, url, ...identity });
    const payload = content === undefined ? "" : encode(content);
    const signature = sign("sha256", Buffer.from(`${header}.${payload}`), { key: this.#key, dsaEncoding: "ieee-p1363" });
    return JSON.stringify({ protected: header, payload, signature: signature.toString("base64url") });
  }

  async #send(method: string, url: string, body?: string): Promise<AcmeResponse> {
    const headers = { "User-Agent": "mesolite", ...(body !== undefined && { "Content-Type": "application/jose+json" }) };
    const proxy = url.startsWith("https:") && environmentProxy(new URL(url));
    const route = proxy
      ? await throughProxy(proxy, new URL(url), AbortSignal.timeout(requestTimeoutMs), this.#trusted)
      : { agent: false };
    const options = { method, headers, secureContext: this.#trusted, ...route, signal: this.#signal };
    const sent = request(url, options);
    const timer = setTimeout(() => sent.destroy(new Error(`no response within ${requestTimeoutMs / 1000} s`)), requestTimeoutMs);
    try {
      const message = await new Promise<IncomingMessage>((resolve, reject) =>
        sent.on("response", resolve).on("error", reject).end(body),
      );
      return {
        status: message.statusCode ?? 0,
        headers: message.headers,
        text: await readResponseText(message, maxResponseBytes),
      };
    } catch (cause) {
      const { message, code } = cause as NodeJS.ErrnoException;
      const advice = /certificate/.test(message) ? ". For a private CA, set --acme_ca_file" : "";
      throw new Error(`the request to ${url} failed: ${message || code}${advice}`, { cause });
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Returns the body as an object, which is empty if the body is not a JSON object. The fields are not validated. */
export function jsonOf<T>({ text }: AcmeResponse): Partial<T> {
  try {
    return { ...(JSON.parse(text) as Partial<T>) };
  } catch {
    return {};
  }
}

export function locationOf({ headers: { location } }: AcmeResponse): string {
  if (location === undefined) throw new Error("the CA's response has no Location header");
  return location;
}

/** A date is compared with the CA's own clock. */
export function retryAfterMsOf({ headers: { "retry-after": value = "", date = "" } }: AcmeResponse): number | undefined {
  const nowMs = Number.isNaN(Date.parse(date)) ? Date.now() : Date.parse(date);
  const delayMs = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - nowMs;
  return delayMs > 0 ? delayMs : undefined;
}

function nonceOf({ headers }: AcmeResponse): string | undefined {
  return headers["replay-nonce"]?.toString();
}

function isBadNonce(response: AcmeResponse): boolean {
  return response.status === 400 && jsonOf<Problem>(response).type === "urn:ietf:params:acme:error:badNonce";
}

function successful(response: AcmeResponse): AcmeResponse {
  const { status } = response;
  if (status >= 300) throw responseError(response, status >= 400 && status < 500 && status !== 429 && !isBadNonce(response));
  return response;
}

function responseError(response: AcmeResponse, isFinal: boolean): AcmeError {
  const message = `the CA responded with ${response.status}: ${jsonOf<Problem>(response).detail ?? "no details"}`;
  return new AcmeError(message, isFinal, retryAfterMsOf(response), response.status);
}
