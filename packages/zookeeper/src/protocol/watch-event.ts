import type { JuteReader } from "../jute/reader.ts";

/** The event that a one-shot watch delivers. */
export interface WatchEvent {
  /** "lost" means that the session has ended, so the watch is gone and the node's state is unknown. */
  readonly kind: NodeEventKind | "lost";
  readonly path: string;
}

export type NodeEventKind = "created" | "deleted" | "dataChanged" | "childrenChanged";

const kinds: ReadonlyMap<number, NodeEventKind> = new Map([
  [1, "created"],
  [2, "deleted"],
  [3, "dataChanged"],
  [4, "childrenChanged"],
]);

/** @returns undefined for session state events and for event types from newer versions */
export function readWatchEvent(reader: JuteReader): { readonly kind: NodeEventKind; readonly path: string } | undefined {
  const kind = kinds.get(reader.int());
  reader.int(); // Skip the session state, which the client tracks itself.
  const path = reader.text();
  return kind && { kind, path };
}
