import type { Core, Recordable } from "@mesolite/base";
import type { Log } from "../log.ts";
import { hashPieces } from "./hash-pieces.ts";
import { recordingLimits, type RecordingLimits, RecordingWriter } from "./recording-writer.ts";
import type { TakeSnapshot } from "./snapshot-schedule.ts";

export interface RecordCoreOptions<C extends object> {
  readonly core: C;
  /** Describes the type of core. */
  readonly recordable: Recordable<C>;
  readonly version: string;
  readonly dir: string;
  /** The name of the recording's directory in `dir`. Names sort by time: see {@link recordingName}. */
  readonly name: string;
  readonly takeSnapshot: TakeSnapshot;
  readonly log: Log;
  readonly bounds?: RecordingLimits;
}

export interface RecordedCore<Event, Effect> {
  /** A wrapper that records each event and then passes it to the real core. */
  readonly core: Core<Event, Effect>;
  /** Resolves when all inputs so far have been written. Without a flush, that takes up to 200 ms. */
  flush(): Promise<void>;
  /** Writes the final state hash and the end marker. The core keeps running without being recorded. */
  close(): Promise<void>;
}

/** Returns a unique name that sorts by time: `2026-11-22T17-30-05-123Z-<id>`. */
export function recordingName(nowMs: number, id: string): string {
  return `${new Date(nowMs).toISOString().replace(/[:.]/g, "-")}-${id.slice(0, 8)}`;
}

/**
 * Records all inputs of a core from its first event, so that a new core can reach the same state (see `replayCore`). The state
 * hash is written whenever a segment is full, and at the end. At the size limit, the oldest inputs are replaced by a snapshot.
 * @throws the file system error if the first file cannot be created
 */
export function recordCore<Event, Effect, C extends Core<Event, Effect>>(
  options: RecordCoreOptions<C> & { readonly core: Core<Event, Effect> },
): RecordedCore<Event, Effect> {
  const { core, recordable, version, dir, name, takeSnapshot, log, bounds } = options;
  const writer = new RecordingWriter({
    dir,
    name,
    head: { core: recordable.kind, version },
    bounds: bounds ?? recordingLimits(),
    takeSnapshot,
    log,
  });
  let events = 0;
  let markedSegment = writer.segment;
  let closed = false;
  let hashing: Promise<void> = Promise.resolve();
  const mark = (): void => {
    const of = events;
    writer.write({ kind: "mark", events: of });
    const pieces = recordable.digest(core);
    hashing = hashing.then(async () => writer.write({ kind: "hash", events: of, hash: await hashPieces(pieces) }));
  };
  return {
    core: {
      step: (event, nowMs) => {
        if (closed || !writer.isOpen) return core.step(event, nowMs);
        if (writer.segment !== markedSegment) {
          markedSegment = writer.segment;
          mark();
        }
        writer.write({ kind: "event", nowMs, event });
        events++;
        try {
          return core.step(event, nowMs);
        } catch (error) {
          writer.flushSync(); // Save the event that crashed the core. Debugging such crashes is the main use of a recording.
          throw error;
        }
      },
    },
    flush: () => writer.flush(),
    close: async () => {
      if (closed) return;
      closed = true;
      if (writer.isOpen && events > 0) mark();
      await hashing;
      writer.write({ kind: "end", why: "closed" });
      await writer.close();
    },
  };
}
