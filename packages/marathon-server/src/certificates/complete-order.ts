/** The steps of an ACME order for one host (RFC 8555, section 7.4). */
import { setTimeout as sleep } from "node:timers/promises";
import { type AcmeConnection, AcmeError, jsonOf, locationOf, type Problem } from "./acme-connection.ts";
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

/** Returns the URL of a new order. */
export async function createOrder(ca: AcmeConnection, host: string): Promise<string> {
  return locationOf(await ca.post(ca.newOrderUrl, { identifiers: [{ type: "dns", value: host }] }));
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
    const order = jsonOf<Order>(await ca.post(url));
    const { status, certificate, finalize } = order;
    if (status === "valid" && certificate !== undefined) return (await ca.post(certificate)).text;
    if (status === "invalid") throw new AcmeError(await failureOf(ca, order), true);
    // Some CAs show a challenge as pending while they validate it, so start it only once.
    if (status === "pending" && polls === 0) await startChallenge(ca, order);
    if (status === "ready" && finalize !== undefined)
      await ca.post(finalize, { csr: certificateRequest(host, key).toString("base64url") });
    await sleep(Math.min(100 * 2 ** polls, maxPollIntervalMs), undefined, { signal });
  }
  throw new Error(`the CA did not complete the order within ${orderTimeoutMs / 1000} s`);
}

async function startChallenge(ca: AcmeConnection, order: Partial<Order>): Promise<void> {
  const { status, challenges } = await authorizationOf(ca, order);
  if (status !== "pending") return;
  const challenge = challenges?.find(({ type }) => type === "http-01");
  if (!challenge) throw new AcmeError("the CA does not offer the HTTP-01 challenge", true);
  if (challenge.status !== "pending") return;
  await ca.post(challenge.url, {}).catch(async (error: unknown) => {
    // A validation that the previous leader started may have finished just now. Some CAs then reject the request.
    if ((await authorizationOf(ca, order)).status === "pending") throw error;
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
