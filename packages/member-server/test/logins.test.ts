import { expect, test } from "vitest";
import { decodeArchive, encodeArchive } from "../src/backup/archive.ts";
import { signedArchive } from "../src/backup/encrypted-keys.ts";
import { checkBackup } from "../src/backup/restore.ts";
import { seedFromBackup } from "../src/backup/seed.ts";
import { startIdentityProvider } from "./identity-provider.ts";
import { withFakeZooKeeper } from "./test-cluster.ts";

test("a session and a token cannot prolong themselves, and end with their user", async () => {
  const { a } = await withFakeZooKeeper();
  const ann = a.client({
    principal: "ann",
    secret: (await a.client().addUser({ name: "ann", role: "deployer", groups: ["/shop"] })).password,
  });
  const logIn = (client) => client.call("POST /sessions", { body: { client: "cli" } });
  const session = a.client({ principal: "ann", secret: (await logIn(ann)).secret });
  const { token } = await session.call("POST /tokens", { body: { name: "ci" } });
  const ci = a.client({ principal: "token/ci", secret: token.replace("token_ci_", "") });
  expect(await ci.whoami()).toMatchObject({ role: "deployer", teams: ["shop"] });
  const attempts = [
    () => logIn(session),
    () => logIn(ci),
    () => ci.resetPassword("token/ci"),
    () => ci.call("POST /tokens", { body: { name: "more" } }),
  ];
  for (const attempt of attempts) await expect(attempt()).rejects.toMatchObject({ status: 403 });
  const { id } = await logIn(a.client());
  await expect(ann.call("DELETE /sessions/{id}", { params: { id } })).rejects.toMatchObject({ code: "notFound" });
  expect((await ann.call("GET /tokens")).tokens).toMatchObject([{ name: "ci", lastUsedAtMs: expect.any(Number) }]);
  await a.client().removeUser("ann");
  for (const client of [session, ci]) await expect(client.whoami()).rejects.toMatchObject({ status: 401 });
  await a.client().call("GET /backup-passphrase");
  await expect
    .poll(() => a.auditLog)
    .toMatch(/cluster\/users","status":201,"on":\["ann"\].*GET \/v2\/cluster\/backup-passphrase/s);
});

test("a backup with an edited user is rejected, also without its signature", async () => {
  const { a } = await withFakeZooKeeper();
  const [keys, { state }] = [JSON.parse(a.read("clusterKeys")), a];
  const backup = await decodeArchive(
    await signedArchive({ createdAtMs: 1, state, marathon: new Map(), master: new Map() }, keys, "passphrase"),
  );
  const context = { keys, store: { current: state } };
  checkBackup(context, backup);
  const edited = { ...backup, state: { ...state, signsAllBackups: undefined, users: [{ ...state.users[0], name: "eve" }] } };
  for (const [sign, problem] of [
    [() => backup.signature.mac, "does not match"],
    [undefined, "is missing"],
  ]) {
    const archive = await encodeArchive(edited, sign);
    await expect(seedFromBackup(archive, "passphrase")).rejects.toThrow(problem);
    await expect(decodeArchive(archive).then((one) => checkBackup(context, one))).rejects.toThrow(problem);
  }
});

test("revoking a session revokes its tokens and lists the remaining access, and a logout keeps them", async () => {
  const { a } = await withFakeZooKeeper();
  const root = a.client();
  const ann = a.client({ principal: "ann", secret: (await root.addUser({ name: "ann", role: "admin" })).password });
  await root.addUser({ name: "dana", role: "deployer", groups: ["/shop"] });
  async function sessionWithToken(name: string) {
    const { id, secret } = await ann.call("POST /sessions", { body: { client: "cli" } });
    const client = a.client({ principal: "ann", secret });
    const { token } = await client.call("POST /tokens", { body: { name, team: "shop" } });
    return { id, client, token: a.client({ principal: `token/${name}`, secret: token.replace(`token_${name}_`, "") }) };
  }
  const [own, stolen] = [await sessionWithToken("own"), await sessionWithToken("stolen")];
  await own.client.call("DELETE /sessions/{id}", { params: { id: "current" } });
  const join = await stolen.client.call("POST /join-tokens", { body: { role: "master" } });
  await stolen.client.addUser({ name: "eve", role: "admin" });
  await stolen.client.resetPassword("dana");
  const result = await root.call("DELETE /sessions/{id}", { params: { id: stolen.id } });
  await expect(stolen.token.whoami()).rejects.toMatchObject({ status: 401 });
  expect(await own.token.whoami()).toMatchObject({ teams: ["shop"] });
  expect(JSON.stringify(await root.call("GET /join-tokens"))).not.toContain(join.id);
  expect([result.revoked, result.remaining].map((list) => list.map(({ kind, name }) => `${kind} ${name}`))).toEqual([
    ["token stolen", `joinToken ${join.id}`],
    ["user dana", "user eve", "token own"],
  ]);
});

test("a password reset suspends the user's tokens, until an administrator resumes them", async () => {
  const { a } = await withFakeZooKeeper();
  const root = a.client();
  const { password } = await root.addUser({ name: "dana", role: "deployer", groups: ["/shop"] });
  const { token } = await a.client({ principal: "dana", secret: password }).call("POST /tokens", { body: { name: "ci" } });
  const ci = a.client({ principal: "token/ci", secret: token.replace("token_ci_", "") });
  await root.call("POST /tokens", { body: { name: "other", team: "shop" } });
  const reset = await root.resetPassword("dana");
  expect(reset).toMatchObject({ suspended: [{ kind: "token", name: "ci" }], remaining: [] });
  const message = expect.stringContaining("mesolite token resume ci --team shop");
  await expect(ci.whoami()).rejects.toMatchObject({ status: 401, code: "suspended", message });
  await expect(a.client({ principal: "token/ci", secret: "guess" }).whoami()).rejects.toMatchObject({ code: "unauthenticated" });
  for (const file of ["acls", "agentCredentials"]) expect(a.read(file)).not.toContain("token/ci");
  const dana = a.client({ principal: "dana", secret: reset.password });
  expect((await dana.call("GET /tokens")).tokens.map(({ suspension }) => suspension?.reason)).toEqual([
    "passwordReset",
    undefined,
  ]);
  const body = { principals: ["token/ci"] };
  await expect(dana.call("POST /resume", { body })).rejects.toMatchObject({ status: 403 });
  expect(await root.call("POST /resume", { body })).toEqual({ resumed: ["token/ci"], suspended: [] });
  expect(await ci.whoami()).toMatchObject({ teams: ["shop"] });
});

test("a person whom the provider has removed loses sessions and tokens, and an outage changes nothing", async () => {
  const provider = await startIdentityProvider();
  const { a } = await withFakeZooKeeper();
  const settings = { issuer: provider.issuer, roles: "dev=/shop", check_seconds: "1" };
  const edits = Object.entries(settings).map(([key, value]) => ({ key: `login.${key}`, value }));
  await a.client().call("POST /settings/changes", { body: { edits } });
  const logIn = async () => a.client({ principal: "sam@example.com", secret: (await provider.signOn(a.client())).secret });
  const session = await logIn();
  const { token } = await session.call("POST /tokens", { body: { name: "ci" } });
  const ci = a.client({ principal: "token/ci", secret: token.replace("token_ci_", "") });
  const codeOf = (client) =>
    client.whoami().then(
      () => "ok",
      ({ code }) => code,
    );
  const slowly = { timeout: 30_000 };
  await expect.poll(() => provider.refreshes, slowly).toBeGreaterThan(1);
  const archive = await encodeArchive({
    createdAtMs: 1,
    encryptedKeys: "",
    state: a.state,
    marathon: new Map(),
    master: new Map(),
  });
  expect(JSON.stringify((await decodeArchive(archive)).state)).not.toContain("ssoRefreshToken");

  provider.failure = [503, "temporarily_unavailable"];
  await expect.poll(async () => (await a.client().machine()).warnings, slowly).toMatchObject([{ code: "ssoFailing" }]);
  provider.failure = undefined;
  provider.groups = undefined;
  await expect(logIn()).rejects.toThrow("sent no list");
  expect([await codeOf(session), await codeOf(ci)]).toEqual(["ok", "ok"]);

  provider.failure = [400, "invalid_grant"];
  await expect.poll(() => codeOf(ci), slowly).toBe("suspended");
  [provider.failure, provider.groups] = [undefined, ["dev"]];
  await logIn();
  expect([await codeOf(session), await codeOf(ci)]).toEqual(["unauthenticated", "ok"]);
});
