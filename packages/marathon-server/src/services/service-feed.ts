import { randomUUID } from "node:crypto";
import type { ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type ServiceWatchEvent, watchProtocol, type WatchReport } from "@mesolite/api";
import { type IdentifiedWatcher, type MarathonEvent, ServiceTable, type ServiceUpdate, watcherName } from "@mesolite/marathon";
import { type EventStream, openEventStream } from "@mesolite/net";

export interface ServiceFeedOptions {
  /** Passes an event to the core. */
  readonly feed: (event: MarathonEvent) => void;
  /** Like `feed`, but returns false if the core is overloaded. */
  readonly dispatch: (event: MarathonEvent) => boolean;
  readonly frameworkId: () => string | undefined;
  /** Logs a problem that a client can cause repeatedly. */
  readonly warn: (client: string, message: string) => void;
  readonly reportTimeoutMs?: number;
  /** How long a stream with a backlog may read nothing. Default 10 s. */
  readonly stalledAfterMs?: number;
}

export interface WatchClient {
  /** Absent if the client only observes. */
  readonly watcher: IdentifiedWatcher | undefined;
  readonly principal: string | undefined;
  readonly remoteAddress: string;
}

export type ReportOutcome = "accepted" | "unknownStream" | "futureRevision" | "overloaded";

interface Watch extends WatchClient {
  readonly stream: EventStream;
  readonly frameworkId: string | undefined;
  /** Closes the stream of a watcher that has stopped reporting. */
  readonly reportTimer: NodeJS.Timeout | undefined;
  lastReport: WatchReport | undefined;
}

const sliceMs = 5;
/** A stream that has this backlog and has stalled is closed. */
const slowAboveBytes = 2 ** 20;
const heartbeat = { frame: frameOf({ type: "heartbeat" }), everyMs: watchProtocol.heartbeatIntervalMs };

function frameOf(event: ServiceWatchEvent): Buffer {
  return Buffer.from(`${JSON.stringify(event)}\n`);
}

/**
 * The service watch streams of one term. Each update is serialized once for all streams. So is each snapshot for all streams that
 * are waiting for one, because all watchers connect together after a failover.
 */
export class ServiceFeed {
  readonly #options: ServiceFeedOptions;
  readonly #table = new ServiceTable();
  /** By watch ID. */
  readonly #watches = new Map<string, Watch>();
  readonly #byWatcherId = new Map<string, Watch>();
  readonly #awaitingSnapshot = new Set<Watch>();
  readonly #synced = new Set<Watch>();
  /** The updates since the start of the snapshot that is being sent, if there is one. */
  #updatesDuringSnapshot: Buffer[] | undefined;
  #hasAllServices = false;
  #isClosed = false;

  constructor(options: ServiceFeedOptions) {
    this.#options = options;
  }

  get observerCount(): number {
    return this.#watches.size - this.#byWatcherId.size;
  }

  get watcherCount(): number {
    return this.#byWatcherId.size;
  }

