import { expect, test } from "vitest";
import { decodeArchive, encodeArchive } from "../src/backup/archive.ts";
import { signedArchive } from "../src/backup/encrypted-keys.ts";
import { checkBackup } from "../src/backup/restore.ts";
import { seedFromBackup } from "../src/backup/seed.ts";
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

test("a password reset lists the user's tokens, which still work", async () => {
  const { a } = await withFakeZooKeeper();
  const root = a.client();
  const { password } = await root.addUser({ name: "dana", role: "deployer", groups: ["/shop"] });
  await a.client({ principal: "dana", secret: password }).call("POST /tokens", { body: { name: "ci" } });
  await root.call("POST /tokens", { body: { name: "other", team: "shop" } });
  expect((await root.resetPassword("dana")).remaining).toEqual([{ kind: "token", name: "ci" }]);
});
