import type { UserRequest } from "@mesolite/api";
import type { Result } from "@mesolite/base";
import { groupsWithoutPolicy, parseAcls } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { renderAcls } from "./access.ts";
import type { ClusterState } from "./cluster-state.ts";
import type { Refusal } from "./refusal.ts";
import { addUser, removeUser, setPassword, userLimits } from "./users.ts";

const initial: ClusterState = {
  format: 1,
  revision: 1,
  clusterId: "id",
  name: "test",
  nextZooKeeperId: 2,
  machines: [],
  removedIds: [],
  users: [{ name: "admin", role: "admin", groups: [], runAs: [], passwordSha256: "old" }],
  joinTokens: [],
};

function accepted(result: Result<ClusterState, Refusal>): ClusterState {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

const deployer = (more: Partial<UserRequest>): UserRequest => ({ name: "ann", role: "deployer", groups: ["/shop"], ...more });

test("a deployer gets absolute groups, and the Unix user nobody by default", () => {
  const { users } = accepted(addUser(initial, deployer({ groups: ["shop/", "/shop", "/a/b"] }), { passwordSha256: "hash" }));
  expect(users[1]).toEqual({
    name: "ann",
    role: "deployer",
    groups: ["/shop", "/a/b"],
    runAs: ["nobody"],
    passwordSha256: "hash",
  });
});

test.each<[Partial<UserRequest>, string]>([
  [{ name: "admin" }, "already exists"],
  [{ name: "marathon" }, "reserved"],
  [{ name: "root@a" }, "reserved"],
  [{ name: "machine/a" }, "not a valid user name"],
  [{ name: "a:b" }, "not a valid user name"],
  [{ name: "" }, "not a valid user name"],
  [{ groups: [] }, "at least one group"],
  [{ groups: ["/"] }, "root group"],
  [{ groups: ["/%"] }, "not a valid group"],
  [{ groups: ["/shop/../bank"] }, "not a valid group"],
  [{ runAs: ["root"] }, "cannot run as root"],
  [{ runAs: ["00"] }, "cannot run as root"],
  [{ runAs: ["1001:0"] }, "cannot run as root"],
  [{ runAs: ["%"] }, "not a valid Unix user"],
  [{ runAs: ["1001"] }, "not a valid Unix user"],
  [{ role: "viewer" }, "Only a deployer"],
])("rejects a user with %j", (more, message) => {
  expect(addUser(initial, deployer(more), { passwordSha256: "hash" })).toMatchObject({
    error: { message: expect.stringContaining(message) },
  });
});

test("the last administrator cannot be removed", () => {
  expect(removeUser(initial, "admin")).toMatchObject({ error: { code: "conflict" } });
  const two = accepted(addUser(initial, { name: "olga", role: "admin" }, { passwordSha256: "hash" }));
  expect(accepted(removeUser(two, "admin")).users.map(({ name }) => name)).toEqual(["olga"]);
  expect(removeUser(two, "eve")).toMatchObject({ error: { code: "notFound" } });
});

test("a new password replaces only that of its user", () => {
  const two = accepted(addUser(initial, deployer({}), { passwordSha256: "first" }));
  expect(accepted(setPassword(two, "ann", { passwordSha256: "second" })).users.map((user) => user.passwordSha256)).toEqual([
    "old",
    "second",
  ]);
  expect(setPassword(two, "eve", { passwordSha256: "second" })).toMatchObject({ error: { code: "notFound" } });
});

test("the ACLs of a cluster with the maximum number of users are valid", () => {
  let state = initial;
  for (let i = 1; i < userLimits.users; i++)
    state = accepted(addUser(state, deployer({ name: `u${i}`, groups: [`/a${i}`, `/teams/b${i}`] }), { passwordSha256: "hash" }));
  expect(addUser(state, { name: "vera", role: "viewer" }, { passwordSha256: "hash" })).toMatchObject({
    error: { code: "limitReached" },
  });
  const acls = parseAcls(renderAcls({ users: state.users, masters: [] }));
  expect(acls.ok && groupsWithoutPolicy(acls.value)).toEqual([]);
});

test("deployers whose groups overlap need a Unix user in common", () => {
  const add = (state: ClusterState, name: string, group: string, ...runAs: string[]) =>
    addUser(state, deployer({ name, groups: [group], runAs }), { passwordSha256: "hash" });
  const state = accepted(add(initial, "ann", "/shop/api", "api"));
  for (const group of ["/shop", "/shop/api", "/shop/api/v1"])
    expect(add(state, "bob", group, "shop")).toMatchObject({
      error: { code: "conflict", message: expect.stringContaining("ann has api") },
    });
  expect([add(state, "bob", "/shop", "shop", "api").ok, add(state, "bob", "/shop/api-2", "shop").ok]).toEqual([true, true]);
});
