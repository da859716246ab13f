import { expect, test } from "vitest";
import {
  addSession,
  addToken,
  changeInSession,
  namedTokens,
  nextExpiryMs,
  parseSsoRoles,
  removeUser,
  reviewAccess,
  revokeSession,
  withFrameworkSecretIssued,
  sessionsFor,
  setPassword,
  unexpired,
  validJoinTokens,
  withSsoUser,
  withTokenUses,
} from "./index.ts";

const password = { passwordSha256: "hash" };
const empty = { users: [{ name: "admin", role: "admin", groups: [], runAs: [], ...password }], joinTokens: [] };
const roles = parseSsoRoles("ops=admin, cn=dev,ou=shop=/shop,bank=/bank,staff=viewer");
const signOn = (state, groups, name = "Ann@example.com", subject = "1") =>
  withSsoUser(state, roles, { subject, name, groups }, password);
const token = { name: "ci", team: "shop", createdBy: "ann@example.com", createdAtMs: 0, expiresAtMs: 100 };
const withToken = addToken(signOn(empty, ["cn=dev,ou=shop", "staff"]).value, token, password).value;

test.each(["", "ops", "ops=root", "ops=admin,dev=shop", "dev=/Shop", "=admin"])("%j is not a list of roles", (text) => {
  expect(parseSsoRoles(text)).toBeUndefined();
});

test("a token lasts as long as its creator may act for the team", () => {
  const after = (...groups) => namedTokens(signOn(withToken, groups, "renamed").value).length;
  expect([after("cn=dev,ou=shop", "bank"), after("ops"), after("bank"), after("staff"), after()]).toEqual([1, 1, 0, 0, 0]);
});

test("single sign-on takes over no account, and does not replace the last local administrator", () => {
  expect(signOn(empty, ["staff"], "admin").error.code).toBe("conflict");
  expect(signOn(withToken, ["staff"], "ann@example.com", "2").error.code).toBe("conflict");
  expect(removeUser(signOn(empty, ["ops"]).value, "admin").error.code).toBe("conflict");
  for (const name of ["ann@example.com", "token/ci"])
    expect(setPassword(withToken, name, password, 0).error.code).toBe("forbidden");
});

test("removing an administrator revokes only its own join tokens", () => {
  const joinTokens = ["admin", "root@m1", "ann@example.com"].map((createdBy) => ({ id: createdBy, createdBy, expiresAtMs: 9 }));
  const state = removeUser({ ...signOn(withToken, ["ops"]).value, joinTokens }, "ann@example.com").value;
  expect([validJoinTokens(state, 0).map(({ id }) => id), namedTokens(state)]).toEqual([["admin", "root@m1"], []]);
});

test("an expired token stops working, frees its name, and is forgotten after a week", () => {
  expect([nextExpiryMs(withToken.users, 0), unexpired(withToken.users, 100).length]).toEqual([100, 2]);
  expect([99, 100].map((createdAtMs) => addToken(withToken, { ...token, createdAtMs }, password).ok)).toEqual([false, true]);
  const used = withTokenUses(withToken, [["token/ci", 7]], 10);
  expect(namedTokens(used)[0].lastUsedAtMs).toBe(7);
  expect(withTokenUses(used, [["token/ci", 7]], 200)).toBe(used);
  expect(namedTokens(withTokenUses(used, [], 8 * 86_400_000))).toEqual([]);
});

test("a user keeps its ten latest sessions, until they expire or its password is reset", () => {
  let state = empty;
  for (let i = 0; i < 12; i++) state = addSession(state, "admin", { id: i, createdAtMs: i, expiresAtMs: 100 + i });
  const ids = (from, nowMs, principal = "admin") =>
    sessionsFor(from, { principal, role: "viewer" }, nowMs)
      .map(({ id }) => id)
      .join();
  expect([ids(state, 20), ids(state, 110), ids(state, 20, "vera")]).toEqual(["2,3,4,5,6,7,8,9,10,11", "11", ""]);
  expect(ids(setPassword(state, "admin", password, 0).value, 20)).toBe("");
});

