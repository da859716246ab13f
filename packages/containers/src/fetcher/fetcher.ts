/**
 * Fetches a task's URIs into its sandbox. A separate process does this for each task, as the task's user (fetch-program.ts). A
 * malicious server or archive therefore cannot crash the agent, and the user's file permissions alone decide what can be read or
 * overwritten. A download into the cache runs in another process, shared by all tasks that wait for it.
 */
import { randomUUID } from "node:crypto";
import { chmodSync, mkdirSync, rmSync } from "node:fs";
import { chown, open, rm } from "node:fs/promises";
import {
  err,
  isOutOfSpace,
  ok,
  redactUrlIn,
  type FetchOwner,
  type FetchUri,
  type Result,
  type UploadSource,
} from "@mesolite/base";
import { fetchProxies } from "@mesolite/net/proxies";
import { DownloadProgress, type OnBytes } from "../download-progress.ts";
import { ownerTag, type ScriptRunner } from "../process/script-runner.ts";
import type { SystemUser } from "../sandbox/system-user.ts";
import type { Sandbox } from "../sandbox/create-sandbox.ts";
import type { ArtifactContent, ArtifactSource } from "./artifact-source.ts";
import { type CachedFile, type CacheOutcome, FetchCache, type CacheFill } from "./fetch-cache.ts";
import { planFetch } from "../download/fetch-plan.ts";
import { type FetchOutcome, FetchProcesses } from "./fetch-processes.ts";
import type { FetchItem, FetchWork } from "../download/fetch-protocol.ts";
import { guardDisk } from "../download/guard-disk.ts";
import { describeFetchError } from "../download/fetch-error.ts";

export interface FetcherOptions {
  /** Holds the socket that fetcher processes connect to. */
  readonly runtimeDir: string;
  /** `--fetcher_cache_dir`. Cached files are stored below it. */
  readonly cacheDir: string;
  /** `--fetcher_cache_size` in bytes. */
  readonly cacheBytes: number;
  readonly stallTimeoutMs: number;
  /** `--hadoop_home`. If it is not set, `hadoop` is looked up in PATH. */
  readonly hadoopHome?: string;
  /** Undefined without `--marathon`. */
  readonly artifacts?: ArtifactSource | undefined;
  readonly owner: string;
  readonly log: (message: string) => void;
}

export interface FetchRequest {
  readonly containerId: string;
  readonly uris: readonly FetchUri[];
  readonly sandbox: Sandbox;
  readonly user: SystemUser | undefined;
  readonly signal: AbortSignal;
  /** Receives each URI, without its credentials, when its fetch starts. */
  readonly onUri?: (uri: string) => void;
  readonly onBytes?: OnBytes | undefined;
}

type CacheRequest = Pick<FetchRequest, "user" | "signal" | "onUri" | "onBytes">;

export interface FetchStatistics {
  /** The number of successful fetches. All URIs of a task count as one fetch. Tasks without URIs are not counted. */
  readonly succeeded: number;
  readonly failed: number;
  /** `cacheBytes` is the capacity of the cache, and `cachedBytes` is its current usage. */
  readonly cacheBytes: number;
  readonly cachedBytes: number;
}

/** `uri` is set if the failure concerns a specific URI. */
interface Failure {
  readonly uri: string | undefined;
  readonly error: string;
}

export class Fetcher {
  readonly #options: FetcherOptions;
  readonly #directory: string;
  readonly #cache: FetchCache;
  readonly #processes: FetchProcesses;
  /** Settings shared by all fetcher processes. */
  readonly #settings: Pick<FetchWork, "stallTimeoutMs" | "hadoop" | "proxies">;
  readonly #progress = new DownloadProgress();
  readonly #counts = { succeeded: 0, failed: 0 };

