/**
 * Failover between the servers of a context, a comma-separated list or a zk:// address. Before a write, and while a read is slow, the
 * servers are probed concurrently, so a machine that drops packets costs a fraction of a second, and a write is sent only to a server
 * that works.
 */
import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { ClientError, type ServerLocator } from "@mesolite/client";
import { discardBody, displayUrl, isTlsProblem, openUrl, type Tls } from "@mesolite/net";
import { writeErr } from "../terminal/print.ts";
import { splitLogin, withLogin } from "./credentials.ts";
import { routedSocket } from "./routed-socket.ts";

export type ServerKind = "marathon" | "master" | "cluster";

export interface ServerGroupOptions {
  readonly kind: ServerKind;
  /** At least one URL, in the order of preference. Each may contain credentials. */
  readonly urls: readonly string[];
  /** Returns further URLs to try if none of the known ones works, or undefined if their source is unavailable too. */
  readonly discover?: (() => Promise<readonly string[] | undefined>) | undefined;
  /** Called for the server that the group tries first, and when it has changed to one that works. */
  readonly onLocated?: ((url: string) => void) | undefined;
  /** The name of the context, for error messages. */
  readonly context?: string | undefined;
  readonly electionTimeoutMs?: number | undefined;
}

/** The head start of each server over the next one. */
const staggerMs = 250;
/** More than the three round trips of a first request to another continent. */
const slowReadMs = 600;
const probeTimeoutMs = 3_000;
/** While a probe waits for a dead leader, the servers are probed again at this interval, so that a new leader is found promptly. */
const reprobeIntervalMs = 600;
/** An election after a machine has failed takes ZooKeeper's session timeout, 10 s by default, and a few seconds more. */
const defaultElectionTimeoutMs = 30_000;
const retryDelayMs = 400;
/** The time for which the result of a search is reused. */
const reuseMs = 1_000;
const maxRetries = 3;

/** A standby Marathon forwards /ping to the leader, so a response shows that both work. */
const probePaths: Readonly<Record<ServerKind, string>> = { marathon: "/ping", master: "/redirect", cluster: "/v2/cluster/ca" };

/** `leaderless`: the server is running, but has no leader that responds. */
type Probe = { readonly url: string } | "leaderless" | "down";

export class ServerGroup implements ServerLocator {
  readonly #options: ServerGroupOptions;
  #urls: readonly string[];
  #search: Promise<string> | undefined;
  #expiresAtMs = 0;
  /** The server that the last search found. */
  #found: string | undefined;
  #announced: string | undefined;

  constructor(options: ServerGroupOptions) {
    this.#options = options;
    this.#urls = options.urls;
  }

  /** Returns the name of the group's context if `url` is on one of its servers. */
  contextOf(url: string): string | undefined {
    return this.#urls.some((server) => `${url}/`.startsWith(`${displayUrl(server)}/`)) ? this.#options.context : undefined;
  }

  /** If no server works, this returns one anyway, so that the request fails with that server's error. */
  locate(): Promise<string> {
    if (this.#search === undefined || performance.now() >= this.#expiresAtMs) {
      this.#expiresAtMs = Number.POSITIVE_INFINITY;
      this.#search = this.#find().finally(() => (this.#expiresAtMs = performance.now() + reuseMs));
    }
    return this.#search;
  }

