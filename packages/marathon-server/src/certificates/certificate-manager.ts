import { setMaxListeners } from "node:events";
import type { Certificate, CertificateKeys } from "@mesolite/api";
import type { Result } from "@mesolite/base";
import {
  type AcmeChange,
  type AcmeHost,
  appsPerSlice,
  certificateId,
  type Encrypted,
  type MarathonState,
  type Sliced,
} from "@mesolite/marathon";
import type { Log } from "@mesolite/runtime";
import type { SecretBox } from "@mesolite/service";
import { inSlices } from "../in-slices.ts";
import type { AcmeOptions } from "../acme-options.ts";
import { AcmeOrders } from "./acme-orders.ts";
import { keepUntilMs, nextOrderMs } from "./acme-schedule.ts";
import { acmeStatus, type SecretContents, secretStatus } from "./certificate-status.ts";
import { type CertificateUse, type CertificateUses, TlsRoutes } from "./certificate-uses.ts";
import { acmeLabels, decryptText } from "./encrypted-text.ts";
import { KeyFeed, type KeyRequest, proxyTimeoutMs } from "./key-feed.ts";
import { hostProblem, parseCertificate, type ParsedCertificate, validityProblem } from "./parse-certificate.ts";
import { type PasswordProblems, PasswordSecrets } from "./password-secrets.ts";
import { wildcardProblem } from "./wildcard-problem.ts";

/** The minimum time between two checks. A poll that finds no change costs a few comparisons. */
const pollIntervalMs = 100;
/** Catches a jump of the clock. */
const idleIntervalMs = 5_000;
/** Parsing a certificate takes about as long as this much work in a slice. */
const parseCost = 20;
/** The core handles and records a report in one step, so a report has at most this many statuses. */
export const maxStatusesPerReport = 500;

export interface CertificateManagerParts {
  readonly state: () => Pick<MarathonState, "config" | "root" | "secrets" | "certificates">;
  readonly box: SecretBox | undefined;
  readonly webHost?: string | undefined;
  /** Undefined if ACME is disabled. */
  readonly acme: AcmeOptions | undefined;
  /** Resolves when the change is durable. */
  readonly store: (change: AcmeChange) => Promise<void>;
  /** Reports changed statuses to the core. */
  readonly report: (changed: readonly Certificate[], removed: readonly string[], passwordProblems?: PasswordProblems) => void;
  readonly log: Log;
}

/** The findings so far of one check of all certificates. */
interface Check {
  readonly nowMs: number;
  /** The status of each certificate as JSON, by `certificateId`. */
  readonly statuses: Map<string, string>;
  readonly changed: Certificate[];
  readonly keyIds: Set<string>;
  /** The hosts whose order can start. */
  readonly due: AcmeHost[];
}

/**
 * Manages the certificates of the routes while this Marathon is the leader. It validates the certificates in secrets, starts
 * ACME orders, reports statuses to the core and publishes keys to the proxies. It is outside the core, because the core never sees
 * a plaintext secret (ADR 13).
 */
export class CertificateManager {
  readonly #parts: CertificateManagerParts;
  readonly #feed = new KeyFeed(() => this.#onProxyProgress());
  /** The certificate and the key of `--web_host`, which the proxies do not get. */
  webCertificate: string | undefined;
  readonly #routes = new TlsRoutes();
  readonly #passwords: PasswordSecrets;
  readonly #stop = new AbortController();
  readonly #parsed = new WeakMap<Encrypted, Result<ParsedCertificate>>();
  /** The keys that failed to decrypt a value. */
  readonly #triedKeys = new WeakMap<Encrypted, readonly string[] | undefined>();
  #orders: AcmeOrders | undefined;
  #uses: CertificateUses = { secrets: new Map(), acme: new Map() };
  #statuses: ReadonlyMap<string, string> = new Map();
  #revision = 0;
  /** Its policies decide which wildcards are ordered. */
  #config: MarathonState["config"] | undefined;
  #nextCheckMs = 0;
  #isWaitingForProxies = false;
  #timer: NodeJS.Timeout | undefined;
  #root: MarathonState["root"] | undefined;
  #checkedRoot: MarathonState["root"] | undefined;
  readonly #waiters: (() => void)[] = [];
  /** Whether the next poll is further away than `pollIntervalMs`. */
  #isIdle = false;
  /** Whether the feed is complete. An incomplete feed would make the proxies drop certificates. */
  #isReady = false;

