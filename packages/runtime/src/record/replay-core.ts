import type { Core, Recordable } from "@mesolite/base";
import { hashPiecesSync } from "./hash-pieces.ts";
import { unpackState } from "./pack-state.ts";
import { RecordingError, type RecordingReader } from "./read-recording.ts";
import type { RecordingLine } from "./recording-line.ts";
import type { Snapshot } from "./snapshot-file.ts";

export interface ReplayOptions<C extends object> {
  readonly recordable: Recordable<C>;
  readonly recording: RecordingReader;
  /** The segment to start at, which must be one of the recording's `starts`. Defaults to the first. */
  readonly from?: number | undefined;
  /** Events after this time, in milliseconds since the epoch, are not replayed. By default all events are. */
  readonly untilMs?: number | undefined;
  /** Stops before this segment's first event. */
  readonly beforeSegment?: number | undefined;
}

export interface Replay<C> {
  /** The core's state at the end of the replay. */
  readonly core: C;
  /** The number of events that the core has processed in total, including those before the snapshot, which were not replayed. */
  readonly events: number;
  readonly replayed: number;
  /**
   * `firstMs` is the time of the core's first event, and `lastMs` is the time of its last event. `fromMs` is where the replay
   * started: the time of the last event before the snapshot, or `firstMs` if no snapshot was used.
   */
  readonly firstMs: number;
  readonly fromMs: number;
  readonly lastMs: number;
  /**
   * `compared` is the number of times that the replayed state was compared with a recorded hash. For each mismatch, `differing`
   * holds the number of events that had been processed at that point.
   */
  readonly compared: number;
  readonly differing: readonly number[];
  /** The state's hash at the end of the replay. */
  readonly hash: string;
  /**
   * Why the replay ended. `cut`: the recording process crashed without closing the recording. `stopped`: the replay reached
   * `untilMs`. `broken`: the core threw an error on the last event.
   */
  readonly end: "closed" | "stopped" | "cut" | "broken";
  readonly failure: unknown;
}

/** The state of a replay in progress. */
interface Progress<C> {
  readonly core: C;
  events: number;
  replayed: number;
  firstMs: number;
  fromMs: number;
  lastMs: number;
  failure: unknown;
}

/**
 * Replays a recording into a new core, or into one restored from a snapshot.
 * @throws RecordingError if the recording is unreadable, or has neither a snapshot nor an event to replay
 */
export function replayCore<C extends Core<never, unknown>>(options: ReplayOptions<C>): Replay<C> {
  const { recordable, recording, untilMs = Infinity, beforeSegment = Infinity, from = recording.starts[0] ?? 1 } = options;
  const snapshot = recording.snapshot(from);
  const progress = snapshot ? restored(options, snapshot) : fresh(recordable);
  const comparison = new Comparison(() => hashPiecesSync(recordable.digest(progress.core)));
  if (snapshot) comparison.compare(progress.events, snapshot.head.hash);
  const { end } = recording.read(from, (line) => {
    switch (line.kind) {
      case "event":
        return line.nowMs <= untilMs && step(progress, line);
      case "mark":
        comparison.mark(line.events);
        return true;
      case "hash":
        comparison.hash(line.events, line.hash);
        return true;
      case "segment":
        return line.head.number < beforeSegment;
      case "end":
        return true;
    }
  });
  if (progress.events === 0) throw new RecordingError("the recording has no event at or before that time");
  const { compared, differing } = comparison;
  const hash = hashPiecesSync(recordable.digest(progress.core));
  return { ...progress, compared, differing, hash, end: progress.failure === undefined ? end : "broken" };
}

function fresh<C extends object>(recordable: Recordable<C>): Progress<C> {
  return { core: recordable.make(), events: 0, replayed: 0, firstMs: 0, fromMs: 0, lastMs: 0, failure: undefined };
}

function restored<C extends object>({ recordable, recording }: ReplayOptions<C>, { head, image }: Snapshot): Progress<C> {
  try {
    const { events, firstMs, lastMs } = head;
    const core = unpackState(image, recordable.classes) as C;
    return { core, events, replayed: 0, firstMs, fromMs: lastMs, lastMs, failure: undefined };
  } catch (error) {
    throw new RecordingError(
      `the snapshot before segment ${head.segment} in ${recording.directory} cannot be read (written by version ${head.version}): ${String(error)}`,
    );
  }
}

/** Returns false if the core threw. */
function step<C extends Core<never, unknown>>(
  progress: Progress<C>,
  { nowMs, event }: Extract<RecordingLine, { kind: "event" }>,
): boolean {
  if (progress.events === 0) progress.firstMs = progress.fromMs = nowMs;
  progress.events++;
  progress.replayed++;
  progress.lastMs = nowMs;
  try {
    progress.core.step(event as never, nowMs);
    return true;
  } catch (error) {
    progress.failure = error;
    return false;
  }
}

/** Compares the replayed state with the recorded hashes. */
class Comparison {
  compared = 0;
  readonly differing: number[] = [];
  readonly #ours = new Map<number, string>();
  readonly #hashNow: () => string;

  constructor(hashNow: () => string) {
    this.#hashNow = hashNow;
  }

  mark(events: number): void {
    this.#ours.set(events, this.#hashNow());
  }

  /**
   * Compares a recorded hash with the hash of the replayed state. The recorded hash is ignored if its `mark` line precedes the
   * start of the replay.
   */
  hash(events: number, recorded: string): void {
    const ours = this.#ours.get(events);
    if (ours !== undefined) this.#note(events, ours === recorded);
  }

  compare(events: number, recorded: string): void {
    this.#note(events, this.#hashNow() === recorded);
  }

  #note(events: number, isSame: boolean): void {
    this.compared++;
    if (!isSame) this.differing.push(events);
  }
}
