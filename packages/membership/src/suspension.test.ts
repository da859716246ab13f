import { parseCredentials } from "@mesolite/http-api";
import { expect, test } from "vitest";
import {
  addTeam,
  addToken,
  addUser,
  changeTeam,
  checkDowngrade,
  checkJoinToken,
  removeUser,
  renderMasterCredentials,
  resumeAccess,
  reviewAccess,
  setPassword,
  suspensionWarnings,
  teamsOf,
  withKnownWithdrawals,
  withoutUnconfirmed,
  withRebuiltAccess,
  withRestoredAccess,
  withSsoCheck,
  withSsoLogin,
} from "./index.ts";

const password = { passwordSha256: "0".repeat(64) };
const apply = (state, ...changes) => changes.reduce((one, change) => reviewAccess(one, change(one).value), state);
const user =
  (name, role, ...groups) =>
  (state) =>
    addUser(state, { name, role, groups }, password);
const without = (name) => (state) => removeUser(state, name);
const token = (name, createdBy) => (state) =>
  addToken(state, { name, team: "shop", createdBy, createdAtMs: 0, expiresAtMs: 1e15 }, password);
const withRoles = (text) => (state) => ({
  value: { ...state, settings: { values: { "login.roles": text }, overrides: {}, history: [] } },
});
const accounts = ({ users }) =>
  users.map(({ name, role, groups, suspension }) => [name, role, ...groups, suspension?.reason ?? []].flat().join(" "));
const suspended = (state) => accounts({ users: state.users.filter(({ suspension }) => suspension) });
const base = apply({ users: [], joinTokens: [] }, user("admin", "admin"), user("ann", "deployer", "/shop"), token("ci", "ann"));

test("a restore returns no role, team, permission or token that was withdrawn, and removed users only suspended", () => {
  const backup = apply(
    base,
    ...[user("leaver", "admin"), user("lowered", "admin"), user("spark", "framework", "/shop"), token("old", "admin")],
    (state) => changeTeam(state, "shop", { policy: { host_paths: ["/srv"] }, weight: 3 }),
  );
  const current = apply(
    backup,
    ...["leaver", "lowered", "spark", "token/old", "ann"].map(without),
    ...[user("lowered", "viewer"), user("ann", "deployer", "/bank"), user("newer", "viewer"), user("caller", "admin")],
    (state) => changeTeam(state, "shop", { policy: { host_paths: null }, weight: 1 }),
    (state) => addTeam(state, { name: "unused" }),
  );
  const restored = withRestoredAccess(current, backup, "caller", 5);
  expect(accounts(restored)).toEqual([
    ...["admin admin", "lowered viewer", "ann deployer /bank", "caller admin"],
    ...["leaver admin withdrawn", "spark deployer withdrawn"],
  ]);
  expect(teamsOf(restored).map(({ name, weight, policy }) => [name, weight, policy])).toEqual(
    teamsOf(current).flatMap(({ name, policy }) => (name === "unused" ? [] : [[name, name === "shop" ? 3 : 1, policy]])),
  );
  expect(withRestoredAccess(restored, backup, "caller", 9)).toEqual(restored);
  expect(suspended(resumeAccess(restored, { all: true }, 9).value)).toHaveLength(2);
  expect(suspended(resumeAccess(restored, { principals: ["spark"] }, 9).value)).toEqual(["leaver admin withdrawn"]);
  expect(removeUser(apply(restored, without("caller")), "admin").error.message).toContain("last user");
});

test("a rebuild suspends every account, and --all resumes only what nothing else speaks against", () => {
  const backup = apply(base, user("leaver", "admin"), token("second", "admin"), (state) =>
    setPassword(state, "ann", password, 1),
  );
  const rebuilt = withRebuiltAccess(backup, 5);
  expect(suspended(rebuilt)).toHaveLength(5);
  expect(suspensionWarnings(rebuilt)[0].text).toMatch(/4 users and tokens.*user resume --all/);
  const known = withKnownWithdrawals(rebuilt, apply(backup, without("leaver")).users);
  const resumed = resumeAccess(known, { all: true }, 9).value;
  expect(suspended(resumed)).toEqual(["token/ci deployer /shop passwordReset", "leaver admin withdrawn"]);
  expect(suspensionWarnings(resumed)).toEqual([]);
  expect(accounts(setPassword(rebuilt, "admin", password, 9).value)[0]).toBe("admin admin");
  expect(
    [{}, { all: true, principals: ["ann"] }, { principals: ["ann", "x"] }].map((one) => resumeAccess(rebuilt, one, 9).error.code),
  ).toEqual(["invalidField", "invalidField", "notFound"]);
});

