import * as fc from "fast-check";
import { describe, expect, it, test } from "vitest";
import { type AclAction, aclActions } from "./acl-actions.ts";
import { type AclEntity, type AclRule, decide } from "./decide.ts";

type Row = readonly [principal: string | undefined, object: string | undefined, isAllowed: boolean, rule?: number];

describe.each<[string, AclAction, readonly AclRule[], boolean, readonly Row[]]>([
  [
    "the first rule that matches principal and object decides",
    "run_tasks",
    [
      { principals: ["ann", "bob"], objects: ["alice"] },
      { principals: ["ann"], objects: "NONE" },
      { principals: "ANY", objects: ["guest"] },
    ],
    false,
    [
      ["ann", "alice", true, 0],
      ["ann", "guest", false, 1],
      ["bob", "guest", true, 2],
      ["bob", "root", false],
      [undefined, "guest", true, 2],
      [undefined, "alice", false],
      ["ann", undefined, false, 1],
      ["bob", undefined, false],
    ],
  ],
  [
    "a NONE rule denies everyone that no earlier rule allows",
    "run_tasks",
    [
      { principals: ["ann"], objects: ["root"] },
      { principals: "NONE", objects: ["root"] },
    ],
    true,
    [
      ["ann", "root", true, 0],
      ["bob", "root", false, 1],
      [undefined, "root", false, 1],
      ["bob", "alice", true],
      [undefined, undefined, true],
    ],
  ],
  [
    "eng/% matches all roles below eng",
    "register_frameworks",
    [{ principals: ["ann"], objects: ["ops", "eng/%"] }],
    false,
    [
      ["ann", "eng/a", true, 0],
      ["ann", "eng/a/b", true, 0],
      ["ann", "eng", false],
      ["ann", "engine", false],
      ["ann", "ops", true, 0],
      ["ann", "ops/a", false],
    ],
  ],
  [
    "patterns also match app and group IDs, which are all below /",
    "view_apps",
    [
      { principals: ["ann"], objects: ["/eng/%"] },
      { principals: ["bob"], objects: ["/%"] },
    ],
    false,
    [
      ["ann", "/eng/web", true, 0],
      ["ann", "/eng", false],
      ["ann", "/engine/web", false],
      ["bob", "/a/b", true, 1],
      ["bob", "/", false],
    ],
  ],
  [
    "patterns do not apply to plain names",
    "run_tasks",
    [{ principals: ["a/%"], objects: ["eng/%"] }],
    false,
    [
      ["a/%", "eng/a", false],
      ["a/b", "eng/%", false],
      ["a/%", "eng/%", true, 0],
    ],
  ],
  [
    "agent rules apply to all agents",
    "drain_agents",
    [
      { principals: ["ann"], objects: "ANY" },
      { principals: "ANY", objects: "NONE" },
    ],
    true,
    [
      ["ann", "S0", true, 0],
      ["ann", undefined, true, 0],
      ["bob", "S0", false, 1],
    ],
  ],
])("%s", (_, action, rules, permissive, rows) => {
  it.each(rows)("%s, %s: %s", (principal, object, isAllowed, rule) => {
    const decision = decide({ permissive, rules: { [action]: rules } }, { principal, action, object });
    expect(decision).toEqual({ isAllowed, ...(rule !== undefined && { rule }) });
  });
});

/** Apache Mesos's two lookup tables: whether a rule's entity matches the request, and whether it allows the request. */
function match(asked: string | undefined, entity: AclEntity, isRole: boolean): { speaks: boolean; allows: boolean } {
  if (entity === "ANY") return { speaks: true, allows: true };
  if (entity === "NONE") return { speaks: true, allows: false };
  const isThere = entity.some((value) => {
    if (asked === undefined) return false;
    const parts = value.split("/");
    if (!isRole || parts.length < 2 || parts.at(-1) !== "%") return value === asked;
    const parents = parts.slice(0, -1);
    const asks = asked.split("/");
    return asks.length > parents.length && parents.every((part, i) => part === asks[i]);
  });
  return { speaks: isThere, allows: isThere };
}

test("decisions match Apache Mesos's tables for any rules", async () => {
  const name = fc.constantFrom("a", "b", "a/b", "a/b/c", "ab", "a/%", "a/b/%");
  const entity = fc.oneof(fc.constantFrom("ANY" as const, "NONE" as const), fc.array(name, { maxLength: 3 }));
  const rules = fc.array(fc.record({ principals: entity, objects: entity }), { maxLength: 4 });
  const action = fc.constantFrom("run_tasks" as const, "register_frameworks" as const);
  const asked = fc.option(fc.constantFrom("a", "b", "a/b", "a/b/c", "ab", "c"), { nil: undefined });
  await fc.assert(
    fc.property(action, rules, fc.boolean(), asked, asked, (action, list, permissive, principal, object) => {
      const isRole = aclActions[action].kind === "role";
      const results = list.map(
        (rule) => [match(principal, rule.principals, false), match(object, rule.objects, isRole)] as const,
      );
      const rule = results.findIndex((both) => both.every(({ speaks }) => speaks));
      const expected = rule === -1 ? { isAllowed: permissive } : { isAllowed: results[rule]!.every((one) => one.allows), rule };
      expect(decide({ permissive, rules: { [action]: list } }, { principal, action, object })).toEqual(expected);
    }),
    { numRuns: 1_000 },
  );
});
