import type { Acl } from "./acl.ts";
import type { CreateMode } from "./numbers.ts";
import type { Stat } from "./stat.ts";

/** One change in a multi. Paths are absolute server paths. A `version` of -1 matches any version. */
export type Change =
  | {
      readonly kind: "create";
      readonly path: string;
      readonly data: Uint8Array;
      readonly acl: readonly Acl[];
      readonly mode: CreateMode;
    }
  | { readonly kind: "delete"; readonly path: string; readonly version: number }
  | { readonly kind: "setData"; readonly path: string; readonly data: Uint8Array; readonly version: number }
  /** Changes nothing, but fails the whole multi unless the node exists with this version. */
  | { readonly kind: "check"; readonly path: string; readonly version: number };

/** One request. `watch` asks the server to report the next change to the data that was read. */
export type Operation =
  | Exclude<Change, { kind: "check" }>
  | { readonly kind: "exists"; readonly path: string; readonly watch: boolean }
  | { readonly kind: "getData"; readonly path: string; readonly watch: boolean }
  | { readonly kind: "getChildren"; readonly path: string; readonly watch: boolean }
  | { readonly kind: "getChildren2"; readonly path: string; readonly watch: boolean }
  | { readonly kind: "getAcl"; readonly path: string }
  | { readonly kind: "setAcl"; readonly path: string; readonly acl: readonly Acl[]; readonly version: number }
  | { readonly kind: "sync"; readonly path: string }
  | { readonly kind: "multi"; readonly changes: readonly Change[] }
  | { readonly kind: "multiRead"; readonly paths: readonly string[] }
  /** `members` lists all servers of the new configuration, separated by commas. A `version` of -1 matches any version. */
  | { readonly kind: "reconfig"; readonly members: string; readonly version: bigint }
  | { readonly kind: "closeSession" };

/** The result of one change in a successful multi. */
export type ChangeResult =
  | { readonly kind: "create"; readonly path: string }
  | { readonly kind: "delete" }
  | { readonly kind: "setData"; readonly stat: Stat }
  | { readonly kind: "check" };

/** One node in the result of a multiRead. */
export interface NodeData {
  readonly data: Uint8Array;
  readonly numChildren: number;
}

/** The result type of each kind of operation. */
export interface Answers {
  /** The node's path, including the sequence number of a sequential node. */
  readonly create: string;
  readonly delete: undefined;
  readonly setData: Stat;
  /** Undefined if the node does not exist. */
  readonly exists: Stat | undefined;
  readonly getData: { readonly data: Uint8Array; readonly stat: Stat };
  readonly getChildren: readonly string[];
  readonly getChildren2: { readonly children: readonly string[]; readonly stat: Stat };
  readonly getAcl: { readonly acl: readonly Acl[]; readonly stat: Stat };
  readonly setAcl: Stat;
  readonly sync: undefined;
  readonly multi: readonly ChangeResult[];
  readonly multiRead: readonly NodeData[];
  /** The new content of /zookeeper/config. */
  readonly reconfig: Answers["getData"];
  readonly closeSession: undefined;
}

export type Answer = Answers[keyof Answers];

const reads: ReadonlySet<Operation["kind"]> = new Set([
  "exists",
  "getData",
  "getChildren",
  "getChildren2",
  "getAcl",
  "sync",
  "multiRead",
]);

/** Whether the operation changes nothing, so that it can be retried if its response is lost. */
export function isRead(operation: Operation): boolean {
  return reads.has(operation.kind);
}

/** The path to report in an error about this operation. */
export function pathOf(operation: Operation): string | undefined {
  return "path" in operation ? operation.path : undefined;
}
