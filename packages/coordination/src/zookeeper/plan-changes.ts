import type { Acl, ChangeRequest } from "@mesolite/zookeeper";
import type { Put } from "../interfaces.ts";
import { changeOverheadBytes, maxMultiBytes, maxMultiChanges, nodePathOf } from "./store-layout.ts";
import { encodeValue, type StoredValue } from "./stored-value.ts";

/** A put whose value has been encoded for storage in nodes. */
export interface EncodedPut {
  readonly key: string;
  readonly value: StoredValue | undefined;
}

/** Maps each key in the store to the number of parts of its value (0 if the value is in the key's own node). */
export type KnownNodes = Map<string, number>;

export interface PlanOptions {
  readonly root: string;
  readonly acl: readonly Acl[];
  readonly known: ReadonlyMap<string, number>;
}

export interface Plan {
  readonly changes: readonly ChangeRequest[];
  /** The updates to make to `KnownNodes` after the changes have been applied. Undefined means that the key is deleted. */
  readonly after: ReadonlyMap<string, number | undefined>;
}

export function encodePuts(puts: readonly Put[]): Promise<EncodedPut[]> {
  return Promise.all(puts.map(async ({ key, value }) => ({ key, value: value && (await encodeValue(key, value)) })));
}

/** Returns the node changes that apply these puts, in order. */
export function planChanges(puts: readonly EncodedPut[], { root, acl, known }: PlanOptions): Plan {
  const changes: ChangeRequest[] = [];
  const after = new Map<string, number | undefined>();
  for (const { key, value } of puts) {
    const path = nodePathOf(root, key);
    const oldParts = after.has(key) ? after.get(key) : known.get(key);
    if (value === undefined && oldParts === undefined) continue;
    const newParts = value?.parts.length ?? 0;
    // Delete the parts from last to first. If only some of the deletions are applied, the remaining parts are then still numbered
    // from 0 without gaps.
    for (let i = (oldParts ?? 0) - 1; i >= newParts; i--) changes.push({ kind: "delete", path: `${path}/${i}` });
    if (value === undefined) changes.push({ kind: "delete", path });
    else if (oldParts === undefined) changes.push({ kind: "create", path, data: value.head, acl });
    else changes.push({ kind: "setData", path, data: value.head });
    value?.parts.forEach((data, i) => {
      const part = `${path}/${i}`;
      changes.push(i < (oldParts ?? 0) ? { kind: "setData", path: part, data } : { kind: "create", path: part, data, acl });
    });
    after.set(key, value && newParts);
  }
  return { changes, after };
}

export function changeBytes(change: ChangeRequest): number {
  return change.path.length + changeOverheadBytes + ("data" in change ? (change.data?.length ?? 0) : 0);
}

/** Splits the changes into groups that each fit into one multi. */
export function groupChanges(changes: readonly ChangeRequest[]): ChangeRequest[][] {
  const groups: ChangeRequest[][] = [];
  let current: ChangeRequest[] = [];
  let bytes = 0;
  for (const change of changes) {
    const more = changeBytes(change);
    if (current.length > 0 && (bytes + more > maxMultiBytes || current.length >= maxMultiChanges)) {
      groups.push(current);
      current = [];
      bytes = 0;
    }
    current.push(change);
    bytes += more;
  }
  if (current.length > 0) groups.push(current);
  return groups;
}

export function fitsOneMulti(changes: readonly ChangeRequest[]): boolean {
  return groupChanges(changes).length <= 1;
}
