/**
 * An encrypted backup of a cluster from `init` of 6dfa721d8 (0.5.0), and the responses of that cluster. It had a project with variables,
 * a stopped preview, a resident app and a run with an output. Its keys protect nothing.
 */
import { readFileSync } from "node:fs";
import { openWithPassphrase } from "@mesolite/member-server";
import { SecretBox } from "@mesolite/service";
import { expect, test } from "vitest";
import { Catalog } from "../../packages/marathon-server/src/artifacts/catalog.ts";
import { FakeCluster } from "../../packages/marathon/test/fake-cluster.ts";
import { World } from "../../packages/master/test/kit/world.ts";
import { secretKeyOf } from "../../packages/member-server/src/machine/derived-secrets.ts";

const read = (name) => readFileSync(new URL(`fifth-release/${name}`, import.meta.url));
const { backup, keys } = await openWithPassphrase(read("cluster.backup"), "correct horse");
// Only agents know the omitted fields.
const { "/v2/artifacts": stored, ...responses } = JSON.parse(read("responses.json").toString(), (key, value) =>
  ["usedMiB", "files", "encryption"].includes(key) ? undefined : value,
);

function opened() {
  const box = new SecretBox(secretKeyOf(keys));
  const c = new FakeCluster([], { secretKeyId: box.keyId });
  for (const [key, value] of backup.marathon) c.store.set(key, value);
  c.seal = {
    keyId: box.keyId,
    encrypt: (value, name) => box.encrypt(value, name),
    decrypt: (sealed, name) => box.decrypt(Buffer.from(sealed, "base64"), name),
  };
  return Object.assign(c, { nowMs: backup.createdAtMs, hasMaster: false }).start();
}

test.each(Object.keys(responses))("%s has what 0.5.0 stored", (path) => {
  expect(opened().http("GET", path).json).toMatchObject(responses[path]);
});

test("the stopped preview starts with its numbers of instances", () => {
  const c = opened();
  expect(c.http("POST", "/v2/projects/shop-pr-7/start").status).toBe(200);
  expect(c.http("GET", "/v2/apps/shop-pr-7/db").json.app.instances).toBe(1);
});

test("the upload and the output of the run are in the artifact store", () => {
  const catalog = new Catalog(async () => {});
  Array.from(catalog.load(backup.marathon));
  expect(stored.artifacts).toHaveLength(2);
  expect(catalog.below("")).toMatchObject(stored.artifacts.map(({ path, sha256, sizeBytes }) => ({ path, sha256, sizeBytes })));
});

test("the users, teams and tokens, and the master's registry open", () => {
  expect(backup.state).toMatchObject({
    users: [{ name: "admin" }, { name: "dora", role: "deployer" }, { name: "vera", role: "viewer" }, { name: "token/ci" }],
    teams: [{ name: "acme" }],
  });
  const world = new World();
  for (const [key, value] of backup.master) world.store.set(key, value);
  world.elect();
  expect([...world.state.recoveredAgents.keys()]).toEqual([responses["/v2/volumes"].volumes[0].agentId]);
});