  /** A read goes to the preferred server at once, and its response saves the next write a probe. */
  async read<T>(send: (url: string, signal?: AbortSignal) => Promise<T>): Promise<T> {
    const [url = ""] = this.#urls;
    const hasResult = performance.now() < this.#expiresAtMs;
    const isMaster = this.#options.kind === "master";
    if (hasResult && (this.#isSearching || this.#found === undefined) && !isMaster) return send(await this.locate());
    this.#announce(url);
    const early = new AbortController();
    const sent = send(url, early.signal);
    const isAnswered = sent.then(
      () => true,
      (error: unknown) => !(error instanceof ClientError && error.isTransient),
    );
    const isWorthWaiting = async (): Promise<boolean> => {
      const startedMs = performance.now();
      // After an election, the request may still be waiting for the previous leader.
      return (await this.locate()) === url && performance.now() - startedMs < probeTimeoutMs;
    };
    if (isMaster) {
      // Only a search shows that this master leads.
      if (await isWorthWaiting()) return sent;
    } else {
      void isAnswered.then((works) => works && !early.signal.aborted && this.#confirm(url));
      const prompt = await Promise.race([isAnswered, sleep(slowReadMs, undefined, { ref: false })]);
      if (!prompt && !this.#isSearching) this.#expiresAtMs = 0;
      if (prompt ?? (await Promise.race([isAnswered, isWorthWaiting()]))) return sent;
    }
    early.abort();
    this.#announced = undefined;
    return send(await this.locate());
  }

  get #isSearching(): boolean {
    return this.#expiresAtMs === Number.POSITIVE_INFINITY;
  }

  #confirm(url: string): void {
    if (this.#isSearching || url !== this.#urls[0]) return;
    [this.#found, this.#search, this.#expiresAtMs] = [url, Promise.resolve(url), performance.now() + reuseMs];
  }

  #announce(url: string): void {
    if (url !== this.#announced) this.#options.onLocated?.(url);
    this.#announced = url;
  }

  async shouldRetry({ code, status }: ClientError, retries: number): Promise<boolean> {
    // A 503 from the cluster API means that there is no quorum, which is the same on every server.
    const isLeaderError = this.#options.kind !== "cluster" && status >= 500;
    if (this.#found === undefined || !(status === 0 || isLeaderError)) return false;
    if (retries >= (code === "timeout" ? 1 : maxRetries)) return false;
    await sleep(retryDelayMs);
    if (!this.#isSearching) this.#expiresAtMs = 0;
    return true;
  }

  async #find(): Promise<string> {
    const { kind, discover, electionTimeoutMs = defaultElectionTimeoutMs } = this.#options;
    const deadlineMs = performance.now() + electionTimeoutMs;
    for (let round = 0; ; round++) {
      const { url, running } = await probeAll(kind, this.#urls);
      if (url !== undefined) {
        this.#urls = [...new Set([url, ...this.#urls])];
        this.#announce(url);
        this.#found = url;
        return url;
      }
      const current = await discover?.();
      const discovered = (current ?? []).filter((each) => !this.#urls.includes(each));
      this.#urls = [...discovered, ...this.#urls];
      // With discovery, only the former leader may be known, so an election looks as if all servers were down.
      const mayRecover = running !== undefined || current !== undefined;
      if (!mayRecover || performance.now() >= deadlineMs) {
        this.#found = undefined;
        return running ?? this.#urls[0] ?? "";
      }
      if (round === 1) writeErr(`Waiting for ${waitingFor[kind]}...\n`);
      if (discovered.length === 0) await sleep(retryDelayMs);
    }
  }
}

const waitingFor: Readonly<Record<ServerKind, string>> = {
  marathon: "a leading Marathon",
  master: "a leading master",
  cluster: "the cluster API",
};

/** Returns the first server that works, or else one that is running. A probe that fails starts the next one immediately. */
async function probeAll(kind: ServerKind, urls: readonly string[]): Promise<{ url?: string; running?: string | undefined }> {
  const finished = new AbortController();
  const { signal } = finished;
  setMaxListeners(0, signal);
  let running: string | undefined;
  let reprobe: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve) => {
      const probes: Promise<void>[] = [];
      const start = async (url: string): Promise<void> => {
        const result = await probe(kind, url, signal);
        if (result === "leaderless") running ??= url;
        if (typeof result !== "object") return;
        finished.abort();
        resolve(result);
      };
      const startAll = async (): Promise<void> => {
        for (const url of urls) {
          if (signal.aborted) return;
          const probed = start(url);
          probes.push(probed);
          await Promise.race([probed, sleep(staggerMs, undefined, { ref: false })]);
        }
        if (signal.aborted) return;
        reprobe = setInterval(() => urls.forEach((url) => void start(url)), reprobeIntervalMs);
        await Promise.all(probes);
        resolve({ running });
      };
      void startAll();
    });
  } finally {
    clearInterval(reprobe);
    finished.abort();
  }
}

async function probe(kind: ServerKind, url: string, signal: AbortSignal): Promise<Probe> {
  const response = await head(url + probePaths[kind], signal);
  // A standby Marathon that waits for a dead leader accepts connections, unlike a machine that drops packets.
  if (response === "timeout") return kind === "marathon" && (await isListening(url, signal)) ? "leaderless" : "down";
  if (response === "failed") return "down";
  const { status, location } = response;
  if (status >= 500) return "leaderless";
  if (kind !== "master" || location === undefined) return { url };
  const { address, login } = splitLogin(url);
  if (!URL.canParse(location, address)) return "down";
  const leader = new URL(location, address);
  // Credentials for an HTTPS server are never sent to a plain one.
  if (leader.origin === new URL(address).origin || leader.protocol !== new URL(address).protocol) return { url };
  const health = await head(`${leader.origin}/health`, signal);
  return typeof health === "object" && health.status < 500 ? { url: withLogin(leader.origin, login) } : "leaderless";
}

type Head = { readonly status: number; readonly location: string | undefined } | "timeout" | "failed";

async function head(url: string, finished: AbortSignal): Promise<Head> {
  const request = new AbortController();
  const abort = (): void => request.abort();
  const timer = setTimeout(abort, probeTimeoutMs);
  finished.addEventListener("abort", abort);
  try {
    const response = await openUrl(url, { signal: request.signal, maxRedirects: 0 });
    await discardBody(response);
    return { status: response.statusCode ?? 0, location: response.headers.location };
  } catch (error) {
    return request.signal.aborted && !finished.aborted && !isTlsProblem(error) ? "timeout" : "failed";
  } finally {
    clearTimeout(timer);
    finished.removeEventListener("abort", abort);
  }
}

/** Whether the server accepts a TCP connection. */
export async function isListening(url: string, signal: AbortSignal, timeoutMs = 2 * staggerMs, tls?: Tls): Promise<boolean> {
  return (await routedSocket(url, timeoutMs, signal, tls))?.destroy() !== undefined;
}

const groups = new Map<string, ServerGroup>();

/**
 * Makes the clients for the first URL fail over to the other ones. Commands can therefore pass one URL around.
 * @returns that URL
 */
export function useServerGroup(options: ServerGroupOptions): string {
  const [url = ""] = options.urls;
  groups.set(`${options.kind} ${url}`, new ServerGroup(options));
  return url;
}

/** @param url a result of `useServerGroup`, or the URL of a single server */
export function serverGroupOf(kind: ServerKind, url: string): ServerGroup | undefined {
  return groups.get(`${kind} ${url}`);
}

/** Returns the name of the context that `url` is from. */
export function contextOfUrl(url: string): string | undefined {
  return [...groups.values()].map((group) => group.contextOf(url)).find((name) => name !== undefined);
}
