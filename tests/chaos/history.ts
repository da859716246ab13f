// The events that a chaos run records. Times are milliseconds since the epoch, all from the same machine's clock.

export type Role = "master" | "marathon" | "agent" | "zookeeper";
export type FaultKind = "kill" | "pause" | "cut";
/** A set of daemons that elects a leader. */
export type Group = "master" | "marathon";

/** One write to Marathon's REST API, as the client saw it. */
export interface Write {
  readonly kind: "write";
  readonly app: string;
  /** The requested state of the app: `instances:3`, `mark:17` (a label) or `absent`. */
  readonly value: string;
  readonly startedMs: number;
  readonly endedMs: number;
  /**
   * `done`: the response was 2xx. `refused`: the write was definitely not applied. `unknown`: the response was missing or
   * inconclusive, and the write may still be applied later.
   */
  readonly outcome: "done" | "refused" | "unknown";
  /** The X-Marathon-Leader response header: `http://host:port`. */
  readonly leader?: string;
}

export type ChaosEvent =
  | Write
  /** The leader according to the election znodes. The fields are undefined if there is no leader. */
  | { readonly kind: "leader"; readonly group: Group; readonly node?: string; readonly host?: string; readonly atMs: number }
  /** A host has started to serve requests as the leader. */
  | { readonly kind: "serves"; readonly group: Group; readonly host: string; readonly atMs: number }
  /** The store's `writes` znode. Its version counts the writes, and its data names the election znode of the last writer. */
  | {
      readonly kind: "stored";
      readonly group: Group;
      readonly version: number;
      readonly writer: string;
      readonly atMs: number;
    }
  | { readonly kind: "launched"; readonly taskId: string; readonly atMs: number }
  | { readonly kind: "update"; readonly taskId: string; readonly state: string; readonly atMs: number }
  /** The tasks that have processes on the hosts. The batch framework's tasks have the app "batch". */
  | {
      readonly kind: "processes";
      readonly tasks: readonly { readonly taskId: string; readonly app: string }[];
      readonly atMs: number;
    }
  | {
      readonly kind: "fault";
      readonly role: Role;
      readonly fault: FaultKind;
      readonly host: string;
      /** Whether the host was the leader of its group at that moment. */
      readonly led: boolean;
      readonly atMs: number;
    }
  | { readonly kind: "healed"; readonly role: Role; readonly host: string; readonly atMs: number }
  /** A batch task completed its work and wrote its marker file. */
  | { readonly kind: "worked"; readonly taskId: string }
  | Status
  | { readonly kind: "zookeeper"; readonly host: string; readonly mode: string; readonly atMs: number };

/** The state that Marathon and the master report after fault injection has stopped. */
export interface Status {
  readonly kind: "status";
  readonly apps: readonly AppStatus[];
  readonly deployments: number;
  readonly agents: number;
  /** The number of batch tasks without a terminal status update. */
  readonly pending: number;
  readonly atMs: number;
}

export interface AppStatus {
  readonly id: string;
  readonly instances: number;
  readonly running: number;
  readonly mark?: string;
  readonly taskIds: readonly string[];
}

/** Apps that are never changed, with their instance counts. */
export const steadyApps: Readonly<Record<string, number>> = {
  "/chaos/steady-1": 1,
  "/chaos/steady-2": 1,
  "/chaos/steady-3": 4,
};

export type Of<K extends ChaosEvent["kind"]> = Extract<ChaosEvent, { kind: K }>;

export function eventsOf<K extends ChaosEvent["kind"]>(history: readonly ChaosEvent[], kind: K): Of<K>[] {
  return history.filter((event): event is Of<K> => event.kind === kind);
}
