import { type HostPathQuery, oneLine, type UploadStatus } from "@mesolite/base";
import type { MarathonEvent, unmarkedOldCopies, VolumesMeasuredEvent } from "@mesolite/marathon";
import { agentAuthorization, clusterUrl, fetchText } from "@mesolite/net";

type Volumes = VolumesMeasuredEvent["volumes"];

const pollIntervalMs = 10_000;
const timeoutMs = 5_000;
/** An agent responds within a second, even if it is still measuring. */
const maxWaitMs = 1_500;
/** Also the number of agents that one API request may refresh. A wider request gets the results of the last poll. */
const maxConcurrentRequests = 32;
/** Enough for 5,000 volumes. */
const maxResponseBytes = 2 ** 20;

export interface VolumeWatchParts {
  /** Returns the agents that have volumes of an app or a group. */
  readonly agentIds: (scope: string) => ReadonlySet<string>;
  /** Returns the report that the core has. */
  readonly known: (agentId: string) => Volumes;
  /** Returns the old copies that the agent has not marked yet. */
  readonly unmarked: (agentId: string) => ReturnType<typeof unmarkedOldCopies>;
  readonly hostPathQueries: () => ReadonlyMap<string, readonly HostPathQuery[]>;
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  readonly masterUrl: () => string | undefined;
  readonly authorization: (() => string) | undefined;
  readonly feed: (event: MarathonEvent) => void;
  /** Resolves when the core has processed its events. */
  readonly idle: () => Promise<void>;
}