test("a suspended account has no secret for frameworks, admits no machine, and blocks a rollback to 0.5.0", () => {
  const joinToken = { id: "1", secretSha256: "s", role: "agent", createdBy: "admin", expiresAtMs: 99 };
  const state = { ...withRebuiltAccess(base, 5), joinTokens: [joinToken] };
  const file = renderMasterCredentials({ users: state.users, serviceHashes: {} }, {}, new Map([["ann", ["secret"]]]));
  expect(parseCredentials(file).value.get("ann")).toEqual({
    sha256: password.passwordSha256,
    suspension: expect.stringContaining("mesolite user resume ann"),
  });
  expect(checkJoinToken(state, joinToken, "agent", 9).error.message).toContain("suspended");
  const rollBack = (from, to) => checkDowngrade(from, { isRollback: true }, { steps: [{ from: "0.7.0", to }] }).ok;
  expect([rollBack(state, "0.5.0+6dfa721"), rollBack(state, "0.6.0"), rollBack(base, "0.5.0")]).toEqual([false, true, true]);
});

const sam = { subject: "1", name: "sam@example.com", groups: ["dev"], addresses: ["sam@example.com", "@example.com"] };
const logIn =
  (claims, nowMs = 0) =>
  (state) =>
    withSsoLogin(state, { ...sam, ...claims }, { password, refreshToken: "r1", nowMs });
const withSam = (roles) => apply(base, withRoles(roles), logIn({}), token("sams", sam.name));
const ofSam = (state) => accounts(state).slice(3);
const active = ["sam@example.com deployer /shop", "token/sams deployer /shop"];
const held = active.map((text) => `${text} provider`);

test.each([
  ["dev=/shop", { groups: undefined }],
  ["dev=/shop,@example.com=viewer", { groups: undefined }],
  ["Sam@Example.com=/shop", { addresses: undefined }],
])("with the rules %s, a login with %o is refused", (roles, claims) => {
  expect(logIn(claims)(withSam(roles)).error).toMatchObject({ code: "forbidden", message: expect.stringContaining("sent no") });
});

test("roles follow the address and the domain, without any groups", () => {
  const roles = withRoles("ops=admin,sam@example.com=/shop,@example.com=viewer");
  const as = (addresses) => ofSam(apply(base, roles, logIn({ groups: undefined, addresses })));
  expect([as(sam.addresses), as(["eve@example.com", "@example.com"]), as(["sam@example.org", "@example.org"]), as()]).toEqual([
    [active[0]],
    ["sam@example.com viewer"],
    [],
    [],
  ]);
  expect(ofSam(apply(withSam("sam@example.com=/shop"), withRoles("@example.com=viewer")))).toEqual(["sam@example.com viewer"]);
});

test("the provider's rejection suspends a person with their tokens, until it confirms the person again", () => {
  const state = withSam("dev=/shop,staff=viewer");
  const check = (from, result, nowMs = 50) => withSsoCheck(from, "r1", { refreshToken: "r1", ...result }, nowMs);
  const rejected = check(state, { isRejected: true, refreshToken: undefined });
  const ungrouped = check(state, { identity: { ...sam, groups: [] } });
  expect([rejected, ungrouped].map(ofSam)).toEqual([held, held]);
  expect([apply(rejected, logIn({})), check(ungrouped, { identity: sam })].map(ofSam)).toEqual([active, active]);
  expect(ofSam(check(state, { identity: { ...sam, groups: ["staff"] } }))).toEqual(["sam@example.com viewer"]);
  expect(withSsoCheck(state, "replaced", { isRejected: true }, 50)).toBe(state);

  const later = (result) => ofSam(withoutUnconfirmed(check(state, result), 100, 101));
  const unconfirmed = [{}, { identity: { ...sam, groups: undefined } }, { identity: { ...sam, subject: "2" } }];
  expect([{ identity: sam }, ...unconfirmed].map(later)).toEqual([active, held, held, held]);
  expect(withoutUnconfirmed(state, 100, 100)).toBe(state);
});

test("after a rebuild, single sign-on lets nobody in until its rules are resumed", () => {
  const rebuilt = withRebuiltAccess(withSam("dev=/shop,ops=admin"), 5);
  const newcomer = (subject) => logIn({ subject, name: `eve${subject}`, groups: ["ops"] });
  const state = apply(rebuilt, logIn({ groups: ["ops"] }), newcomer("2"));
  expect(suspended(state)).toHaveLength(6);
  expect(suspended(apply(state, (one) => resumeAccess(one, { all: true }, 9), newcomer("3")))).toEqual([]);
});
