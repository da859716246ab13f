import type { TeamRequest, UserRequest } from "@mesolite/api";
import type { Result } from "@mesolite/base";
import { aclActionNames, allowsSome, appPolicyOf, decide, groupsWithoutPolicy, parseAcls } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { renderAcls } from "./access.ts";
import { userOf } from "./accounts.ts";
import { type ClusterState, defaultPorts } from "./cluster-state.ts";
import { addTeam, changeTeam, removeTeam } from "./teams.ts";
import { addUser, removeUser } from "./users.ts";
import { validateClusterState } from "./validate.ts";

function valueOf<T>(result: Result<T, unknown>): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

const passwordSha256 = "1".repeat(64);
const deployer = (name: string, group: string, ...runAs: string[]) =>
  ({ name, role: "deployer", groups: [group], runAs, passwordSha256 }) as const;

/** A document in the format of the releases without teams. */
const released = valueOf(
  validateClusterState({
    format: 1,
    revision: 1,
    clusterId: "id",
    name: "test",
    nextZooKeeperId: 2,
    removedIds: [],
    joinTokens: [],
    machines: [
      {
        id: "1",
        name: "a",
        role: "master",
        ip: "10.0.0.1",
        ports: defaultPorts,
        state: "member",
        joinedAtMs: 0,
        keySha256: passwordSha256,
      },
    ],
    users: [deployer("ann", "/shop", "shop", "api"), deployer("bob", "/shop/api", "api"), deployer("cy", "/lab/x", "x")],
  }),
);

const aclsOf = ({ users, teams = [] }: ClusterState) => valueOf(parseAcls(renderAcls({ users, teams, masters: [] })));
const policyOf = (state: ClusterState, id: string) => appPolicyOf(aclsOf(state), id)?.policy;
const withUser = (state: ClusterState, user: UserRequest) =>
  valueOf(validateClusterState(valueOf(addUser(state, user, { passwordSha256 }))));
const rolesOf = (state: ClusterState, principal: string) =>
  ["*", "shop", "shop/spark", "shopping", "lab"].filter(
    (object) => decide(aclsOf(state), { principal, action: "register_frameworks", object }).isAllowed,
  );

test("the groups of an earlier release keep their policies, also without their deployers", () => {
  const abandoned = ["ann", "bob", "cy"].reduce((state, name) => valueOf(removeUser(state, name)), released);
  const changed = withUser(valueOf(changeTeam(released, "lab", { weight: 2 })), deployer("dan", "/shop"));
  for (const state of [released, abandoned, changed]) {
    const policies = ["/shop/web", "/shop/api/v1", "/lab/x/a", "/lab/db"].map((id) => policyOf(state, id));
    expect(policies.map((policy) => policy?.users)).toEqual([["shop", "api"], ["api"], ["x"], undefined]);
    expect(policies.filter((policy) => policy?.container_root)).toEqual([]);
  }
});

test("a deployer has a policy even if the stored teams lack one", () => {
  const state = valueOf(addTeam(released, { name: "data" }));
  const users = [...state.users, deployer("dan", "/lab", "x"), deployer("eve", "/blog", "blog")];
  expect(groupsWithoutPolicy(aclsOf({ ...state, users }))).toEqual([]);
});

test("reading a document stores the teams that its deployers imply, and keeps a number that a rollback accepts", () => {
  expect(released.teams?.find(({ name }) => name === "shop")).toMatchObject({ policy: {}, subgroups: { "/shop/api": ["api"] } });
  expect([released.format, released.network?.isolatesByDefault]).toEqual([1, false]);
  expect(valueOf(validateClusterState(released))).toEqual(released);
});

test("the first deployer of a group creates its team, and a later one gets the team's Unix users", () => {
  const state = withUser(withUser(released, deployer("dan", "/data", "etl")), deployer("eve", "/data/reports"));
  expect(policyOf(state, "/data/reports/a")).toMatchObject({ role: "data", default_user: "etl", container_root: true });
  expect(state.users.at(-1)?.runAs).toEqual(["etl"]);
});