  constructor(options: FetcherOptions, runner: ScriptRunner) {
    const { stallTimeoutMs, hadoopHome, log } = options;
    this.#options = options;
    this.#cache = new FetchCache(options.cacheBytes);
    const hadoop = hadoopHome === undefined ? "hadoop" : `${hadoopHome}/bin/hadoop`;
    this.#settings = { stallTimeoutMs, hadoop, proxies: fetchProxies(process.env, log) };
    this.#directory = `${options.cacheDir}/${ownerTag(options.owner)}`;
    rmSync(this.#directory, { recursive: true, force: true });
    try {
      this.#makeDirectory();
    } catch (error) {
      if (!isOutOfSpace(error)) throw error; // Ignore a full disk, so that the agent can still start. Every download into the cache tries again to create the directory.
    }
    this.#processes = new FetchProcesses(runner, `${options.runtimeDir}/fetch-${ownerTag(options.owner)}`, log);
  }

  /** Statistics since the agent started. */
  get statistics(): FetchStatistics {
    return { ...this.#counts, cacheBytes: this.#options.cacheBytes, cachedBytes: this.#cache.bytes };
  }

  /** @returns on failure, an error message that names the URI without its credentials */
  async fetch(request: FetchRequest): Promise<Result<void>> {
    if (request.uris.length === 0) return ok(undefined);
    const failure = await this.#fetchAll({ ...request, onUri: (uri) => request.onUri?.(redactUrlIn(uri, uri)) });
    if (failure === undefined) {
      this.#counts.succeeded++;
      return ok(undefined);
    }
    this.#counts.failed++;
    const { uri = "the URIs", error } = failure;
    return err(redactUrlIn(`could not fetch ${uri} for container ${request.containerId}: ${error}`, uri));
  }

  /** Calls `use` with a file that has the content of a blob. @throws an error with a user-facing message */
  async withBlob<T>({ uri, owner }: UploadSource, signal: AbortSignal, use: (file: string) => Promise<T>): Promise<T> {
    const value = this.#options.artifacts?.normalize(uri) ?? uri;
    const wanted = { value, cache: true, extract: false, executable: false };
    const plan = planFetch(wanted);
    if (!plan.ok) throw new Error(plan.error);
    const { artifacts } = this.#options;
    const outcome =
      plan.value.source.kind === "artifact"
        ? artifacts && (await this.#artifact(artifacts, value, owner, { signal }))
        : await this.#intoCache({ ...plan.value, uri: value }, wanted, { user: undefined, signal });
    if (!outcome) throw new Error("the agent needs --marathon to read the artifact store");
    if (outcome.kind !== "cached") throw new Error(failureOf(outcome, value).error);
    return use(outcome.value.file).finally(() => outcome.value.release());
  }

  async close(): Promise<void> {
    await this.#processes.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #makeDirectory(): void {
    mkdirSync(this.#directory, { recursive: true });
    chmodSync(this.#directory, 0o711); // Task users can open their own files by name, but cannot list the directory.
  }

  /** As in Mesos, fills the cache first and then fetches the URIs into the sandbox one at a time. */
  async #fetchAll(request: FetchRequest): Promise<Failure | undefined> {
    const items: FetchItem[] = [];
    const held: CachedFile[] = [];
    try {
      for (const uri of request.uris) {
        const value = this.#options.artifacts?.normalize(uri.value) ?? uri.value;
        const plan = planFetch({ ...uri, value });
        if (!plan.ok) return { uri: value, error: plan.error };
        items.push({ ...plan.value, uri: value });
      }
      for (const [index, item] of items.entries()) {
        const cached = await this.#intoCache(item, request.uris[index], request);
        if (!cached) continue;
        if (cached.kind === "cached") {
          held.push(cached.value);
          items[index] = { ...item, source: { kind: "cached", path: cached.value.file } };
        } else if (cached.kind === "failed") {
          return await this.#intoSandbox([{ ...item, source: { kind: "notCached", error: cached.error } }], request);
        } else if (cached.kind !== "noRoom") return failureOf(cached, item.uri); // A file that does not fit in the cache is fetched directly.
      }
      return await this.#intoSandbox(items, request);
    } finally {
      for (const file of held) file.release();
    }
  }

  async #intoSandbox(
    items: readonly FetchItem[],
    { sandbox, user, signal, onUri, onBytes }: FetchRequest,
  ): Promise<Failure | undefined> {
    let current: string | undefined;
    const onItem = (index: number): void => {
      current = items[index]?.uri;
      if (current !== undefined) onUri?.(current);
    };
    const work = { ...this.#settings, directory: sandbox.directory, ...(user && { user }), items, into: "sandbox" as const };
    const outcome = await this.#processes.run(work, signal, { onItem, onBytes });
    return outcome.kind === "done" ? undefined : failureOf(outcome, current ?? items[0]?.uri);
  }

  /** Returns undefined for an item that does not use the cache. */
  #intoCache(item: FetchItem, uri: FetchUri | undefined, request: CacheRequest): Promise<CacheOutcome> | undefined {
    const { artifacts } = this.#options;
    if (item.source.kind === "artifact" && artifacts && uri?.owner) {
      request.onUri?.(item.uri);
      return this.#artifact(artifacts, item.uri, uri.owner, request);
    }
    if (item.source.kind !== "http" || !uri?.cache) return undefined;
    request.onUri?.(item.uri);
    return this.#cached(item, item.source.url, request);
  }

  /** The store resolves the name for every task, so the cache can serve neither a replaced file nor another team's. */
  async #artifact(
    store: ArtifactSource,
    uri: string,
    owner: FetchOwner | undefined,
    { signal, onBytes }: Omit<CacheRequest, "user">,
  ): Promise<CacheOutcome> {
    const read = (content: ArtifactContent): Promise<CacheOutcome> =>
      this.#progress.during(content.sha256, onBytes, (report) => this.#content(store, content, signal, report));
    try {
      const content = await store.resolve(uri, owner, signal);
      const outcome = await read(content);
      if (outcome.kind !== "failed") return outcome;
      const latest = await store.resolve(uri, owner, signal); // The file may have been replaced in the meantime.
      return latest.sha256 === content.sha256 ? outcome : await read(latest);
    } catch (error) {
      return signal.aborted ? { kind: "cancelled" } : { kind: "failed", error: describeFetchError(error) };
    }
  }

  /** Content that does not fit in the cache is deleted as soon as the task has its copy. */
  async #content(store: ArtifactSource, content: ArtifactContent, signal: AbortSignal, onBytes: OnBytes): Promise<CacheOutcome> {
    const { sha256, sizeBytes: bytes } = content;
    const file = `${this.#directory}/${randomUUID()}`;
    const download = async (cancel: AbortSignal): Promise<FetchOutcome> => {
      try {
        this.#makeDirectory();
        await guardDisk((stop) => store.download(content, file, stop, onBytes), this.#directory, cancel);
        return { kind: "done", bytes };
      } catch (error) {
        return cancel.aborted ? { kind: "cancelled" } : { kind: "failed", error: describeFetchError(error) };
      }
    };
    const cached = await this.#cache.read(sha256, file, signal, async (fill) =>
      (await fill.onRoom(bytes, bytes)) < bytes ? { kind: "noRoom" } : download(fill.signal),
    );
    if (cached.kind !== "noRoom") return cached;
    const release = (): void => void rm(file, { force: true }).catch(() => undefined);
    const outcome = await download(signal);
    if (outcome.kind === "done") return { kind: "cached", value: { file, release } };
    release();
    return outcome;
  }

  #cached(item: FetchItem, url: string, { user, signal, onBytes }: CacheRequest): Promise<CacheOutcome> {
    const name = randomUUID();
    const downloadOnly: FetchItem = { uri: item.uri, source: { kind: "http", url }, destination: name, next: { kind: "keep" } };
    const key = `${user?.uid ?? ""} ${url}`;
    return this.#progress.during(key, onBytes, (report) =>
      this.#cache.read(key, `${this.#directory}/${name}`, signal, (filling) => this.#fill(downloadOnly, filling, user, report)),
    );
  }

  async #fill(
    item: FetchItem,
    { file, signal, onRoom }: CacheFill,
    user: SystemUser | undefined,
    onBytes: OnBytes,
  ): Promise<FetchOutcome> {
    try {
      this.#makeDirectory();
      await createFor(user, file); // The agent creates the file, because the task's user cannot create files in this directory.
    } catch (error) {
      return { kind: "failed", error: `cannot write to the fetcher cache: ${describeFetchError(error)}` };
    }
    const work = { ...this.#settings, directory: this.#directory, ...(user && { user }), items: [item], into: "cache" as const };
    const outcome = await this.#processes.run(work, signal, { onRoom, onBytes });
    // Teams may share a user, so that user must not be able to change the finished file.
    if (outcome.kind !== "done" || !user) return outcome;
    return chown(file, process.getuid?.() ?? 0, process.getgid?.() ?? 0).then(
      () => outcome,
      (error: unknown): FetchOutcome => ({ kind: "failed", error: describeFetchError(error) }),
    );
  }
}

async function createFor(user: SystemUser | undefined, path: string): Promise<void> {
  const file = await open(path, "wx", 0o600);
  try {
    if (user) await file.chown(user.uid, user.gid);
  } finally {
    await file.close();
  }
}

function failureOf(outcome: Exclude<FetchOutcome, { kind: "done" }>, uri: string | undefined): Failure {
  switch (outcome.kind) {
    case "cancelled":
      return { uri, error: "the fetch was cancelled" };
    case "noRoom":
      return { uri, error: "there is not enough space for the file" };
    case "failed":
      return { uri, error: outcome.error };
  }
}
