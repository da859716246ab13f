import { expect, test } from "vitest";
import { groupsWithoutPolicy } from "./app-policy.ts";
import type { Acls } from "./decide.ts";
import { parseAcls } from "./parse-acls.ts";

function aclsOf(file: object): Acls {
  const acls = parseAcls(JSON.stringify(file));
  if (!acls.ok) throw new Error(acls.error);
  return acls.value;
}

const valid = { apps: ["/eng/%"], users: ["eng"] };

test.each<[unknown, string]>([
  [{}, '"app_policies" must be a list'],
  [[null], 'policy 1 of "app_policies": expected an object'],
  [[valid, { ...valid, host_path: [] }], 'policy 2 of "app_policies": unknown field "host_path": did you mean host_paths or'],
  [[{ users: ["eng"] }], '"apps" must list at least one'],
  [[{ ...valid, apps: ["eng"] }], '"eng" is not a valid app or group ID'],
  [[{ apps: ["/eng/%"] }], '"users" must list at least one'],
  [[{ ...valid, users: "eng" }], '"users" must be a list of strings'],
  [[{ ...valid, users: ["eng-%"] }], '"users" contains the invalid value "eng-%"'],
  [[{ ...valid, host_paths: ["srv"] }], '"host_paths" contains the invalid value "srv"'],
  [[{ ...valid, host_paths: ["/srv/eng%"] }], '"host_paths" contains the invalid value "/srv/eng%"'],
  [[{ ...valid, local_fetches: ["/srv/../etc"] }], '"local_fetches" contains the invalid value "/srv/../etc"'],
  [[{ ...valid, external_volumes: ["eng-*"] }], '"external_volumes" contains the invalid value "eng-*"'],
  [[{ ...valid, privileged: "no" }], '"privileged" must be true or false'],
  [[{ ...valid, role: "*" }], '"role" must be the name of a role'],
  [[{ ...valid, preemptible: true }], '"preemptible" requires "role"'],
  [[{ ...valid, default_user: "root" }], '"default_user" must be one of "users"'],
  [[{ ...valid, container_root: true }], '"container_root" requires "default_user"'],
  [[{ ...valid, task_limits: { cpus: "8" } }], '"task_limits" must give an amount'],
  [[{ ...valid, unrestricted: true }], '"unrestricted" cannot be combined with "users"'],
])("app_policies %j is rejected", (app_policies, error) => {
  expect(() => aclsOf({ app_policies })).toThrow(error);
});

test("only principals that are limited to some ids need a policy", () => {
  const rule = (principals: object, apps: object) => ({ principals, apps });
  const admin = rule({ values: ["olga"] }, { type: "ANY" });
  expect(groupsWithoutPolicy(aclsOf({}))).toEqual([]);
  expect(groupsWithoutPolicy(aclsOf({ permissive: false, create_apps: [admin], update_apps: [admin] }))).toEqual([]);
  const exceptOps = [admin, rule({ type: "NONE" }, { values: ["/ops/%"] })];
  expect(groupsWithoutPolicy(aclsOf({ create_apps: exceptOps, update_apps: exceptOps }))).toEqual(["/%"]);
});
