import * as fc from "fast-check";
import { describe, expect, it, test } from "vitest";
import { type AclAction, aclActionNames, aclActions } from "./acl-actions.ts";
import { type AclEntity, type Acls, decide } from "./decide.ts";
import { aclRuleText, parseAcls } from "./parse-acls.ts";
import { Viewer, viewersOf } from "./viewer.ts";

const name = fc.constantFrom("ann", "bob", "eng", "eng/web", "eng/%", "*");
const everyOrNone = fc.constantFrom("ANY" as const, "NONE" as const);
const entity: fc.Arbitrary<AclEntity> = fc.oneof(everyOrNone, fc.array(name, { maxLength: 3 }));

/** Generates rules that are valid in an ACL file. */
const acls: fc.Arbitrary<Acls> = fc.record({
  permissive: fc.boolean(),
  rules: fc
    .uniqueArray(fc.constantFrom(...aclActionNames.filter((action) => !/_(endpoints|apps|marathon)$/.test(action))), {
      maxLength: 4,
    })
    .chain((actions) => {
      const listOf = (action: AclAction) =>
        fc.array(fc.record({ principals: entity, objects: aclActions[action].kind === "whole" ? everyOrNone : entity }), {
          maxLength: 4,
        });
      return fc.record(Object.fromEntries(actions.map((action) => [action, listOf(action)])));
    }),
});
const principal = fc.option(name, { nil: undefined });

test("a viewer's cached decisions match the rules", async () => {
  const asked = fc.array(fc.tuple(fc.constantFrom(...aclActionNames), fc.option(name, { nil: undefined })), { maxLength: 10 });
  await fc.assert(
    fc.property(acls, principal, asked, (acls, principal, asked) => {
      const viewer = new Viewer(acls, principal);
      for (const [action, object] of [...asked, ...asked]) {
        const { isAllowed } = decide(acls, { principal, action, object });
        expect([viewer.may(action, object), viewer.refusal(action, object) === undefined]).toEqual([isAllowed, isAllowed]);
      }
    }),
    { numRuns: 300 },
  );
});

test("mayAlways holds for every object, lacks for none, and a denial for all objects names the permission", async () => {
  let always = 0;
  await fc.assert(
    fc.property(acls, principal, (acls, principal) => {
      const viewer = new Viewer(acls, principal);
      const lacks = viewer.lacks();
      for (const action of Object.keys(acls.rules) as AclAction[]) {
        const objects = [undefined, "", "x", "ann", "bob", "eng", "eng/web", "eng/%", "*"];
        if (lacks.includes(action)) expect(objects.filter((object) => viewer.may(action, object))).toEqual([]);
        if (!viewer.mayAlways(action)) expect(viewer.refusalOfAll(action)).toContain(`not authorized for ${action}`);
        else {
          always++;
          expect(objects.filter((object) => !viewer.may(action, object))).toEqual([]);
        }
      }
    }),
    { numRuns: 500 },
  );
  expect(always).toBeGreaterThan(10);
});

describe("the ACL file", () => {
  it("round-trips any rules", async () => {
    await fc.assert(
      fc.property(acls, (acls) => {
        const actions = Object.entries(acls.rules) as [AclAction, NonNullable<Acls["rules"][AclAction]>][];
        const members = actions.map(
          ([action, rules]) => `"${action}":[${rules.map((rule) => aclRuleText(action, rule)).join()}]`,
        );
        expect(parseAcls(`{${[`"permissive":${acls.permissive}`, ...members].join()}}`)).toEqual({ ok: true, value: acls });
      }),
      { numRuns: 300 },
    );
  });

  it("is either parsed or rejected with a one-line error", async () => {
    const word = fc.constantFrom("permissive", "run_tasks", "principals", "users", "type", "values", "ANY", "NONE", "SOME", "x");
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 5 },
        word,
        fc.boolean(),
        fc.constant(null),
        fc.array(tie("value"), { maxLength: 3 }),
        fc.dictionary(word, tie("value"), { maxKeys: 4 }),
      ),
    }));
    const cut = fc.tuple(value, fc.nat(200)).map(([json, length]) => JSON.stringify(json).slice(0, length));
    await fc.assert(
      fc.property(
        fc.oneof(
          value.map((json) => JSON.stringify(json)),
          cut,
          fc.string(),
        ),
        (text) => {
          const read = parseAcls(text);
          expect(read.ok || /^[^\n]+$/.test(read.error)).toBe(true);
        },
      ),
      { numRuns: 500 },
    );
  });
});

test("reuses one viewer per principal, and one for all principals without ACLs", () => {
  const viewerOf = viewersOf({ permissive: false, rules: {} });
  expect(viewerOf("ann")).toBe(viewerOf("ann"));
  expect(viewerOf("ann")).not.toBe(viewerOf(undefined));
  expect(viewersOf(undefined)("ann")).toBe(viewersOf(undefined)("bob"));
});
