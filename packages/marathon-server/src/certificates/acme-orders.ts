import { createHmac, generateKeyPairSync } from "node:crypto";
import { errorMessage, oneLine } from "@mesolite/base";
import type { AcmeAccount, AcmeChange, AcmeHost } from "@mesolite/marathon";
import type { Log } from "@mesolite/runtime";
import type { SecretBox } from "@mesolite/service";
import { AcmeConnection, AcmeError, thumbprintOf } from "./acme-connection.ts";
import type { AcmeDnsOptions, AcmeOptions } from "../acme-options.ts";
import { accountFreeAtMs, renewalTimeMs, retryDelayMs, withOrderAt } from "./acme-schedule.ts";
import { completeOrder, createOrder } from "./complete-order.ts";
import { acmeLabels, decryptText, encryptText } from "./encrypted-text.ts";
import { orderWithLego } from "./order-with-lego.ts";
import { hostProblem, parseCertificate, type ParsedCertificate } from "./parse-certificate.ts";
import { RenewalWindows } from "./renewal-windows.ts";

/** Each order sends about one request per second, and Let's Encrypt limits the request rate of a client. */
const maxConcurrentOrders = 4;
/** These can take many minutes, so they have a separate limit. */
const maxConcurrentWildcards = 2;

export interface AcmeOrdersParts {
  readonly options: AcmeOptions;
  readonly box: SecretBox;
  readonly account: AcmeAccount | undefined;
  /** Resolves when the change is durable. Rejects if this Marathon is no longer the leader. */
  readonly store: (change: AcmeChange) => Promise<void>;
  /** Called after an order, and after requests for renewal windows. */
  readonly onFinished: () => void;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** Runs ACME orders, and stores their progress so that the next leader can resume them. */
export class AcmeOrders {
  readonly #parts: AcmeOrdersParts;
  readonly #accountKey: string;
  readonly #running = new Set<string>();
  readonly #runningWildcards = new Set<string>();
  /** Keyed with the account key, so that it reveals nothing about the credentials. */
  readonly #dnsDigest: string;
  #orderTimesMs: readonly number[];
  #connection: Promise<AcmeConnection> | undefined;
  /** The JWK thumbprint (RFC 7638) of the account key. It is public, and proxies need it to respond to challenges. */
  readonly thumbprint: string;
  readonly windows: RenewalWindows;