  constructor(parts: CertificateManagerParts) {
    this.#parts = parts;
    this.#passwords = new PasswordSecrets(parts.box, (problems) => {
      if (!this.#stop.signal.aborted) parts.report([], [], problems);
    });
    setMaxListeners(0, this.#stop.signal);
  }

  /** Call this once the core has recovered its state. */
  start(): void {
    void this.#poll();
  }

  /** Call this whenever the core's state may have changed. */
  wake(): void {
    if (this.#isIdle && this.#hasStateChanged) this.#schedule();
  }

  /** Resolves when the statuses of the current routes have been reported. Undefined if they have been already. */
  pendingCheck(): Promise<void> | undefined {
    return this.#checkedRoot === this.#parts.state().root ? undefined : new Promise((resolve) => this.#waiters.push(resolve));
  }

  stop(): void {
    this.#stop.abort();
    clearTimeout(this.#timer);
    this.#feed.wake();
  }

  /** Returns undefined until the first check has finished. */
  async keys(request: KeyRequest, signal: AbortSignal): Promise<CertificateKeys | undefined> {
    return this.#isReady && !this.#stop.signal.aborted ? this.#feed.read(request, signal) : undefined;
  }

  /**
   * Returns why a new value must not replace a secret that routes use as a certificate. A host that the current value does not
   * cover is ignored, so that one wrong route cannot block the renewal for the others.
   */
  replacementProblem(value: Uint8Array, name: string): string | undefined {
    const uses = this.#uses.secrets.get(name);
    if (!uses) return this.#passwords.replacementProblem(value, name);
    const parsed = parseCertificate(Buffer.from(value).toString());
    const prefix = `the secret ${name} is used as a TLS certificate, and the new value cannot be served`;
    if (!parsed.ok) return `${prefix}: ${parsed.error}`;
    const current = this.#contentsOf(name);
    const served = uses.filter((use) => isServed(use, current));
    const problems = (served.length > 0 ? served : uses).flatMap(({ host }) => hostProblem(parsed.value, host) ?? []);
    const isHarmful = served.length > 0 || problems.length === uses.length;
    const problem = validityProblem(parsed.value, Date.now()) ?? (isHarmful ? problems[0] : undefined);
    return problem && `${prefix}: ${problem}`;
  }

  #requestCheck(): void {
    this.#nextCheckMs = 0;
    if (this.#isIdle) this.#schedule();
  }

  get #hasStateChanged(): boolean {
    const { root, config, certificates } = this.#parts.state();
    return root !== this.#root || config !== this.#config || certificates.revision !== this.#revision;
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#stop.signal.aborted) return;
    const delayMs = this.#hasStateChanged ? 0 : Math.min(idleIntervalMs, this.#nextCheckMs - Date.now());
    this.#isIdle = delayMs > pollIntervalMs;
    this.#timer = setTimeout(() => void this.#poll(), Math.max(pollIntervalMs, delayMs)).unref();
  }

  #onProxyProgress(): void {
    if (this.#isWaitingForProxies) this.#requestCheck();
  }

  async #poll(): Promise<void> {
    this.#isIdle = false;
    this.#root = this.#parts.state().root;
    const waiting = this.#waiters.length;
    try {
      const uses = await inSlices(this.#routes.changedUses(this.#parts.state().root, this.#parts.webHost));
      this.#uses = uses ?? this.#uses;
      if (await inSlices(this.#passwords.follow(this.#parts.state().root))) this.#requestCheck();
      const { revision } = this.#parts.state().certificates;
      const { config } = this.#parts.state();
      if (config !== this.#config) this.#requestCheck();
      this.#config = config;
      const isDue = uses !== undefined || revision !== this.#revision || Date.now() >= this.#nextCheckMs;
      this.#revision = revision;
      if (isDue) await inSlices(this.#check());
    } catch (error) {
      this.#parts.log.error("Failed to check the certificates", { error });
      this.#nextCheckMs = Date.now() + 10_000;
    }
    this.#checkedRoot = this.#root;
    for (const resolve of this.#waiters.splice(0, this.#root === this.#parts.state().root ? Infinity : waiting)) resolve();
    this.#schedule();
  }

  *#check(): Sliced<void> {
    this.#nextCheckMs = Infinity;
    this.#isWaitingForProxies = false;
    const check: Check = { nowMs: Date.now(), statuses: new Map(), changed: [], keyIds: new Set(), due: [] };
    for (const entry of yield* this.#passwords.entries(this.#parts.state().secrets)) {
      check.keyIds.add(entry.id);
      this.#feed.set(entry);
    }
    for (const [name, uses] of this.#uses.secrets) yield* this.#checkSecret(check, name, uses);
    for (const use of this.#uses.acme.values()) yield* this.#checkAcme(check, use);
    if (this.#stop.signal.aborted) return;
    this.#feed.retain(check.keyIds);
    this.#isReady = true;
    yield* this.#report(check);
    if (this.#stop.signal.aborted) return;
    this.#startOrders(check.due);
    this.#deleteUnusedRecords(check.nowMs);
  }

  *#report({ statuses, changed }: Check): Sliced<void> {
    const removed: string[] = [];
    for (const id of this.#statuses.keys()) {
      if (!statuses.has(id)) removed.push(id);
      yield 0.05;
    }
    this.#statuses = statuses;
    while (changed.length + removed.length > 0 && !this.#stop.signal.aborted) {
      const part = changed.splice(0, maxStatusesPerReport);
      this.#parts.report(part, removed.splice(0, maxStatusesPerReport - part.length));
      if (changed.length + removed.length > 0) yield appsPerSlice;
    }
  }

  *#checkSecret(check: Check, name: string, uses: readonly CertificateUse[]): Sliced<void> {
    if (this.#needsParsing(this.#parts.state().secrets.get(name))) yield parseCost;
    const contents = this.#contentsOf(name);
    const certificate = typeof contents === "object" && contents.ok ? contents.value : undefined;
    const hosts: CertificateUse[] = [];
    for (const use of uses) {
      // If Marathon has the wrong key, the entry has no `pem`, and the proxies keep serving what they have.
      if (contents === "undecryptable" || isServed(use, contents)) hosts.push(use);
      this.#addStatus(check, secretStatus(use, contents, check.nowMs));
      yield 1;
    }
    if (hosts.length === 0) return;
    const id = `secret:${name}`;
    check.keyIds.add(id);
    this.#feed.set({ id, hosts, pem: certificate?.pem });
    if (certificate) for (const timeMs of [certificate.notBeforeMs, certificate.expiresAtMs]) this.#checkAgainAt(timeMs, check);
  }

  *#checkAcme(check: Check, use: CertificateUse): Sliced<void> {
    const { host, groups } = use;
    const { acmeHosts } = this.#parts.state().certificates;
    yield this.#needsParsing(acmeHosts.get(host)?.certificate?.pem) ? parseCost : 1;
    const record = acmeHosts.get(host) ?? { host };
    const parsed = record.certificate && this.#parse(record.certificate.pem, acmeLabels.host(host));
    const certificate = parsed?.ok ? parsed.value : undefined;
    const id = `acme:${host}`;
    check.keyIds.add(id);
    const isWebHost = host === this.#parts.webHost;
    if (isWebHost) this.webCertificate = certificate?.pem;
    this.#feed.set({
      id,
      hosts: [{ host, groups }],
      pem: isWebHost ? undefined : certificate?.pem,
      acmeThumbprint: this.#acmeOrders()?.thumbprint,
    });
    if (certificate) this.#checkAgainAt(certificate.expiresAtMs, check);
    this.#addStatus(check, acmeStatus(use, certificate, this.#planOrder(check, use, record, certificate), check.nowMs));
  }

  /** Adds the host to `check.due` if its order can start. Returns the time of the next order, and what is wrong. */
  #planOrder(
    check: Check,
    use: CertificateUse,
    stored: AcmeHost,
    certificate: ParsedCertificate | undefined,
  ): Parameters<typeof acmeStatus>[2] {
    const { acme } = this.#parts;
    const orders = this.#acmeOrders();
    if (!acme || !orders)
      return {
        problem:
          "ACME is disabled. Run `mesolite config set marathon.acme_directory letsencrypt`, or start Marathon with --acme_directory",
      };
    const { host, groups } = use;
    const isWildcard = host.startsWith("*");
    const obstacle = isWildcard ? wildcardProblem(use, acme, this.#parts.state().config) : undefined;
    if (obstacle !== undefined) return { problem: obstacle };
    const record = orders.withoutStaleFailure(stored);
    const failure = record.failure?.directory === acme.directory ? record.failure : undefined;
    const problem = failure && `The last ACME order for ${host} failed: ${failure.message}`;
    if (orders.isRunning(host)) return { problem };
    const isOfThisCa = certificate && record.certificate?.directory === acme.directory;
    const suggestion = isOfThisCa ? orders.windows.suggestionFor(host, certificate, check.nowMs) : undefined;
    if (suggestion) this.#checkAgainAt(suggestion.checkAtMs, check);
    const dueMs = nextOrderMs(record, acme.directory, certificate !== undefined, suggestion?.renewAtMs);
    const atMs = Math.max(dueMs, orders.freeAtMs);
    this.#checkAgainAt(atMs, check);
    if (dueMs > check.nowMs) return { atMs, problem };
    if (atMs > check.nowMs) return { atMs, problem: problem ?? "The order is waiting for the rate limit of the ACME account" };
    // The proxies take no part in a DNS-01 challenge.
    const delivery = isWildcard ? "delivered" : this.#feed.delivery(`acme:${host}`, groups);
    if (delivery === "delivered") check.due.push(record);
    else {
      this.#isWaitingForProxies = true;
      this.#checkAgainAt(check.nowMs + proxyTimeoutMs / 2, check);
    }
    if (delivery !== "noProxy") return { problem };
    const advice = "Check that `mesolite proxy` is running, and that its log reports no missing permission";
    return { problem: `No proxy of the group ${groups.join(" or ")} is connected to respond to the ACME challenge. ${advice}` };
  }

  /** Renewals go first, so that many new hosts cannot make an existing certificate expire. */
  #startOrders(due: readonly AcmeHost[]): void {
    const { acmeHosts } = this.#parts.state().certificates;
    const urgency = ({ certificate }: AcmeHost): number => certificate?.expiresAtMs ?? Number.MAX_SAFE_INTEGER;
    for (const record of due.toSorted((a, b) => urgency(a) - urgency(b)))
      this.#orders?.start(acmeHosts.get(record.host) ?? record);
  }

  #deleteUnusedRecords(nowMs: number): void {
    const { state, store } = this.#parts;
    const unused = [...state().certificates.acmeHosts.values()].filter(
      (record) => !this.#uses.acme.has(record.host) && !this.#orders?.isRunning(record.host) && keepUntilMs(record) < nowMs,
    );
    // Each deletion triggers another check, which deletes the next records. A deletion fails only when the term has ended.
    for (const { host } of unused.slice(0, 50)) {
      this.#orders?.windows.delete(host);
      store({ kind: "host", host, record: undefined }).catch(() => {});
    }
  }

  #addStatus(check: Check, status: Certificate): void {
    const id = certificateId(status);
    const json = JSON.stringify(status);
    check.statuses.set(id, json);
    if (this.#statuses.get(id) !== json) check.changed.push(status);
  }

  #checkAgainAt(timeMs: number, { nowMs }: Check): void {
    if (timeMs > nowMs) this.#nextCheckMs = Math.min(this.#nextCheckMs, timeMs);
  }

  #acmeOrders(): AcmeOrders | undefined {
    const { acme: options, box, state, store, log } = this.#parts;
    if (this.#orders || !options || !box) return this.#orders;
    const account = state().certificates.acmeAccount;
    this.#orders = new AcmeOrders({
      options,
      box,
      account,
      store,
      log,
      signal: this.#stop.signal,
      onFinished: () => this.#requestCheck(),
    });
    return this.#orders;
  }

  #contentsOf(name: string): SecretContents {
    const secret = this.#parts.state().secrets.get(name);
    return secret ? (this.#parse(secret, name) ?? "undecryptable") : "missing";
  }

  #needsParsing(value: Encrypted | undefined): boolean {
    return value !== undefined && !this.#parsed.has(value) && this.#triedKeys.get(value) !== this.#parts.box?.keyIds;
  }

  /** Returns undefined if the value cannot be decrypted. */
  #parse(value: Encrypted, label: string): Result<ParsedCertificate> | undefined {
    if (this.#needsParsing(value)) {
      const text = decryptText(this.#parts.box, value, label);
      if (text === undefined) this.#triedKeys.set(value, this.#parts.box?.keyIds);
      else this.#parsed.set(value, parseCertificate(text));
    }
    return this.#parsed.get(value);
  }
}

function isServed({ host }: CertificateUse, contents: SecretContents): boolean {
  return typeof contents === "object" && contents.ok && hostProblem(contents.value, host) === undefined;
}
