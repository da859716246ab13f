import { createHash } from "node:crypto";
import { errorMessage, oneLine } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import { AcmeError, type AcmeResponse, jsonOf, retryAfterMsOf } from "./acme-connection.ts";
import { minRenewalAgeMs, windowCheckDelayMs } from "./acme-schedule.ts";
import type { ParsedCertificate } from "./parse-certificate.ts";

export interface RenewalWindowsParts {
  /** Resolves to undefined if the CA has no renewal information. */
  readonly fetch: (renewalId: string) => Promise<AcmeResponse | undefined>;
  readonly onChange: () => void;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** Each time is `Infinity` if there is none. */
export interface Suggestion {
  readonly renewAtMs: number;
  /** The time at which to call `suggestionFor` again. */
  readonly checkAtMs: number;
}

interface Entry {
  readonly id: string;
  readonly earliestMs: number;
  renewAtMs: number;
  checkAtMs: number;
  failures: number;
}

interface RenewalInfo {
  readonly suggestedWindow: { readonly start?: string; readonly end?: string } | null;
  readonly explanationURL: unknown;
}

/**
 * Follows the renewal windows that the CA suggests (ARI, RFC 9773), with one request at a time. Nothing is stored: the time within
 * a window is derived from the certificate, so every leader selects the same one.
 */
export class RenewalWindows {
  readonly #parts: RenewalWindowsParts;
  /** Keyed by host. */
  readonly #entries = new Map<string, Entry>();
  readonly #dueHosts = new Set<string>();

  constructor(parts: RenewalWindowsParts) {
    this.#parts = parts;
  }

  /** Returns the last known suggestion, and requests a new one if that is due. */
  suggestionFor(host: string, certificate: ParsedCertificate, nowMs: number): Suggestion {
    const id = certificate.renewalId;
    if (id === undefined || nowMs >= certificate.expiresAtMs) return { renewAtMs: Infinity, checkAtMs: Infinity };
    let entry = this.#entries.get(host);
    if (entry?.id !== id) {
      const earliestMs = entry ? nowMs + minRenewalAgeMs(certificate) : 0;
      entry = { id, earliestMs, renewAtMs: Infinity, checkAtMs: 0, failures: 0 };
      this.#entries.set(host, entry);
    }
    if (nowMs >= entry.checkAtMs) {
      const isIdle = this.#dueHosts.size === 0;
      this.#dueHosts.add(host);
      if (isIdle) void this.#refreshDue();
    }
    return { renewAtMs: entry.renewAtMs, checkAtMs: entry.checkAtMs };
  }

  delete(host: string): void {
    this.#entries.delete(host);
  }

  async #refreshDue(): Promise<void> {
    for (const host of this.#dueHosts) {
      if (this.#parts.signal.aborted) return;
      const entry = this.#entries.get(host);
      if (entry) await this.#refresh(host, entry);
      this.#dueHosts.delete(host);
    }
    this.#parts.onChange();
  }

  async #refresh(host: string, entry: Entry): Promise<void> {
    const { fetch, signal, log } = this.#parts;
    try {
      const response = await fetch(entry.id);
      if (response) this.#apply(host, entry, jsonOf<RenewalInfo>(response));
      entry.failures = 0;
      entry.checkAtMs = Date.now() + windowCheckDelayMs(0, response && retryAfterMsOf(response));
    } catch (error) {
      if (signal.aborted) return;
      if (entry.failures++ === 0) log.warn(`Failed to get the renewal window of ${host}: ${oneLine(errorMessage(error), 600)}`);
      const reported = error instanceof AcmeError ? error : undefined;
      entry.checkAtMs = Date.now() + windowCheckDelayMs(reported?.isFinal ? 0 : entry.failures, reported?.retryAfterMs);
    }
  }

  #apply(host: string, entry: Entry, { suggestedWindow, explanationURL }: Partial<RenewalInfo>): void {
    const [startMs, endMs] = [Date.parse(suggestedWindow?.start ?? ""), Date.parse(suggestedWindow?.end ?? "")];
    if (!(startMs < endMs)) throw new AcmeError("the CA's response has no valid window", true);
    const fraction = createHash("sha256").update(entry.id).digest().readUInt32BE() / 2 ** 32;
    const renewAtMs = Math.max(entry.earliestMs, Math.round(startMs + fraction * (endMs - startMs)));
    if (typeof explanationURL === "string" && renewAtMs !== entry.renewAtMs)
      this.#parts.log.info(`The CA explains the renewal window of ${host} at ${oneLine(explanationURL, 300)}`);
    entry.renewAtMs = renewAtMs;
    if (renewAtMs <= Date.now()) this.#parts.onChange();
  }
}
