/** The steps of an ACME order for one host (RFC 8555, section 7.4). */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type AcmeConnection,
  AcmeError,
  type AcmeResponse,
  jsonOf,
  locationOf,
  type Problem,
  retryAfterMsOf,
} from "./acme-connection.ts";
import { certificateRequest } from "./certificate-request.ts";

/** A CA normally completes an order within seconds. A slower order is resumed after the backoff. */
const orderTimeoutMs = 180_000;
const maxPollIntervalMs = 3_000;

interface Order {
  readonly status: "pending" | "ready" | "processing" | "valid" | "invalid";
  readonly authorizations: readonly string[];
  readonly finalize: string;
  readonly certificate: string;
  readonly error: Problem;
}

interface Authorization {
  readonly status: string;
  readonly challenges: readonly {
    readonly type: string;
    readonly url: string;
    readonly status: string;
    readonly error?: Problem;
  }[];
}

/**
 * Returns the URL of a new order.
 * @param replaces the renewal ID of the certificate that the order renews
 */
export async function createOrder(ca: AcmeConnection, host: string, replaces?: string): Promise<string> {
  const order = { identifiers: [{ type: "dns", value: host }], replaces: ca.hasRenewalInfo ? replaces : undefined };
  try {
    return locationOf(await ca.post(ca.newOrderUrl, order));
  } catch (error) {
    // The certificate may be already replaced, unknown to the CA, or from another account. CAs use various statuses for that.
    const isRejected = error instanceof AcmeError && (error.isFinal || error.status === 500) && error.retryAfterMs === undefined;
    if (order.replaces !== undefined && isRejected) return createOrder(ca, host);
    throw error;
  }
}

/**
 * Completes a new or resumed order, and returns the certificate chain. The proxies must be ready to respond to the HTTP-01
 * challenge.
 */
export async function completeOrder(
  ca: AcmeConnection,
  { url, host, key }: { readonly url: string; readonly host: string; readonly key: string },
  signal: AbortSignal,
): Promise<string> {
  const deadlineMs = performance.now() + orderTimeoutMs;
  for (let polls = 0; performance.now() < deadlineMs; polls++) {
    let response = await ca.post(url);
    const order = jsonOf<Order>(response);
    const { status, certificate, finalize } = order;
    if (status === "valid" && certificate !== undefined) return (await ca.post(certificate)).text;
    if (status === "invalid") throw new AcmeError(await failureOf(ca, order), true);
    // Some CAs show a challenge as pending while they validate it, so start it only once.
    const challenge = status === "pending" && polls === 0 ? await startChallenge(ca, order) : undefined;
    if (status === "ready" && finalize !== undefined)
      response = await ca.post(finalize, { csr: certificateRequest(host, key).toString("base64url") });
    const retryAfterMs = Math.max(pollDelayMs(response), pollDelayMs(challenge));
    if (retryAfterMs > Math.max(0, deadlineMs - performance.now()))
      throw new AcmeError("the CA needs more time to process the order", false, retryAfterMs);
    await sleep(Math.max(retryAfterMs, Math.min(100 * 2 ** polls, maxPollIntervalMs)), undefined, { signal });
  }
  throw new Error(`the CA did not complete the order within ${orderTimeoutMs / 1000} s`);
}

function pollDelayMs(response: AcmeResponse | undefined): number {
  return response && jsonOf<Order>(response).status !== "valid" ? (retryAfterMsOf(response) ?? 0) : 0;
}

/** Returns undefined if the challenge was already started. */
async function startChallenge(ca: AcmeConnection, order: Partial<Order>): Promise<AcmeResponse | undefined> {
  const { status, challenges } = await authorizationOf(ca, order);
  if (status !== "pending") return undefined;
  const challenge = challenges?.find(({ type }) => type === "http-01");
  if (!challenge) throw new AcmeError("the CA does not offer the HTTP-01 challenge", true);
  if (challenge.status !== "pending") return undefined;
  return ca.post(challenge.url, {}).catch(async (error: unknown) => {
    // A validation that the previous leader started may have finished just now. Some CAs then reject the request.
    if ((await authorizationOf(ca, order)).status === "pending") throw error;
    return undefined;
  });
}

async function failureOf(ca: AcmeConnection, order: Partial<Order>): Promise<string> {
  const authorization = await authorizationOf(ca, order).catch(() => undefined);
  const detail = authorization?.challenges?.find(({ error }) => error)?.error?.detail;
  if (detail === undefined) return order.error?.detail ?? "the CA marked the order as invalid";
  return `the CA could not validate the host (${detail}). Check that the host resolves to a proxy that listens on port 80`;
}

/** An order for one host has one authorization. */
async function authorizationOf(ca: AcmeConnection, { authorizations }: Partial<Order>): Promise<Partial<Authorization>> {
  const url = authorizations?.[0];
  return url === undefined ? {} : jsonOf<Authorization>(await ca.post(url));
}
