/** Decides when to order a certificate. The values keep Marathon within the rate limits of Let's Encrypt. */
import type { AcmeHost } from "@mesolite/marathon";
import type { ParsedCertificate } from "./parse-certificate.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** Let's Encrypt allows an account 300 orders in 3 hours. */
const maxOrders = 250;
const orderWindowMs = 3 * hourMs;

/**
 * Returns the delay after consecutive failures: 1, 4, 16, 64 and 256 minutes, and then 12 hours. That is at most four failures in
 * an hour, and Let's Encrypt allows five for each host.
 * @param retryAfterMs the CA's `Retry-After`, which is respected up to a week
 */
export function retryDelayMs(failures: number, retryAfterMs = 0): number {
  return Math.max(Math.min(minuteMs * 4 ** (failures - 1), 12 * hourMs), Math.min(retryAfterMs, 7 * 24 * hourMs));
}

/**
 * Returns the time at two thirds of a new certificate's lifetime. The result is at least a third of the lifetime away, so that a
 * clock that is ahead of the CA's cannot cause a loop of orders.
 */
export function renewalTimeMs(certificate: Pick<ParsedCertificate, "notBeforeMs" | "expiresAtMs">, nowMs: number): number {
  const thirdMs = Math.round((certificate.expiresAtMs - certificate.notBeforeMs) / 3);
  return Math.max(certificate.expiresAtMs - thirdMs, nowMs + thirdMs);
}

/**
 * Returns the time of a host's next order. Certificates and failures from another directory do not count, so switching from a
 * staging CA to a production CA replaces all certificates.
 * @param isUsable whether the stored certificate can be decrypted
 */
export function nextOrderMs(record: AcmeHost | undefined, directory: string, isUsable: boolean): number {
  const { certificate, failure } = record ?? {};
  const renewAtMs = isUsable && certificate?.directory === directory ? certificate.renewAtMs : 0;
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