  /** Generates an account key if none is stored or it cannot be decrypted. The key is stored before the first order. */
  constructor(parts: AcmeOrdersParts) {
    this.#parts = parts;
    const { box, account, onFinished, signal, log } = parts;
    this.#accountKey = (account && decryptText(box, account.key, acmeLabels.account)) ?? newKey();
    this.#orderTimesMs = account?.orderTimesMs ?? [];
    this.#dnsDigest = createHmac("sha256", this.#accountKey)
      .update(JSON.stringify([parts.options.dns]))
      .digest("base64url");
    this.thumbprint = thumbprintOf(this.#accountKey);
    this.windows = new RenewalWindows({
      fetch: async (id) => (await this.#connect()).renewalInfo(id),
      onChange: onFinished,
      signal,
      log,
    });
  }

  isRunning(host: string): boolean {
    return this.#running.has(host) || this.#runningWildcards.has(host);
  }

  /** A failure with other DNS settings does not count, so corrected credentials take effect immediately. */
  withoutStaleFailure(record: AcmeHost): AcmeHost {
    const isStale = record.host.startsWith("*") && record.failure?.dnsDigest !== this.#dnsDigest;
    return isStale ? { ...record, failure: undefined } : record;
  }

  /** The earliest time at which the account's rate limit allows a new order. */
  get freeAtMs(): number {
    return accountFreeAtMs(this.#orderTimesMs);
  }

  /** Starts or resumes an order, unless a limit is reached. */
  start(record: AcmeHost): void {
    const { host } = record;
    const [running, limit] = host.startsWith("*")
      ? [this.#runningWildcards, maxConcurrentWildcards]
      : [this.#running, maxConcurrentOrders];
    if (running.size >= limit || running.has(host) || Date.now() < this.freeAtMs) return;
    running.add(host);
    void this.#run(this.withoutStaleFailure(record))
      .catch(() => {}) // The failure could not be stored. The next check or the next leader resumes the order.
      .finally(() => {
        running.delete(host);
        this.#parts.onFinished();
      });
  }

  async #run(stored: AcmeHost): Promise<void> {
    const { options, box, store, signal, log } = this.#parts;
    const { directory } = options;
    const { host } = stored;
    const label = acmeLabels.host(host);
    let order = stored.order?.directory === directory ? stored.order : undefined;
    const save = (record: AcmeHost): Promise<void> => store({ kind: "host", host, record });
    const dns = host.startsWith("*") ? options.dns : undefined;
    const orderByHttp = async (): Promise<string> => {
      let key = order && decryptText(box, order.key, label);
      if (order === undefined || key === undefined) {
        key = newKey();
        order = {
          directory,
          url: await createOrder(await this.#beginOrder(host), host, this.#replaced(stored)?.renewalId),
          key: encryptText(box, key, label),
        };
        await save({ ...stored, order });
      } else log.info(`Resuming the order of a certificate for ${host}`);
      const chain = await completeOrder(await this.#connect(), { url: order.url, host, key }, signal);
      return `${chain}\n${key}`;
    };
    try {
      const parsed = parseCertificate(await (dns ? this.#orderByDns(stored, dns) : orderByHttp()));
      const problem = parsed.ok ? hostProblem(parsed.value, host) : parsed.error;
      if (!parsed.ok || problem !== undefined) throw new AcmeError(`the CA's response is not usable: ${problem}`, true);
      const { pem, expiresAtMs } = parsed.value;
      const renewAtMs = renewalTimeMs(parsed.value, Date.now());
      await save({ host, certificate: { directory, pem: encryptText(box, pem, label), renewAtMs, expiresAtMs } });
      log.info(`Obtained a certificate for ${host} that expires at ${new Date(expiresAtMs).toISOString()}`);
    } catch (error) {
      if (signal.aborted) return;
      this.#connection = undefined; // Register again, in case the CA has lost the account.
      const reported = error instanceof AcmeError ? error : undefined;
      const count = (stored.failure?.directory === directory ? stored.failure.count : 0) + 1;
      const leftMs = (stored.certificate?.expiresAtMs ?? 0) - Date.now();
      const retryAtMs = Date.now() + retryDelayMs(count, reported?.retryAfterMs, leftMs);
      const message = oneLine(errorMessage(error), 600);
      log.warn(`Failed to obtain a certificate for ${host}: ${message}. Retrying at ${new Date(retryAtMs).toISOString()}`);
      const failure = { directory, message, count, retryAtMs, dnsDigest: dns && this.#dnsDigest };
      await save({ ...stored, order: reported?.isFinal ? undefined : order, failure });
    }
  }

  async #orderByDns(stored: AcmeHost, dns: AcmeDnsOptions): Promise<string> {
    const { options, signal, log } = this.#parts;
    const { host, failure } = stored;
    await this.#beginOrder(host);
    // lego fails if the CA rejects `replaces`, so every other retry is an ordinary order.
    const replaces = (failure?.count ?? 0) % 2 === 0 ? this.#replaced(stored)?.pem : undefined;
    return orderWithLego({ options, dns, host, accountKey: this.#accountKey, replaces }, signal, log);
  }

  /** Returns the certificate that an order renews, if the same CA has issued it. */
  #replaced({ host, certificate }: AcmeHost): ParsedCertificate | undefined {
    const { box, options } = this.#parts;
    if (certificate?.directory !== options.directory) return undefined;
    const parsed = parseCertificate(decryptText(box, certificate.pem, acmeLabels.host(host)) ?? "");
    return parsed.ok ? parsed.value : undefined;
  }

  /** Counts a new order towards the rate limit, and registers the account. */
  async #beginOrder(host: string): Promise<AcmeConnection> {
    this.#parts.log.info(`Ordering a certificate for ${host} from ${this.#parts.options.directory}`);
    const key = encryptText(this.#parts.box, this.#accountKey, acmeLabels.account);
    this.#orderTimesMs = withOrderAt(this.#orderTimesMs, Date.now());
    await this.#parts.store({ kind: "account", account: { key, orderTimesMs: this.#orderTimesMs } });
    return this.#connect();
  }

  #connect(): Promise<AcmeConnection> {
    const { options, signal } = this.#parts;
    this.#connection ??= AcmeConnection.open(options, this.#accountKey, signal).catch((error: unknown) => {
      this.#connection = undefined;
      throw error;
    });
    return this.#connection;
  }
}

function newKey(): string {
  return String(generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "pkcs8", format: "pem" }));
}
