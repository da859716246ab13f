import { randomUUID } from "node:crypto";
import type { ServerResponse } from "node:http";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { type ServiceWatchEvent, watchProtocol, type WatchReport } from "@mesolite/api";
import { type IdentifiedWatcher, type MarathonEvent, ServiceTable, type ServiceUpdate, watcherName } from "@mesolite/marathon";
import { type EventStream, openEventStream } from "@mesolite/net";
import { MergedUpdate } from "./merged-update.ts";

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
  /** The maximum backlog of a stream, in addition to the size of its snapshot. Default 128 MiB. */
  readonly maxBacklogBytes?: number;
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
  /** The bytes of the snapshot that have been queued so far. */
  snapshotBytes: number;
}

/** The updates since the start of a snapshot. */
interface HeldUpdates {
  readonly frames: Buffer[];
  bytes: number;
}

const sliceMs = 5;
/** A stream that has this backlog and has stalled is closed. */
const slowAboveBytes = 2 ** 20;
/** A snapshot pauses while all its streams have this backlog. */
const snapshotWindowBytes = 4 * 2 ** 20;
const snapshotPollIntervalMs = 5;
/** A snapshot no longer pauses when the updates that must follow it have this size. */
const maxHeldBytes = 32 * 2 ** 20;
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
  /** Present while a snapshot is being sent. */
  #held: HeldUpdates | undefined;
  /** The updates of the current event loop iteration. The core emits one for each status update. */
  #unsent: MergedUpdate | undefined;
  #hasAllServices = false;
  #isClosed = false;

  constructor(options: ServiceFeedOptions) {
    this.#options = options;
  }

  get watcherCount(): number {
    return this.#byWatcherId.size;
  }

  /** Starts a stream. It replaces any stream of the same watcher, whose connection is probably broken. */
  open(response: ServerResponse, client: WatchClient): void {
    if (this.#isClosed) return void response.destroy();
    const {
      feed,
      warn,
      stalledAfterMs,
      maxBacklogBytes = 128 * 2 ** 20,
      reportTimeoutMs = watchProtocol.reportTimeoutMs,
    } = this.#options;
    const { watcher, remoteAddress } = client;
    const watchId = randomUUID();
    const name = watcher ? `the ${watcherName(watcher)}` : remoteAddress;
    if (watcher) this.#byWatcherId.get(watcher.id)?.stream.close();
    const stream = openEventStream(response, {
      contentType: "application/x-ndjson",
      headers: { "Cache-Control": "no-cache" },
      slowAboveBytes,
      stalledAfterMs,
      // A snapshot can exceed any fixed limit. The streams that receive it together share its memory.
      maxWaitingBytes: (): number => maxBacklogBytes + watch.snapshotBytes,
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
    const watch: Watch = { ...client, stream, frameworkId, reportTimer, lastReport: undefined, snapshotBytes: 0 };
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
    const isRepeated =
      lastReport?.revision === report.revision &&
      report.busyEndpoints.length === 0 &&
      !report.requestRates &&
      !report.ports &&
      !report.failedRequests;
    if (!isRepeated && !this.#options.dispatch({ kind: "watchReported", watcherId: watch.watcher.id, report }))
      return "overloaded";
    // Only an idle report is kept. The others can be large.
    watch.lastReport = report.busyEndpoints.length === 0 ? { revision: report.revision, busyEndpoints: [] } : undefined;
    return "accepted";
  }

  /** Performs the effect `updateServices`. */
  update(update: ServiceUpdate): void {
    this.#table.apply(update);
    if (this.#watches.size === 0) return;
    if (!this.#unsent) setImmediate(() => this.#sendUpdates());
    this.#unsent ??= new MergedUpdate();
    this.#unsent.add(update);
    if (this.#unsent.isFull) this.#sendUpdates();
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
    this.#sendUpdates();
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

  #sendUpdates(): void {
    if (!this.#unsent) return;
    const frame = frameOf(this.#unsent.toUpdate());
    this.#unsent = undefined;
    if (this.#held) {
      this.#held.frames.push(frame);
      this.#held.bytes += frame.length;
    }
    for (const { stream } of this.#synced) stream.send(frame);
  }

  /**
   * Sends a snapshot to all waiting streams. The table changes between the slices, so the updates of that period follow the
   * snapshot. Some of them repeat what the snapshot contains, which is harmless.
   */
  async #sendSnapshots(): Promise<void> {
    while (this.#hasAllServices && !this.#held && this.#awaitingSnapshot.size > 0) {
      this.#sendUpdates();
      let watches = [...this.#awaitingSnapshot];
      this.#awaitingSnapshot.clear();
      const held: HeldUpdates = (this.#held = { frames: [], bytes: 0 });
      let sliceEndMs = performance.now() + sliceMs;
      for (const part of this.#table.snapshot()) {
        const frame = frameOf(part);
        for (const watch of watches) watch.snapshotBytes += frame.length;
        watches = watches.filter(({ stream }) => stream.send(frame));
        if (watches.length === 0) break;
        if (performance.now() < sliceEndMs) continue;
        await nextTurn();
        while (this.#shouldPause(watches, held)) await sleep(snapshotPollIntervalMs);
        sliceEndMs = performance.now() + sliceMs;
      }
      this.#sendUpdates();
      for (const frame of [...joined(held.frames), frameOf({ type: "synced" })])
        for (const { stream } of watches) stream.send(frame);
      for (const watch of watches) if (watch.stream.isOpen) this.#synced.add(watch);
      this.#held = undefined;
    }
  }

  /** A snapshot is serialized at the pace of its fastest client, which saves memory. A slow client must not delay any other. */
  #shouldPause(watches: readonly Watch[], held: HeldUpdates): boolean {
    const open = watches.filter(({ stream }) => stream.isOpen);
    const isBehind = open.length > 0 && open.every(({ stream }) => stream.waitingBytes > snapshotWindowBytes);
    return isBehind && this.#awaitingSnapshot.size === 0 && held.bytes < maxHeldBytes;
  }
}

/** Joins frames into pieces that are small enough to show the progress of a slow client. */
function* joined(frames: readonly Buffer[]): Generator<Buffer> {
  for (let start = 0, end = 0; start < frames.length; start = end) {
    for (let bytes = 0; end < frames.length && bytes < slowAboveBytes / 4; end++) bytes += frames[end]?.length ?? 0;
    yield Buffer.concat(frames.slice(start, end));
  }
}
