import { fromTaggedJson, toTaggedJson } from "./tagged-json.ts";

/** One line of a recording. */
export type RecordingLine =
  /** The first line of each segment. */
  | { readonly kind: "segment"; readonly head: SegmentHead }
  | { readonly kind: "event"; readonly nowMs: number; readonly event: unknown }
  /** Marks the point at which the state is hashed. */
  | { readonly kind: "mark"; readonly events: number }
  /**
   * The state hash for the mark with the same `events` count. It appears some lines after that mark, because hashing is
   * asynchronous.
   */
  | { readonly kind: "hash"; readonly events: number; readonly hash: string }
  /** The last line of a recording that was closed cleanly. */
  | { readonly kind: "end"; readonly why: string };

export interface SegmentHead {
  readonly format: 1;
  /** The kind of core, such as "master". */
  readonly core: string;
  /** The version of the program that wrote the segment. */
  readonly version: string;
  /** The segment number, starting at 1. */
  readonly number: number;
  /** The number of events in earlier segments. */
  readonly eventsBefore: number;
}

export function formatLine(line: RecordingLine): string {
  // Almost all lines are events, so they use the shortest plain form: a two-element array.
  return line.kind === "event" ? toTaggedJson([line.nowMs, line.event]) : toTaggedJson(line);
}

/** @throws SyntaxError or TypeError */
export function parseLine(text: string): RecordingLine {
  const value = fromTaggedJson(text);
  if (Array.isArray(value)) return { kind: "event", nowMs: value[0] as number, event: value[1] };
  return value as RecordingLine;
}

/** Whether a formatted line is an event. */
export function isEventLine(text: string): boolean {
  return text.startsWith("[");
}
