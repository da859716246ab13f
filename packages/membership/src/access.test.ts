import {
  type AclAction,
  aclActionNames,
  type Acls,
  allowsSome,
  appPolicyOf,
  decide,
  groupsWithoutPolicy,
  parseAcls,
  parseCredentials,
} from "@mesolite/http-api";
import { expect, test } from "vitest";
import { renderAcls } from "./access.ts";
import { defaultPorts, type MachineView, type UserRecord } from "./cluster-state.ts";
import { renderHttpCredentials, renderMasterCredentials } from "./credential-files.ts";

const hash = (digit: string): string => digit.repeat(64);

function user(name: string, role: UserRecord["role"], groups: string[] = [], runAs: string[] = []): UserRecord {
  return { name, role, groups, runAs, passwordSha256: hash("1") };
}

const view: Pick<MachineView, "masters"> & Parameters<typeof renderHttpCredentials>[0] = {
  users: [
    user("admin", "admin"),
    user("vera", "viewer"),
    user("ann", "deployer", ["/shop"], ["shop", "web"]),
    user("bob", "deployer", ["/shop/api", "/shop-2"], ["api", "web"]),
  ],
  masters: [{ id: "1", name: "a", role: "master", ip: "10.0.0.1", ports: defaultPorts, state: "member", joinedAtMs: 0 }],
  serviceHashes: { marathon: [hash("2")], "root@a": [hash("3")] },
};

function parsedAcls(): Acls {
  const parsed = parseAcls(renderAcls(view));
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

const acls = parsedAcls();
const may = (principal: string, action: AclAction, object?: string): boolean =>
  decide(acls, { principal, action, object }).isAllowed;
const actionsOf = (principal: string | undefined): AclAction[] =>
  aclActionNames.filter((action) => allowsSome(acls, principal, action));
const changesOf = (principal: string): AclAction[] => actionsOf(principal).filter((action) => !/^(view|get)_/.test(action));

test("administrators may do everything, and unknown principals nothing", () => {
  for (const principal of ["admin", "root@a"]) expect(aclActionNames.filter((action) => !may(principal, action))).toEqual([]);
  for (const principal of ["root@b", "machine", "eve", undefined]) expect(actionsOf(principal)).toEqual([]);
});

test("a viewer can only read", () => {
  expect(changesOf("vera")).toEqual([]);
  expect(may("vera", "view_apps", "/any/app")).toBe(true);
  // This endpoint changes the log level, although its permission is `get_endpoints`.
  expect(may("vera", "get_endpoints", "/logging/toggle")).toBe(false);
});

test("a machine can only register its agent, fetch artifacts, and serve DNS and the proxy", () => {
  expect(actionsOf("machine/b")).toEqual([
    "view_frameworks",
    "view_tasks",
    "register_agents",
    "view_marathon",
    "watch_services",
    "fetch_certificate_keys",
  ]);
});

test("a deployer is limited to its groups and their tasks", () => {
  const ids = ["/shop", "/shop/web", "/shop/api/v1", "/shop-2/web", "/shopping", "/"];
  expect(ids.filter((id) => may("ann", "update_apps", id))).toEqual(["/shop", "/shop/web", "/shop/api/v1"]);
  for (const action of changesOf("ann")) expect([action, may("ann", action, "root")]).toEqual([action, false]);
  expect(["group:/shop", "role:shop", "shop"].map((name) => may("ann", "access_sandboxes", name))).toEqual([true, true, false]);
  expect(may("bob", "access_sandboxes", "role:shop")).toBe(false);
});

test("every ID that a deployer can change has a policy with only that deployer's Unix users", () => {
  expect(groupsWithoutPolicy(acls)).toEqual([]);
  const usersOf = (id: string): readonly string[] | undefined => appPolicyOf(acls, id)?.policy.users;
  expect(["/shop", "/shop/web", "/shop/api/v1", "/shop-2/web", "/infra/db"].map(usersOf)).toEqual([
    ["shop", "web"],
    ["shop", "web"],
    ["web"],
    ["api", "web"],
    undefined,
  ]);
});

test("only the master's credentials contain plain secrets", () => {
  const ofMaster = parseCredentials(renderMasterCredentials(view, { "machine/a": ["plain"], marathon: ["also"] }));
  expect(ofMaster.ok && Object.fromEntries(ofMaster.value)).toMatchObject({
    "machine/a": "plain",
    marathon: "also",
    ann: { sha256: hash("1") },
  });
  const ofMarathon = parseCredentials(renderHttpCredentials(view, { "machine/a": [hash("4")] }));
  expect(ofMarathon.ok && Object.fromEntries(ofMarathon.value)).toMatchObject({
    "machine/a": { sha256: hash("4") },
    marathon: { sha256: hash("2") },
    "root@a": { sha256: hash("3") },
  });
});
