import type { ServerResponse } from "node:http";
import { mediaTypes, type Viewer } from "@mesolite/http-api";
import {
  changeLines,
  clusterLines,
  ClusterWatch,
  type EventFormat,
  eventLine,
  eventRecord,
  linesType,
  lineText,
  type MasterEffect,
  type MasterEvent,
  type MasterState,
  operatorHeartbeatMs,
  type Published,
  visibleEvent,
  subscribedRecord,
} from "@mesolite/master";
import { EventFeed, type FeedReader } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { type StreamLimits, streamLimits } from "./stream-limits.ts";

type ClusterSnapshot = Extract<MasterEffect, { kind: "sendState" }>["cluster"];

/**
 * The time limit for a subscriber to read the initial state, which is about 50 MB for 100,000 tasks. A slower subscriber would
 * never catch up.
 */
const snapshotTimeoutMs = 5 * 60_000;

/** The interval at which the master's state is polled for the web UI. Polling is needed because some changes produce no event. */
const pollIntervalMs = 500;

/**
 * The heartbeat interval for web UI streams. It is shorter than the operator API's interval for two reasons. The web UI detects a
 * dead stream only after two missed heartbeats. Also, proxies have shorter idle timeouts than operator API clients.
 */
const pageHeartbeatMs = 5_000;

export interface OperatorStreamsParts {
  readonly sendToCore: (event: MasterEvent) => void;
  readonly state: () => MasterState;
  readonly nowMs: () => number;
  readonly viewerOf: (principal: string | undefined) => Viewer;
  readonly log: Log;
}

/**
 * A group of subscribers that have the same permissions and therefore receive the same events. Without ACLs, all subscribers form
 * one group. With ACLs, there is one group per principal.
 */
interface Audience {
  readonly viewer: Viewer;
  readonly feeds: Readonly<Record<EventFormat, EventFeed>>;
}

interface Subscriber {
  readonly audience: Audience;
  readonly principal: string | undefined;
  readonly format: EventFormat;
  readonly reader: FeedReader;
}

type Event = Published["event"];

const formats = ["json", "protobuf", "lines"] as const satisfies readonly EventFormat[];
const encoder = new TextEncoder();

/** Caches the encoded frames of an event, so that it is encoded only once for all subscribers that see the same version of it. */
class Frames {
  readonly #cache = new Map<Event, Partial<Record<EventFormat, Uint8Array>>>();

  /** @returns undefined for an event that is not sent to the web UI */
  of(event: Event, format: EventFormat): Uint8Array | undefined {
    const cached = this.#cache.get(event) ?? {};
    this.#cache.set(event, cached);
    return (cached[format] ??= frameOf(event, format));
  }
}

function frameOf(event: Event, format: EventFormat): Uint8Array | undefined {
  if (format !== "lines") return eventRecord(event, format);
  const line = eventLine(event);
  return line === undefined ? undefined : encoder.encode(line);
}

/** The event streams of operator API subscribers. */
export class OperatorStreams {
  readonly #parts: OperatorStreamsParts;
  readonly #audiences = new Map<Viewer, Audience>();
  readonly #subscribers = new Map<string, Subscriber>();
  /** The subscribers that are receiving the initial state, with their timeouts. */
  readonly #sendingSnapshot = new Map<string, NodeJS.Timeout>();
  readonly #waiting = new Set<string>();
  /** Polls the state for the web UI while any web UI stream is open. */
  #watch: { readonly cluster: ClusterWatch; readonly timer: NodeJS.Timeout } | undefined;

  constructor(parts: OperatorStreamsParts) {
    this.#parts = parts;
  }

  open(streamId: string, format: EventFormat, response: ServerResponse, principal: string | undefined): void {
    const audience = this.#audienceOf(this.#parts.viewerOf(principal));
    const reader = audience.feeds[format].open(response, (reason) => {
      if (reason === "slow") this.#parts.log.warn(`Closed event stream ${streamId}: the subscriber reads too slowly`);
      this.#forget(streamId);
      this.#parts.sendToCore({ kind: "operatorStreamClosed", streamId });
    });
    if (format === "lines") this.#watch ??= this.#beginWatch();
    this.#subscribers.set(streamId, { audience, principal, format, reader });
    this.#waiting.add(streamId);
    this.#startNextSnapshot();
  }

