import type { ChangeRequest } from "@mesolite/zookeeper";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { changeBytes, groupChanges, type KnownNodes, planChanges, type EncodedPut } from "./plan-changes.ts";
import { maxMultiBytes, maxMultiChanges, nodePathOf } from "./store-layout.ts";

const node = (text: string): Uint8Array => new TextEncoder().encode(text);

/**
 * Applies changes as a server would. Rejects creating an existing node, changing a missing node and deleting a node with
 * children.
 */
function applyChanges(tree: Map<string, string>, changes: readonly ChangeRequest[]): void {
  for (const change of changes) {
    const { kind, path } = change;
    const exists = tree.has(path);
    if (exists === (kind === "create")) throw new Error(`${kind} ${path}: wrong, it is ${exists ? "" : "not "}there`);
    if (kind === "delete") {
      if ([...tree.keys()].some((other) => other.startsWith(`${path}/`))) throw new Error(`${path} has children`);
      tree.delete(path);
    } else if (kind !== "check") tree.set(path, new TextDecoder().decode(change.data));
  }
}

const put = fc.record({
  key: fc.constantFrom("a", "b", "c"),
  value: fc.option(fc.record({ head: fc.constantFrom("x", "y"), parts: fc.array(fc.constantFrom("1", "2"), { maxLength: 3 }) }), {
    nil: undefined,
  }),
});
const ready = ({ key, value }: typeof put extends fc.Arbitrary<infer T> ? T : never): EncodedPut => ({
  key,
  value: value && { head: node(value.head), parts: value.parts.map(node) },
});

test("the planned changes are valid for any previous contents and leave exactly the latest values", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(put, { maxLength: 6 }), { maxLength: 5 }), (commits) => {
      const tree = new Map<string, string>();
      const known: KnownNodes = new Map();
      const expected = new Map<string, string>();
      for (const commit of commits) {
        const { changes, after } = planChanges(commit.map(ready), { root: "/r", acl: [], known });
        applyChanges(tree, changes);
        for (const [key, parts] of after) {
          if (parts === undefined) known.delete(key);
          else known.set(key, parts);
        }
        for (const { key, value } of commit) {
          const path = nodePathOf("/r", key);
          for (const old of [...expected.keys()]) if (old === path || old.startsWith(`${path}/`)) expected.delete(old);
          if (value) expected.set(path, value.head);
          value?.parts.forEach((part, i) => expected.set(`${path}/${i}`, part));
        }
        expect(new Map([...tree].sort())).toEqual(new Map([...expected].sort()));
      }
    }),
  );
});

test("groups preserve the order and stay within the limits of a multi", async () => {
  const sizes = fc.array(fc.integer({ min: 0, max: 500_000 }), { maxLength: 20 });
  await fc.assert(
    fc.property(sizes, fc.integer({ min: 0, max: 2500 }), (large, small) => {
      const changes = [...large, ...Array.from({ length: small }, () => 1)].map(
        (size, i) => ({ kind: "create", path: `/n${i}`, data: new Uint8Array(size) }) as const,
      );
      const groups = groupChanges(changes);
      expect(groups.flat()).toEqual(changes);
      for (const group of groups) {
        expect(group.length).toBeLessThanOrEqual(maxMultiChanges);
        expect(group.reduce((sum, change) => sum + changeBytes(change), 0)).toBeLessThanOrEqual(maxMultiBytes);
      }
    }),
    { numRuns: 20 },
  );
});