/** Asks the agents how full their volumes are and whether they still exist, and reports the changes to the core. */
export class VolumeWatch {
  readonly #parts: VolumeWatchParts;
  /** The address is undefined if the last request failed. */
  readonly #addresses = new Map<string, string | undefined>();
  readonly #inFlight = new Map<string, Promise<boolean>>();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(parts: VolumeWatchParts) {
    this.#parts = parts;
  }

  start(delayMs = 1_000): void {
    if (!this.#isStopped)
      this.#timer = setTimeout(() => void this.#poll().then(() => this.start(pollIntervalMs)), delayMs).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** Measures again before an API request that shows the used space or may change a size. Never rejects. */
  async refreshFor(method: string, path: string, query: URLSearchParams, body: Uint8Array): Promise<void> {
    const scope = scopeOf(method, path, query, body);
    const ids = scope === undefined ? [] : [...this.#parts.agentIds(`/${scope.split("/").filter(Boolean).join("/")}`)];
    if (ids.length === 0 || ids.length > maxConcurrentRequests) return;
    const late = new Set(ids);
    const updates = ids.flatMap((id) => {
      const hasFailed = this.#addresses.has(id) && this.#addresses.get(id) === undefined;
      const update = this.#update(id, true).finally(() => late.delete(id));
      return hasFailed ? [] : update.then((hasChanged) => (hasChanged ? this.#parts.idle() : undefined));
    });
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([Promise.all(updates), new Promise((resolve) => (timer = setTimeout(resolve, maxWaitMs)))]);
    clearTimeout(timer);
    if ([...late].filter((id) => this.#report(id, unconfirmed(this.#parts.known(id)))).length > 0) await this.#parts.idle();
  }

  async #poll(): Promise<void> {
    const ids = this.#parts.agentIds("/");
    for (const id of this.#addresses.keys()) if (!ids.has(id) && this.#addresses.delete(id)) this.#report(id, []);
    const remaining = ids.values();
    const queries = this.#parts.hostPathQueries().entries();
    const work = async (): Promise<void> => {
      for (const [id, some] of queries) await this.#checkHostPaths(id, some).catch(() => {}); // The next poll tries again.
      for (const id of remaining) if (!this.#isStopped) await this.#update(id, false);
    };
    await Promise.all(Array.from({ length: maxConcurrentRequests }, work));
  }

  /** @returns whether the report has changed */
  #update(agentId: string, isFresh: boolean): Promise<boolean> {
    const key = `${agentId} ${isFresh}`;
    const update =
      this.#inFlight.get(key) ??
      this.#fetch(agentId, isFresh)
        .catch(() => void this.#addresses.set(agentId, undefined))
        .then((volumes) => this.#report(agentId, volumes ?? unconfirmed(this.#parts.known(agentId))))
        .finally(() => this.#inFlight.delete(key));
    this.#inFlight.set(key, update);
    return update;
  }

  #report(agentId: string, volumes: Volumes): boolean {
    if (this.#isStopped || JSON.stringify(volumes) === JSON.stringify(this.#parts.known(agentId))) return false;
    this.#parts.feed({ kind: "volumesMeasured", agentId, volumes });
    return true;
  }

  async #fetch(agentId: string, isFresh: boolean): Promise<Volumes | undefined> {
    const { agentAddress, authorization, known } = this.#parts;
    const address = (known(agentId) === "gone" ? undefined : this.#addresses.get(agentId)) ?? (await agentAddress(agentId));
    if (address === undefined) {
      this.#addresses.set(agentId, undefined);
      return (await this.#isGone(agentId)) ? "gone" : undefined;
    }
    // The master has the agent, even if Marathon cannot reach it.
    if (known(agentId) === "gone") this.#report(agentId, []);
    const url = `${clusterUrl(address)}/monitor/volumes?fresh=${isFresh}`;
    const options = {
      deadlineMs: timeoutMs,
      maxBytes: maxResponseBytes,
      authorization: agentAuthorization(authorization?.(), url),
    };
    const { status, text } = await fetchText(url, options);
    // An agent of Apache Mesos has no such endpoint.
    const body = (status === 404 ? { agentId, volumes: [] } : JSON.parse(text)) as { agentId?: unknown; volumes: Listed[] };
    if (body.agentId !== agentId) throw new Error("another agent has this address now");
    this.#addresses.set(agentId, address);
    void this.#markOutdated(agentId, address).catch(() => {}); // The next poll tries again.
    return body.volumes.flatMap(reportOf);
  }

  async #markOutdated(agentId: string, address: string): Promise<void> {
    const ids = this.#parts.unmarked(agentId);
    if (ids.length > 0) await this.#parts.idle(); // The switch must be stored first.
    for (const { id, ageMs } of this.#isStopped ? [] : ids) {
      const url = `${clusterUrl(address)}/volumes/outdated?${new URLSearchParams({ id, ...(ageMs !== undefined && { ageMs: String(ageMs) }) })}`;
      await fetchText(url, {
        method: "PUT",
        deadlineMs: timeoutMs,
        authorization: agentAuthorization(this.#parts.authorization?.(), url),
      });
    }
  }

  async #checkHostPaths(agentId: string, queries: readonly HostPathQuery[]): Promise<void> {
    const address = await this.#parts.agentAddress(agentId);
    if (address === undefined) return;
    const url = `${clusterUrl(address)}/volumes/host-paths`;
    const authorization = agentAuthorization(this.#parts.authorization?.(), url);
    const { status, text } = await fetchText(url, {
      json: JSON.stringify(queries),
      deadlineMs: timeoutMs,
      maxBytes: maxResponseBytes,
      authorization,
    });
    if (status !== 200 && status !== 404) return;
    // An agent of Apache Mesos cannot tell, so its host name has to suffice.
    const listed = status === 404 ? queries : (JSON.parse(text) as readonly HostPathQuery[]);
    const present = queries.filter((query) => listed.some((one) => one.path === query.path && one.agentId === query.agentId));
    if (!this.#isStopped) this.#parts.feed({ kind: "hostPathsChecked", agentId, present });
  }

  async #isGone(agentId: string): Promise<boolean> {
    const { masterUrl, authorization } = this.#parts;
    const master = masterUrl();
    if (master === undefined) return false;
    const url = `${master}/explain?${new URLSearchParams({ role: "*", agent_id: agentId })}`;
    const code = (await fetchText(url, { deadlineMs: timeoutMs, authorization: authorization?.() })).headers[
      "mesolite-error-code"
    ];
    return code === "agentGone" || code === "agentNotFound";
  }
}

/** Returns the part of a report that stays valid while its agent does not respond. A task may have written to an empty volume since. */
function unconfirmed(volumes: Volumes): Volumes {
  return volumes === "gone"
    ? volumes
    : volumes.map((one) => (one.files?.path === undefined ? { ...one, files: undefined } : one));
}

type Listed = Readonly<Record<string, unknown>>;

/** Skips the volumes of other frameworks. */
function reportOf({
  id,
  sizeMiB,
  freeMiB,
  disk,
  usedMiB,
  isMissing,
  diskProblem,
  content,
  files,
  isDiverged,
}: Listed): Exclude<Volumes, "gone"> {
  if (typeof id !== "string" || !id.includes("#") || !isAmount(sizeMiB) || !isAmount(freeMiB)) return [];
  const optional = {
    disk: typeof disk === "string" ? disk : undefined,
    diskProblem: typeof diskProblem === "string" ? oneLine(diskProblem, 1000) : undefined,
    usedMiB: isAmount(usedMiB) ? usedMiB : undefined,
    content: (["partial", "unused", "mounted", "outdated"] as const).find((known) => known === content),
    isDiverged: typeof isDiverged === "boolean" ? isDiverged : undefined,
    files: uploadStatusOf(Object(files) as Listed),
  };
  return [{ uuid: id.slice(id.lastIndexOf("#") + 1), sizeMiB, freeMiB, ...optional, isMissing: isMissing === true || undefined }];
}

function uploadStatusOf({ state: given, path, isBehind }: Listed): UploadStatus | undefined {
  const state = (["empty", "uploaded", "written"] as const).find((known) => known === given);
  return (
    state && { state, path: typeof path === "string" ? oneLine(path, 200) : undefined, isBehind: isBehind === true || undefined }
  );
}

function isAmount(value: unknown): value is number {
  return typeof value === "number" && value >= 0 && value <= Number.MAX_SAFE_INTEGER;
}

/** Returns the app or group whose volumes matter to a request, or undefined if none do. */
function scopeOf(method: string, path: string, query: URLSearchParams, body: Uint8Array): string | undefined {
  const [, id, action] = /^\/v2\/(?:apps|pods|groups|releases)\/(.+?)(?:(?:\/|::)(explain|rollback))?$/.exec(path) ?? [];
  if (action !== undefined) return id;
  if (method === "GET") return path === "/v2/volumes" ? (query.get("app") ?? "/") : undefined;
  if (path.startsWith("/v2/volume") || path.startsWith("/v2/deployments/")) return "/";
  const text = Buffer.from(body.buffer, body.byteOffset, body.byteLength);
  // A definition that drops its last volume does not mention one.
  const isReviewed = (query.has("enforce") || query.has("dryRun")) && text.includes('"container"');
  return isReviewed || text.includes('"persistent"') || text.includes('"named"') ? (id ?? "/") : undefined;
}
