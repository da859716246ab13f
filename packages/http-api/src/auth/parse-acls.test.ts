import { flags } from "@mesolite/wire";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type AclAction, aclActionNames, aclActions } from "./acl-actions.ts";
import type { AclEntity } from "./decide.ts";
import { aclRuleText, parseAcls } from "./parse-acls.ts";

const any = { type: "ANY" };
const none = { type: "NONE" };

test("reads rules in file order", () => {
  const text = JSON.stringify({
    permissive: false,
    run_tasks: [
      { principals: { values: ["ann"] }, users: { type: "SOME", values: ["alice", "bob"] } },
      { principals: { type: "NONE", values: [] }, users: any },
    ],
    register_agents: [{ principals: any, agents: none }],
  });
  expect(parseAcls(text)).toEqual({
    ok: true,
    value: {
      permissive: false,
      rules: {
        run_tasks: [
          { principals: ["ann"], objects: ["alice", "bob"] },
          { principals: "NONE", objects: "ANY" },
        ],
        register_agents: [{ principals: "ANY", objects: "NONE" }],
      },
    },
  });
  expect(parseAcls("{}")).toEqual({ ok: true, value: { permissive: true, rules: {} } });
});

test("every action has the same name and field as in Mesos's schema", () => {
  for (const action of aclActionNames) {
    const file = { [action]: [{ principals: any, [aclActions[action].member]: any }] };
    if (/_(apps|marathon|services|certificate_keys)$|^transfer_volumes$/.test(action)) continue; // The Marathon actions are Mesolite extensions.
    expect(flags.ACLs.toJsonText(flags.ACLs.fromJson(file)), action).toBe(JSON.stringify({ permissive: true, ...file }));
    expect(parseAcls(JSON.stringify(file))).toMatchObject({ ok: true });
  }
});

const expected = 'expected {"type":"ANY"}, {"type":"NONE"} or {"values":["…"]}';

test.each([
  ['{"run_tasks": []]', "line 1, column 17: ] does not match the opening bracket"],
  ["[]", 'expected an object, such as {"permissive":true,"run_tasks":[]}'],
  ['{"permissive":"no"}', '"permissive" must be true or false'],
  ['{"permisive":false}', 'unknown action "permisive": did you mean permissive?'],
  ['{"run_task":[]}', 'unknown action "run_task": did you mean run_tasks?'],
  ['{"toString":[]}', 'unknown action "toString"'],
  ['{"run_tasks":[],\n"run_tasks":[]}', 'line 2, column 1: duplicate key "run_tasks"'],
  ['{"run_tasks":{}}', '"run_tasks" must be a list of rules'],
  ['{"run_tasks":["ann"]}', 'rule 1 of "run_tasks": expected an object with "principals" and "users"'],
  [
    '{"run_tasks":[{"principals":{"type":"ANY"},"user":{"type":"ANY"}}]}',
    'rule 1 of "run_tasks": unknown field "user": did you mean users?',
  ],
  ['{"run_tasks":[{"principals":{"type":"ANY"}}]}', `rule 1 of "run_tasks": "users" is missing: ${expected}`],
  ['{"run_tasks":[{"principals":"ANY"}]}', `rule 1 of "run_tasks": "principals": ${expected}`],
  ['{"run_tasks":[{"principals":{}}]}', `rule 1 of "run_tasks": "principals": ${expected}`],
  ['{"run_tasks":[{"principals":{"values":[1]}}]}', `rule 1 of "run_tasks": "principals": ${expected}`],
  [
    '{"run_tasks":[{"principals":{"type":"any"}}]}',
    `rule 1 of "run_tasks": "principals" has the invalid type "any": ${expected}`,
  ],
  [
    '{"run_tasks":[{"principals":{"value":["ann"]}}]}',
    'rule 1 of "run_tasks": "principals": unknown field "value": did you mean values?',
  ],
  [
    '{"run_tasks":[{"principals":{"type":"ANY","values":["ann"]}}]}',
    `rule 1 of "run_tasks": "principals" cannot combine "type":"ANY" with a "values" list: ${expected}`,
  ],
  [
    '{"drain_agents":[{"principals":{"type":"ANY"},"agents":{"values":["S0"]}}]}',
    'rule 1 of "drain_agents": this action does not apply to individual objects, so "agents" must be {"type":"ANY"} or {"type":"NONE"}',
  ],
  [
    '{"get_endpoints":[{"principals":{"type":"ANY"},"paths":{"values":["/metrics"]}}]}',
    'rule 1 of "get_endpoints": the path "/metrics" cannot be used in a rule: did you mean /metrics/snapshot?',
  ],
  [
    '{"view_apps":[{"principals":{"type":"ANY"},"apps":{"values":["/","/eng/%","/%","/eng/web.v2","/eng/*"]}}]}',
    'rule 1 of "view_apps": "/eng/*" is not a valid app or group ID: expected an ID such as /eng/web, or /eng/% for everything under /eng',
  ],
  [
    '{"update_marathon":[{"principals":{"type":"ANY"},"parts":{"values":["metrics"]}}]}',
    'rule 1 of "update_marathon": the resource "metrics" cannot be used in a rule: expected one of leader, events, config, artifacts, evacuations',
  ],
])("rejects %s with an error message", (text, message) => {
  const read = parseAcls(text);
  expect(read.ok ? read.value : read.error.replace(/ \(near .*/, "")).toBe(message);
});

test("formats a rule as it appears in the file", () => {
  expect(aclRuleText("unreserve_resources", { principals: "NONE", objects: ["ann"] })).toBe(
    '{"principals":{"type":"NONE"},"reserver_principals":{"values":["ann"]}}',
  );
});

const anyEntity: fc.Arbitrary<AclEntity> = fc.oneof(fc.constantFrom("ANY" as const, "NONE" as const), fc.array(fc.string()));
const anyRule = fc.record({ principals: anyEntity, objects: anyEntity });
/** Actions whose objects can have any name. */
const namedFreely = ["run_tasks", "register_frameworks", "teardown_frameworks"] as const;

test("formatted rules parse back to the same rules", async () => {
  const anyRules = fc.dictionary(fc.constantFrom(...namedFreely), fc.array(anyRule, { maxLength: 4 }), { noNullPrototype: true });
  await fc.assert(
    fc.property(fc.boolean(), anyRules, (permissive, rules) => {
      const lines = Object.entries(rules).map(
        ([action, list]) => `"${action}":[${list.map((rule) => aclRuleText(action as AclAction, rule)).join(",")}]`,
      );
      const text = `{${[`"permissive":${permissive}`, ...lines].join(",\n")}}`;
      expect(parseAcls(text)).toEqual({ ok: true, value: { permissive, rules } });
      // A truncated file must be rejected rather than partly applied.
      expect(parseAcls(text.slice(0, -1)).ok).toBe(false);
    }),
  );
});

test("any JSON is either parsed or rejected with a one-line error", async () => {
  const anyValue = fc.oneof(
    fc.jsonValue(),
    fc.dictionary(
      fc.constantFrom(...aclActionNames, "permissive", "__proto__"),
      fc.oneof(fc.jsonValue(), fc.array(fc.jsonValue())),
    ),
  );
  await fc.assert(
    fc.property(anyValue, (value) => {
      const read = parseAcls(JSON.stringify(value));
      if (read.ok)
        expect(Object.keys(read.value.rules).every((action) => aclActionNames.includes(action as AclAction))).toBe(true);
      else expect(read.error).toMatch(/^[^\n]+$/);
    }),
  );
});
