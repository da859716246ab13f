/** A backup of format 1, from `mesolite backup`. Its keys are placeholders. */
import { readFileSync } from "node:fs";
import { decodeArchive, openWithPassphrase, seedFromBackup } from "@mesolite/member-server";
import { expect, test } from "vitest";
import { agents, FakeCluster } from "../../packages/marathon/test/fake-cluster.ts";
import { World } from "../../packages/master/test/kit/world.ts";

const archive = readFileSync(new URL("cluster-backup/format-1.backup", import.meta.url));

test("the keys, the users and the stores of Marathon and the master open", async () => {
  const { keys, state, isSigned } = await seedFromBackup(archive, "correct horse");
  expect(isSigned).toBe(false);
  expect([keys.ca.key, state.name, state.users.map(({ name }) => name)]).toEqual(["CA key", "shop", ["admin", "vera"]]);

  const backup = await decodeArchive(archive);
  const cluster = new FakeCluster(agents(1));
  for (const [key, value] of backup.marathon) cluster.store.set(key, value);
  cluster.start(7);
  expect(cluster.http("GET", "/v2/apps/web").json.app.cmd).toBe("serve");
  expect(cluster.http("GET", "/v1/jobs/report").status).toBe(200);

  const world = new World();
  for (const [key, value] of backup.master) world.store.set(key, value);
  world.elect();
  const { weights, quotas, machines } = world.state;
  expect([[...weights], [...quotas.keys()], [...machines.keys()]]).toEqual([[["dev", 2]], ["dev"], ["rack-1/"]]);
});

test("every truncation, every changed byte and a wrong passphrase are reported", async () => {
  for (let at = 0; at < archive.length; at++) {
    await expect(decodeArchive(archive.subarray(0, at))).rejects.toThrow("truncated");
    const changed = archive.map((byte, i) => (i === at ? byte ^ 1 : byte));
    await expect(decodeArchive(changed)).rejects.toMatchObject({ code: "invalidBackup" });
  }
  await expect(decodeArchive(Buffer.from("mesolite-backup 3\n"))).rejects.toThrow("Upgrade Mesolite");
  await expect(seedFromBackup(archive, "wrong horse")).rejects.toMatchObject({ code: "wrongPassphrase" });
});

test("the same backup opens in format 2", async () => {
  const [plain, encrypted] = await Promise.all(
    [archive, readFileSync(new URL("cluster-backup/format-2.backup", import.meta.url))].map((bytes) =>
      openWithPassphrase(bytes, "correct horse"),
    ),
  );
  const { state, marathon, master } = plain.backup;
  expect(encrypted).toMatchObject({ keys: plain.keys, backup: { isEncrypted: true, state, marathon, master } });
});
