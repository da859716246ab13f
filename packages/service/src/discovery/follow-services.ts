import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type ServiceEndpoint, type ServiceWatcher, watchProtocol, type WatchReport } from "@mesolite/api";
import { ClientError, type MarathonClient, TimeoutBackoff } from "@mesolite/client";
import { type Log, TimeSlices } from "@mesolite/runtime";
import { OutageLog } from "../logging/outage-log.ts";
import { CacheFile } from "./cache-file.ts";
import {
  applyChange,
  type FollowedService,
  isServiceChange,
  type ServiceUpdate,
  Snapshot,
  type StoredService,
} from "./followed-service.ts";
import { parseServiceLines, serviceLines } from "./service-cache.ts";
import { WatchReporter } from "./watch-reporter.ts";

export interface FollowOptions {
  readonly marathon: MarathonClient;
  readonly log: Log;
  /** If its `reservedPorts` change, the follower registers again. */
  readonly watcher: ServiceWatcher;
  /** The file in which the last services survive a restart of the daemon while Marathon is down. */
  readonly cacheFile?: string | undefined;
  /**
   * Called after a service has changed in `services`, with undefined if it was removed. Further calls do not wait for a returned
   * promise, but the report to Marathon does.
   * @param endpointIds the endpoints that were added, changed or removed, or undefined if anything may have changed
   */
  onChange(id: string, service: FollowedService | undefined, endpointIds?: readonly string[]): void | Promise<void>;
  /** Polled for each draining endpoint until it returns false. The first call follows the completion of `onChange`. */
  isBusy(service: FollowedService, endpoint: ServiceEndpoint): boolean;
  /** Returns the request rates for the next report. Only proxies have them. */
  readonly takeRequestRates?: () => WatchReport["requestRates"];
  /** Returns the state of a proxy's ports. It must include the results of the promises of `onChange`. */
  readonly ports?: () => WatchReport["ports"];
  readonly failedRequests?: () => WatchReport["failedRequests"];
}

export interface ServiceFollower {
  readonly services: ReadonlyMap<string, FollowedService>;
  /** The framework ID of the Marathon that `services` came from. */
  readonly frameworkId: string | undefined;
  /** Whether a stream is open and its snapshot has been applied. */
  readonly isConnected: boolean;
  /** Whether `services` has been filled completely, from Marathon or from the cache file. */
  readonly isLoaded: boolean;
  /** When Marathon last sent an event, in milliseconds since the epoch. */
  readonly lastContactMs: number | undefined;
  /** Writes the cache file for the next process. From then on, only this method writes it. */
  handOverCache(): Promise<void>;
  /** Closes the stream and writes the cache file. */
  stop(): Promise<void>;
}

/** Keeps a copy of Marathon's services, and reports which draining endpoints the daemon still uses. It retries until stopped. */
export function followServices(options: FollowOptions): ServiceFollower {
  return new Follower(options);
}

const reconnectDelayMs = 400;
/** The delay after an error that a quick retry cannot fix, such as a rejected credential. */
const rejectedDelayMs = 2_000;
/** The follower stops reading while this many updates wait for the promises of `onChange`. */
const maxPendingUpdates = 1_000;

interface DrainingEndpoint {
  readonly serviceId: string;
  /** The number of the batch of changes that made the endpoint draining. */
  readonly batch: number;
}

class Follower implements ServiceFollower {
  readonly services = new Map<string, StoredService>();
  frameworkId: string | undefined;
  isConnected = false;
  isLoaded = false;
  lastContactMs: number | undefined;

  readonly #options: FollowOptions;
  readonly #id = randomUUID();
  readonly #stopped = new AbortController();
  readonly #slices = new TimeSlices();
  readonly #backoff = new TimeoutBackoff();
  readonly #outage: OutageLog;
  readonly #cache: CacheFile | undefined;
  readonly #running: Promise<void>;
  /** The draining endpoints that the daemon has not released yet, by ID. */
  readonly #draining = new Map<string, DrainingEndpoint>();
  /**
   * The distinct promises that `onChange` has returned for the current batch, each with its version that never rejects. A batch is
   * one update or one snapshot.
   */
  #promises = new Map<Promise<void>, Promise<void>>();
  #ownsCache = true;
  #batchHasDraining = false;
  #batch = 1;
  #appliedBatch = 0;
  #allApplied: Promise<void> = Promise.resolve();
  #lastRejection: string | undefined;