test("a change replaces only the settings that it names", () => {
  const policy = { hosts: ["a.example"], host_paths: ["/srv"] };
  const added = valueOf(addTeam(released, { name: "data", limit: { cpus: 4 }, preemptible: true, policy }));
  const state = valueOf(changeTeam(added, "data", { weight: 2, policy: { hosts: null, container_root: false } }));
  expect(state.teams?.[0]?.policy).toEqual({ host_paths: ["/srv"], private_tmp: true });
  expect(state.teams?.[0]?.pending).toEqual(["limit", "weight"]);
  expect(policyOf(state, "/data/a")).toMatchObject({ preemptible: true, task_limits: { cpus: 4 } });
});

test("the accounts follow their team's new Unix users", () => {
  const state = valueOf(changeTeam(released, "shop", { runAs: ["web"] }));
  expect(policyOf(state, "/shop/web")?.users).toEqual(["web"]);
  expect(["/shop/web", "/shop/api/v1"].map((id) => policyOf({ ...state, teams: [] }, id)?.users)).toEqual([
    ["web", "api"],
    ["api"],
  ]);
});

test("only the members of a whole team can register frameworks, and a framework account can do nothing else", () => {
  const state = withUser(released, { name: "spark", role: "framework", groups: ["/shop"] });
  for (const name of ["ann", "spark"]) expect(rolesOf(state, name)).toEqual(["shop", "shop/spark"]);
  for (const name of ["bob", "cy"]) expect(rolesOf(state, name)).toEqual([]);
  const acls = aclsOf(state);
  expect(aclActionNames.filter((action) => /_apps|nested|^update/.test(action) && allowsSome(acls, "spark", action))).toEqual([]);
  expect(state.users.at(-1)).toMatchObject({ role: "deployer", groups: [], runAs: [] });
  expect(state.users.map(userOf).at(-1)).toMatchObject({ role: "framework", groups: ["/shop"] });
});

test("a framework account without a group gets its own strict team, and never that of others", () => {
  const policy = policyOf(withUser(released, { name: "air_flow", role: "framework" }), "/air-flow");
  expect([policy?.role, policy?.users, policy?.container_root]).toEqual(["air-flow", ["nobody"], undefined]);
  expect(() => withUser(released, { name: "shop", role: "framework" })).toThrow("--group /shop");
  expect(() => withUser(released, { name: "f", role: "framework", groups: ["/shop/api"] })).toThrow("whole team");
});

test.each<[object, string]>([
  [{ name: "shop" }, "already exists"],
  ...["", "*", "a/b", "..", "Data"].map((name): [object, string] => [{ name }, "not a valid team name"]),
  [{ guarantee: { cpus: 8 }, limit: { cpus: 4 } }, "exceeds the limit"],
  [{ limit: { cpu: 1 } }, "Use cpus"],
  [{ limit: { ports: 1 } }, "cannot have the resource"],
  [{ limit: { cpus: 1e13 } }, "at most"],
  [{ limits: { cpus: 1 } }, "not a setting"],
  [{ weight: 0 }, "weight"],
  [{ runAs: [] }, "at least one"],
  [{ runAs: ["root"] }, "cannot run as root"],
  [{ policy: { unrestricted: true } }, "not a setting"],
  [{ policy: { host_paths: ["srv"] } }, "absolute path"],
])("rejects a team with %j", (more, message) => {
  expect(() => valueOf(addTeam(released, { name: "data", ...more } as TeamRequest))).toThrow(message);
});

test("a team can be removed only without members", () => {
  expect(() => valueOf(removeTeam(released, "shop"))).toThrow("ann, bob");
  expect(policyOf(valueOf(removeTeam(valueOf(removeUser(released, "cy")), "lab")), "/lab/x/a")).toBeUndefined();
});

test("a disk limit from an earlier release is enforced only after it is set again", () => {
  const added = valueOf(addTeam(released, { name: "data", limit: { disk: 200 } }));
  const old = { ...added, teams: added.teams.map((team) => ({ ...team, enforcesDiskLimit: undefined })) };
  const isEnforced = (change) => policyOf(valueOf(changeTeam(old, "data", change)), "/data/a").enforces_disk_limit;
  expect(policyOf(added, "/data/a").enforces_disk_limit).toBe(true);
  expect([{ limit: { disk: 200, cpus: 1 } }, { limit: { disk: 300 } }, { enforcesDiskLimit: true }].map(isEnforced)).toEqual([
    undefined,
    true,
    true,
  ]);
});
