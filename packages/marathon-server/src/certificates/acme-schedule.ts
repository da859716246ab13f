/** Decides when to order a certificate. The values keep Marathon within the rate limits of Let's Encrypt. */
import type { AcmeHost } from "@mesolite/marathon";
import type { ParsedCertificate } from "./parse-certificate.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

type Validity = Pick<ParsedCertificate, "notBeforeMs" | "expiresAtMs">;

/** Let's Encrypt allows an account 300 orders in 3 hours. */
const maxOrders = 250;
const orderWindowMs = 3 * hourMs;

/**
 * Returns the delay after consecutive failures: 1, 4, 16, 64 and 256 minutes, and then 12 hours. That is at most four failures in
 * an hour, and Let's Encrypt allows five for each host.
 * @param retryAfterMs the CA's `Retry-After`, which is respected up to a week
 * @param leftMs the remaining validity of the current certificate. The delay is at most a quarter of it, or an hour if that is more.
 */
export function retryDelayMs(failures: number, retryAfterMs = 0, leftMs = 0): number {
  const urgentMs = leftMs > 0 ? Math.max(Math.round(leftMs / 4), hourMs) : Infinity;
  return Math.max(Math.min(minuteMs * 4 ** (failures - 1), 12 * hourMs, urgentMs), Math.min(retryAfterMs, 7 * dayMs));
}

/**
 * Returns the latest time to renew a new certificate: after two thirds of its lifetime, or half of a lifetime below ten days. The
 * result is never close to `nowMs`, so that a backdated certificate or a clock that is ahead cannot cause a loop of orders.
 */
export function renewalTimeMs({ notBeforeMs, expiresAtMs }: Validity, nowMs: number): number {
  const lifetimeMs = expiresAtMs - notBeforeMs;
  const usualMs = expiresAtMs - lifetimeMs / (lifetimeMs < 10 * dayMs ? 2 : 3);
  const halfLeftMs = nowMs < expiresAtMs ? Math.max((expiresAtMs - nowMs) / 2, lifetimeMs / 20) : Infinity;
  return Math.round(Math.max(usualMs, nowMs + Math.min(lifetimeMs / 3, halfLeftMs)));
}

/** Returns how long a renewed certificate is kept, even if the CA suggests renewing it again immediately. */
export function minRenewalAgeMs({ notBeforeMs, expiresAtMs }: Validity): number {
  return Math.min(Math.round((expiresAtMs - notBeforeMs) / 10), 6 * hourMs);
}

/**
 * Returns the delay before the next request for a renewal window (RFC 9773, section 4.3).
 * @param failures consecutive temporary failures
 */
export function windowCheckDelayMs(failures: number, retryAfterMs: number | undefined): number {
  if (retryAfterMs !== undefined) return Math.min(Math.max(retryAfterMs, minuteMs), dayMs);
  return Math.min(failures > 0 ? retryDelayMs(failures) : Infinity, 6 * hourMs);
}

/**
 * Returns the time of a host's next order. Certificates and failures from another directory do not count, so switching from a
 * staging CA to a production CA replaces all certificates.
 * @param isUsable whether the stored certificate can be decrypted
 * @param suggestedMs the time that the CA suggests, which can only bring a renewal forward
 */
export function nextOrderMs(record: AcmeHost | undefined, directory: string, isUsable: boolean, suggestedMs = Infinity): number {
  const { certificate, failure } = record ?? {};
  const renewAtMs = isUsable && certificate?.directory === directory ? Math.min(certificate.renewAtMs, suggestedMs) : 0;
  return Math.max(renewAtMs, failure?.directory === directory ? failure.retryAtMs : 0);
}

/** Returns the earliest time at which the account may place another order. */
export function accountFreeAtMs(orderTimesMs: readonly number[]): number {
  const oldestMs = orderTimesMs.at(-maxOrders);
  return oldestMs === undefined ? 0 : oldestMs + orderWindowMs;
}

export function withOrderAt(orderTimesMs: readonly number[], nowMs: number): readonly number[] {
  return [...orderTimesMs.filter((timeMs) => timeMs > nowMs - orderWindowMs), nowMs].slice(-maxOrders);
}

/**
 * Returns the time until which the record of a host that no route uses is kept. If the app is deployed again before then, it gets
 * the same certificate, and it does not escape the backoff.
 */
export function keepUntilMs({ certificate, failure }: AcmeHost): number {
  return Math.max(certificate?.expiresAtMs ?? 0, failure ? failure.retryAtMs + hourMs : 0);
}