  /** Sends the initial state to a subscriber. */
  begin(streamId: string, cluster: ClusterSnapshot): void {
    const subscriber = this.#subscribers.get(streamId);
    if (!subscriber) return;
    const { format, reader } = subscriber;
    const first = format === "lines" ? this.#firstLines(cluster) : subscribedRecord(cluster, format);
    reader.begin(first, () => this.#onSnapshotSent(streamId));
  }

  *#firstLines(cluster: ClusterSnapshot): Generator<string, void, undefined> {
    const state = this.#parts.state();
    if (this.#watch) yield lineText(this.#watch.cluster.unreachable(state));
    yield* clusterLines(cluster, state);
  }

  publish(published: Published): void {
    const frames = new Frames();
    for (const { viewer, feeds } of this.#audiences.values()) {
      const event = visibleEvent(viewer, published);
      if (!event) continue;
      for (const format of formats) {
        const frame = feeds[format].readers > 0 ? frames.of(event, format) : undefined;
        if (frame) feeds[format].publish(frame);
      }
    }
  }

  close(streamId: string): void {
    this.#subscribers.get(streamId)?.reader.close();
    this.#forget(streamId);
  }

  closeAll(): void {
    this.#endWatch();
    this.#waiting.clear();
    for (const streamId of this.#subscribers.keys()) this.close(streamId);
  }

  #audienceOf(viewer: Viewer): Audience {
    const known = this.#audiences.get(viewer);
    if (known) return known;
    const record = (format: "json" | "protobuf"): EventFeed =>
      this.#newFeed(mediaTypes[format], eventRecord({ type: "HEARTBEAT" }, format), operatorHeartbeatMs);
    const lines = this.#newFeed(linesType, encoder.encode("{}\n"), pageHeartbeatMs);
    const audience = { viewer, feeds: { json: record("json"), protobuf: record("protobuf"), lines } };
    this.#audiences.set(viewer, audience);
    return audience;
  }

  #newFeed(contentType: string, frame: Uint8Array, everyMs: number): EventFeed {
    return new EventFeed({
      contentType,
      heartbeat: { frame, everyMs },
      maxBehindBytes: () => this.#limits().maxBehindBytes,
      onBug: (error) => this.#parts.log.error("Failed to build the initial state for an event stream", { error }),
    });
  }

  #limits(): StreamLimits {
    let taskCount = 0;
    for (const { active } of this.#parts.state().tasks.values()) taskCount += active.size;
    return streamLimits(taskCount);
  }

  #beginWatch(): { readonly cluster: ClusterWatch; readonly timer: NodeJS.Timeout } {
    return { cluster: new ClusterWatch(this.#parts.state()), timer: setInterval(() => this.#poll(), pollIntervalMs) };
  }

  #poll(): void {
    const watching = [...this.#audiences.values()].filter(({ feeds }) => feeds.lines.readers > 0);
    if (watching.length === 0 || !this.#watch) return this.#endWatch();
    const state = this.#parts.state();
    const changes = this.#watch.cluster.poll(state, this.#parts.nowMs());
    for (const { viewer, feeds } of watching)
      for (const line of changeLines(changes, { state, viewer })) feeds.lines.publish(encoder.encode(line));
  }

  #endWatch(): void {
    clearInterval(this.#watch?.timer);
    this.#watch = undefined;
  }

  #startNextSnapshot(): void {
    for (const streamId of this.#waiting) {
      if (this.#sendingSnapshot.size >= this.#limits().maxConcurrentSnapshots) return;
      this.#waiting.delete(streamId);
      this.#sendingSnapshot.set(
        streamId,
        setTimeout(() => this.#timeOut(streamId), snapshotTimeoutMs),
      );
      this.#parts.sendToCore({ kind: "operatorSubscribed", streamId, principal: this.#subscribers.get(streamId)?.principal });
    }
  }

  #timeOut(streamId: string): void {
    this.#parts.log.warn(`Closed event stream ${streamId}: the subscriber took more than 5 min to read the initial state`);
    this.close(streamId);
    this.#parts.sendToCore({ kind: "operatorStreamClosed", streamId });
  }

  #onSnapshotSent(streamId: string): void {
    clearTimeout(this.#sendingSnapshot.get(streamId));
    if (this.#sendingSnapshot.delete(streamId)) this.#startNextSnapshot();
  }

  #forget(streamId: string): void {
    const { audience } = this.#subscribers.get(streamId) ?? {};
    if (audience && formats.every((format) => audience.feeds[format].readers === 0)) this.#audiences.delete(audience.viewer);
    this.#subscribers.delete(streamId);
    this.#waiting.delete(streamId);
    this.#onSnapshotSent(streamId);
  }
}