  /** Starts a stream. It replaces any stream of the same watcher, whose connection is probably broken. */
  open(response: ServerResponse, client: WatchClient): void {
    if (this.#isClosed) return void response.destroy();
    const { feed, warn, stalledAfterMs, reportTimeoutMs = watchProtocol.reportTimeoutMs } = this.#options;
    const { watcher, remoteAddress } = client;
    const watchId = randomUUID();
    const name = watcher ? `the ${watcherName(watcher)}` : remoteAddress;
    if (watcher) this.#byWatcherId.get(watcher.id)?.stream.close();
    const stream = openEventStream(response, {
      contentType: "application/x-ndjson",
      headers: { "Cache-Control": "no-cache" },
      slowAboveBytes,
      stalledAfterMs,
      heartbeat,
      onClose: (reason) => {
        if (reason === "slow") warn(remoteAddress, `Closed the service stream of ${name}: the client reads too slowly`);
        // An orderly end would wait for a hanging client to read the backlog.
        response.destroy();
        this.#forget(watchId, watch);
      },
    });
    const onSilence = (): void => {
      warn(remoteAddress, `Closed the service stream of ${name}: it has sent no report for ${reportTimeoutMs / 1000} s`);
      stream.close();
    };
    const frameworkId = this.#options.frameworkId();
    const reportTimer = watcher && setTimeout(onSilence, reportTimeoutMs);
    const watch: Watch = { ...client, stream, frameworkId, reportTimer, lastReport: undefined };
    this.#watches.set(watchId, watch);
    if (watcher) this.#byWatcherId.set(watcher.id, watch);
    feed({ kind: "watchOpened", watcher });
    stream.send(frameOf({ type: "subscribed", watchId, frameworkId }));
    this.#awaitingSnapshot.add(watch);
    void this.#sendSnapshots();
  }

  report(watchId: string, principal: string | undefined, report: WatchReport): ReportOutcome {
    const watch = this.#watches.get(watchId);
    if (!watch?.watcher || watch.principal !== principal) return "unknownStream";
    if (report.revision > this.#table.revision) return "futureRevision";
    watch.reportTimer?.refresh();
    const { lastReport } = watch;
    const isRepeated = lastReport?.revision === report.revision && report.busyEndpoints.length === 0 && !report.requestRates;
    if (!isRepeated && !this.#options.dispatch({ kind: "watchReported", watcherId: watch.watcher.id, report }))
      return "overloaded";
    // Only an idle report is kept. The others can be large.
    watch.lastReport = report.busyEndpoints.length === 0 ? { ...report, requestRates: undefined } : undefined;
    return "accepted";
  }

  /** Performs the effect `updateServices`. */
  update(update: ServiceUpdate): void {
    this.#table.apply(update);
    if (this.#watches.size === 0) return;
    const frame = frameOf(update);
    this.#updatesDuringSnapshot?.push(frame);
    for (const { stream } of this.#synced) stream.send(frame);
  }

  /** Performs the effect `servicesSynced`. No stream is synced before it, so a new leader never shows a partial state. */
  markSynced(): void {
    this.#hasAllServices = true;
    void this.#sendSnapshots();
  }

  /** Makes the clients reconnect that subscribed before Marathon had its current framework ID. */
  checkFrameworkId(): void {
    const current = this.#options.frameworkId();
    for (const { stream, frameworkId } of this.#watches.values()) if (frameworkId !== current) stream.close();
  }

  /** Closes all streams at the end of the term. The watchers stay in the store, so that the next leader waits for them. */
  close(): void {
    this.#isClosed = true;
    for (const { stream } of this.#watches.values()) stream.close();
  }

  #forget(watchId: string, watch: Watch): void {
    clearTimeout(watch.reportTimer);
    this.#watches.delete(watchId);
    this.#awaitingSnapshot.delete(watch);
    this.#synced.delete(watch);
    const watcherId = watch.watcher?.id;
    if (watcherId === undefined || this.#byWatcherId.get(watcherId) !== watch) return;
    this.#byWatcherId.delete(watcherId);
    if (!this.#isClosed) this.#options.feed({ kind: "watchClosed", watcherId });
  }

  /**
   * Sends a snapshot to all waiting streams. The table changes between the slices, so the updates of that period follow the
   * snapshot. Some of them repeat what the snapshot contains, which is harmless.
   */
  async #sendSnapshots(): Promise<void> {
    while (this.#hasAllServices && !this.#updatesDuringSnapshot && this.#awaitingSnapshot.size > 0) {
      const watches = [...this.#awaitingSnapshot];
      const sendToAll = (frame: Buffer): boolean => watches.filter(({ stream }) => stream.send(frame)).length > 0;
      this.#awaitingSnapshot.clear();
      const updates: Buffer[] = [];
      this.#updatesDuringSnapshot = updates;
      let sliceEndMs = performance.now() + sliceMs;
      for (const part of this.#table.snapshot()) {
        if (!sendToAll(frameOf(part))) break;
        if (performance.now() < sliceEndMs) continue;
        await nextTurn();
        sliceEndMs = performance.now() + sliceMs;
      }
      sendToAll(Buffer.concat([...updates, frameOf({ type: "synced" })]));
      for (const watch of watches) if (watch.stream.isOpen) this.#synced.add(watch);
      this.#updatesDuringSnapshot = undefined;
    }
  }
}