test("a token outlasts the expiry of its session, and a revoked session cannot finish creating one", () => {
  const user = token.createdBy;
  const create = (state) =>
    changeInSession(state, "s", (one) => addToken(one, { ...token, name: "new" }, { passwordSha256: "new" }));
  const created = create(addSession(withToken, user, { id: "s", createdAtMs: 0, expiresAtMs: 5 })).value;
  expect(namedTokens(addSession(created, user, { id: "next", createdAtMs: 9, expiresAtMs: 20 }))).toHaveLength(2);
  const { state, ended } = revokeSession(created, { id: "s", user }, 1, () => password);
  expect(ended).toEqual({ revoked: [{ kind: "token", name: "new" }], remaining: [{ kind: "token", name: "ci" }] });
  expect(create(state).error.code).toBe("forbidden");
});

const withRoles = (state, text) => ({ ...state, settings: { values: { "login.roles": text }, overrides: {}, history: [] } });
const accountsOf = ({ users }) => users.map(({ name, role, groups }) => [name, role, ...groups].join(" ")).slice(1);

test.each([
  ["cn=dev,ou=shop=/shop", ["ann@example.com deployer /shop", "token/ci deployer /shop"]],
  ["staff=/shop", ["ann@example.com deployer /shop", "token/ci deployer /shop"]],
  ["staff=viewer", ["ann@example.com viewer"]],
  ["ops=admin", []],
  [undefined, []],
])("after login.roles has become %j, the accounts are %j", (text, expected) => {
  expect(accountsOf(reviewAccess(withToken, withRoles(withToken, text)))).toEqual(expected);
});

test("an account whose groups are unknown ends with any rule that may have granted its role", () => {
  const admin = signOn(empty, ["ops"]).value;
  const old = withRoles(
    { ...admin, users: admin.users.map((user) => ({ ...user, ssoGroups: undefined })) },
    "ops=admin,x=admin,y=viewer",
  );
  const after = (text) => accountsOf(reviewAccess(old, withRoles(old, text)));
  expect([after("ops=admin,x=admin"), after("ops=admin,y=viewer")]).toEqual([["ann@example.com admin"], []]);
});

test("revoking a session replaces the framework secrets that it has fetched, and no others", () => {
  const spark = { name: "spark", role: "deployer", groups: [], framework: {}, passwordSha256: "old" };
  let state = { ...empty, users: [...empty.users, spark] };
  for (const id of ["s", "other"]) state = addSession(state, "admin", { id, createdAtMs: 0, expiresAtMs: 5 });
  for (const name of ["admin", "spark"]) state = withFrameworkSecretIssued(state, name, "s");
  const revoke = (id) => revokeSession(state, { id, user: "admin" }, 1, () => ({ passwordSha256: "new" }));
  expect(revoke("other").ended.revoked).toEqual([]);
  expect(revoke("s").ended.revoked).toEqual(["admin", "spark"].map((name) => ({ kind: "frameworkSecret", name })));
  expect(revoke("s").state.users).toMatchObject([{ passwordSha256: "hash", secretSalt: "s" }, { passwordSha256: "new" }]);
});

test("each team has its own token names", () => {
  const both = signOn(withToken, ["cn=dev,ou=shop", "bank"]).value;
  const state = addToken(both, { ...token, team: "bank" }, password).value;
  expect(namedTokens(state).map(({ name, team, principal }) => [name, team, principal])).toEqual([
    ["ci", "shop", "token/ci"],
    ["ci", "bank", "token/ci.bank"],
  ]);
  expect(addToken(state, { ...token, team: "bank" }, password).error.code).toBe("alreadyExists");
  expect(namedTokens(addToken(state, { ...token, name: "ci.bank" }, password).value)[2].principal).toBe("token/ci.bank.shop");
});
