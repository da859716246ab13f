import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { operatorToken } from "@mesolite/http-api";
import { expect, onTestFinished, test } from "vitest";
import { can } from "./can.ts";

const rules = {
  permissive: false,
  run_tasks: [
    { principals: { values: ["marathon"] }, users: { values: ["alice"] } },
    { principals: { type: "NONE" }, users: { values: ["root"] } },
  ],
  drain_agents: [{ principals: { type: "ANY" }, agents: { type: "ANY" } }],
};

/** Returns a token for the principal. `can` does not verify the signature. */
function tokenOf(principal: string): string {
  return operatorToken({ principal, audience: "a", endSec: 1 }, { algorithm: "HS256", sign: () => new Uint8Array(32) });
}

function ask(question: string, text = JSON.stringify(rules)): ReturnType<typeof can> {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-can-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const acls = join(dir, "acls.json");
  writeFileSync(acls, text);
  const [principal = "", action = "", object = "ANY"] = question.split(" ");
  return can({ principal, action, object, acls });
}

test.each([
  [
    "marathon run_tasks alice",
    0,
    'yes: rule 1 of run_tasks, {"principals":{"values":["marathon"]},"users":{"values":["alice"]}}\n',
  ],
  [
    `${tokenOf("marathon")} run_tasks alice`,
    0,
    'yes: rule 1 of run_tasks, {"principals":{"values":["marathon"]},"users":{"values":["alice"]}}\n',
  ],
  ["marathon run_tasks root", 1, 'no: rule 2 of run_tasks, {"principals":{"type":"NONE"},"users":{"values":["root"]}}\n'],
  ["ann run_tasks alice", 1, 'no: no run_tasks rule matches, and "permissive" is false\n'],
  ["ANY drain_agents", 0, 'yes: rule 1 of drain_agents, {"principals":{"type":"ANY"},"agents":{"type":"ANY"}}\n'],
])("%s: %d", (question, exitStatus, text) => {
  expect(ask(question)).toEqual({ text, exitStatus });
});

test.each([
  ["ann run_task alice", "{}", 'mesolite can: unknown action "run_task": did you mean run_tasks?'],
  ["ann fly moon", "{}", 'mesolite can: unknown action "fly": see mesolite can --help for a list of actions'],
  ["ann update_apps eng/web", "{}", 'mesolite can: "eng/web" is not a valid app or group ID: expected an ID such as /eng/web'],
  ["ann get_endpoints /state", "{}", 'mesolite can: the path "/state" cannot be used in a rule'],
  ["ann run_tasks alice", '{"run_task":[]}', 'acls.json: unknown action "run_task": did you mean run_tasks?'],
])("%s with %s is a usage error, not a denial", (question, text, message) => {
  expect(() => ask(question, text)).toThrow(
    expect.objectContaining({ message: expect.stringContaining(message), exitStatus: 2 }),
  );
});

test("names a missing ACL file", () => {
  const question = { principal: "ann", action: "run_tasks", object: "alice", acls: "/no/acls.json" };
  expect(() => can(question)).toThrow(/^mesolite can: --acls=\/no\/acls\.json: cannot read the file: ENOENT/);
});

test("a permissive file does not grant private keys", () => {
  expect(ask("proxy fetch_certificate_keys external", "{}")).toEqual({
    exitStatus: 1,
    text: "no: no fetch_certificate_keys rule matches, and this action requires one\n",
  });
});