  constructor(options: FollowOptions) {
    const { log, cacheFile } = options;
    this.#options = options;
    this.#outage = new OutageLog((message) => log.warn(message));
    this.#cache = cacheFile === undefined ? undefined : new CacheFile(cacheFile, "services", log, () => serviceLines(this));
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
    this.#outage.clear();
    if (this.#ownsCache) await this.#cache?.close();
  }

  async handOverCache(): Promise<void> {
    this.#ownsCache = false;
    await this.#cache?.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopped;
    const cached = await this.#cache?.read(parseServiceLines);
    if (cached) {
      this.frameworkId = cached.frameworkId;
      await this.#replaceAll(cached.snapshot);
      this.#endBatch(() => {});
    }
    while (!signal.aborted) {
      const connection = new AbortController();
      const close = (): void => connection.abort();
      signal.addEventListener("abort", close);
      const error = await this.#follow(connection).catch((caught: unknown) => caught);
      signal.removeEventListener("abort", close);
      close();
      this.isConnected = false;
      if (signal.aborted) return;
      const delayMs = this.#backoff.scale(this.#logFailure(error)) * (0.5 + Math.random() / 2);
      await sleep(delayMs, undefined, { signal }).catch(() => {});
    }
  }

  /** Logs why the stream has ended, and returns the delay before the next attempt. */
  #logFailure(error: unknown): number {
    const reason = error instanceof Error ? error.message : "Marathon closed the stream";
    const status = error instanceof ClientError ? error.status : 0;
    const remedy =
      status === 401
        ? ". Set --marathon_credential to a credential that Marathon accepts"
        : status === 403
          ? ". Give the principal in --marathon_credential the watch_services permission in Marathon's ACLs"
          : "";
    const problem = `Cannot follow Marathon's services: ${reason.replace(/\.$/, "")}${remedy}`;
    this.#outage.report(`${problem}. Serving the last ${this.services.size} known services`);
    if (remedy === "")
      return error instanceof ClientError && !error.isTransient && status !== 404 ? rejectedDelayMs : reconnectDelayMs;
    if (problem !== this.#lastRejection) this.#options.log.error(`${problem}; retrying`);
    this.#lastRejection = problem;
    return rejectedDelayMs;
  }

  /** Reads one stream until it ends. */
  async #follow(connection: AbortController): Promise<void> {
    const { marathon, watcher, log } = this.#options;
    const { signal } = connection;
    let reporter: WatchReporter | undefined;
    let frameworkId: string | undefined;
    /** Collects the services until the `synced` event, and is undefined afterwards. */
    let snapshot: Snapshot | undefined = new Snapshot(this.services);
    let isSynced = false;
    let receivedRevision = 0;
    let appliedRevision = 0;

    const request = {
      watcher: { ...watcher, id: this.#id, level: watchProtocol.level },
      idleTimeoutMs: watchProtocol.idleTimeoutMs,
      signal,
    };
    for await (const event of marathon.watchServices({ ...request, backoff: this.#backoff })) {
      this.lastContactMs = Date.now();
      if (watcher.reservedPorts?.join() !== request.watcher.reservedPorts?.join())
        throw new Error("the reserved ports have changed");
      // A later update yields only after its first change has been applied, so that a new instance gets traffic without delay.
      if (snapshot && this.#slices.isOver) await this.#slices.next();
      if (event.type === "subscribed") {
        frameworkId = event.frameworkId;
        const progress = () => ({
          revision: appliedRevision,
          busyEndpoints: this.#busyEndpoints(),
          ports: this.#options.ports?.(),
          failedRequests: this.#options.failedRequests?.(),
        });
        reporter ??= new WatchReporter(marathon, event.watchId, connection, progress, this.#options.takeRequestRates);
        continue;
      }
      if (event.type === "update") {
        if (!event.services.every(isServiceChange)) throw new Error("Marathon sent an invalid update");
        receivedRevision = event.revision;
        if (snapshot) {
          for (const change of event.services) snapshot.add(change);
          for (const id of event.removedServices) snapshot.remove(id);
        } else await this.#apply(event);
      } else if (event.type === "synced") isSynced = true;
      else continue;
      if (!isSynced) continue;

      const isFirstBatch = snapshot !== undefined;
      if (snapshot) {
        this.#outage.clear();
        this.#lastRejection = undefined;
        // An empty Marathon with another framework ID has lost its store or has not been restored yet. The tasks of the previous
        // framework are probably still running.
        if (snapshot.services.size === 0 && this.services.size > 0 && frameworkId !== this.frameworkId) {
          if (event.type === "synced")
            log.warn(
              `Marathon has a new framework ID and no services. Keeping the last ${this.services.size} services until it has one`,
            );
          continue;
        }
        this.frameworkId = frameworkId;
        await this.#replaceAll(snapshot);
        snapshot = undefined;
        this.isConnected = true;
        log.info(`Following ${this.services.size} services of Marathon`);
      }
      const confirmsPorts = this.#options.ports !== undefined && this.#promises.size > 0;
      const [revision, needsReport] = [receivedRevision, isFirstBatch || this.#batchHasDraining || confirmsPorts];
      this.#cache?.markStale();
      this.#endBatch(() => {
        appliedRevision = revision;
        if (needsReport) reporter?.reportNow();
      });
      while (this.#batch - this.#appliedBatch > maxPendingUpdates) await sleep(50, undefined, { signal });
    }
  }

  async #apply({ services, removedServices }: ServiceUpdate): Promise<void> {
    for (const change of services) {
      const service = applyChange(this.services.get(change.id), change);
      const endpointIds = change.definition ? undefined : change.endpoints.map(({ id }) => id).concat(change.removedEndpoints);
      if (service) this.#set(service, change.endpoints, endpointIds);
      if (this.#slices.isOver) await this.#slices.next();
    }
    await this.#remove(removedServices);
  }

  async #replaceAll(snapshot: Snapshot): Promise<void> {
    const { services } = snapshot;
    for (const service of services.values()) {
      if (!snapshot.isUnchanged(service)) this.#set(service, service.endpoints.values());
      if (this.#slices.isOver) await this.#slices.next();
    }
    await this.#remove([...this.services.keys()].filter((id) => !services.has(id)));
    this.isLoaded = true;
  }

  #set(service: StoredService, changed: Iterable<ServiceEndpoint>, endpointIds?: readonly string[]): void {
    const serviceId = service.id;
    for (const { id, state } of changed) {
      if (state !== "draining") continue;
      this.#draining.set(id, { serviceId, batch: this.#batch });
      this.#batchHasDraining = true;
    }
    this.services.set(serviceId, service);
    this.#notify(serviceId, service, endpointIds);
  }

  async #remove(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      if (this.services.delete(id)) this.#notify(id, undefined);
      if (this.#slices.isOver) await this.#slices.next();
    }
  }

  #notify(id: string, service: FollowedService | undefined, endpointIds?: readonly string[]): void {
    const logError = (error: unknown): void =>
      this.#options.log.error(`Cannot apply the change of service ${id}: ${String(error)}`);
    try {
      const promise = this.#options.onChange(id, service, endpointIds);
      if (promise && !this.#promises.has(promise)) this.#promises.set(promise, promise.catch(logError));
    } catch (error) {
      logError(error);
    }
  }

  /** Calls `onApplied` when the daemon has applied this batch and all earlier ones. */
  #endBatch(onApplied: () => void): void {
    const batch = this.#batch++;
    this.#allApplied = Promise.all([this.#allApplied, ...this.#promises.values()]).then(() => {
      this.#appliedBatch = batch;
      onApplied();
    });
    this.#promises = new Map();
    this.#batchHasDraining = false;
  }

  #busyEndpoints(): string[] {
    for (const [id, { serviceId, batch }] of this.#draining) {
      const service = this.services.get(serviceId);
      const endpoint = service?.endpoints.get(id);
      const isDraining = service !== undefined && endpoint?.state === "draining";
      if (!isDraining || (batch <= this.#appliedBatch && !this.#options.isBusy(service, endpoint))) this.#draining.delete(id);
    }
    return [...this.#draining.keys()];
  }
}
