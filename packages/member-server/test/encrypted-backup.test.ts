import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { withFakeZooKeeper } from "./test-cluster.ts";
import { openBackup } from "../src/backup/restore.ts";
import { decodeArchive } from "../src/backup/archive.ts";
import { openWithPassphrase, signedArchive } from "../src/backup/encrypted-keys.ts";

test("an encrypted backup opens only with its passphrase, or with present or retired keys of its cluster", async () => {
  const { a } = await withFakeZooKeeper();
  const [keys, { state }] = [JSON.parse(a.read("clusterKeys")), a];
  // Gzip stores random bytes unchanged.
  const value = randomBytes(300_000);
  const snapshot = { createdAtMs: 1, state, marathon: new Map([["app", value]]), master: new Map() };
  const sample = value.subarray(200_000, 200_016);
  expect((await signedArchive(snapshot, keys, "passphrase")).includes(sample)).toBe(true);
  const archive = await signedArchive(snapshot, keys, "passphrase", true);
  expect(archive.includes(sample)).toBe(false);

  await expect(decodeArchive(archive)).rejects.toThrow("cannot be decrypted");
  await expect(openWithPassphrase(archive, "other")).rejects.toMatchObject({ code: "wrongPassphrase" });
  expect((await openWithPassphrase(archive, "passphrase")).backup.marathon.get("app").equals(value)).toBe(true);
  const rotated = { ...keys, rootKey: randomBytes(32).toString("base64") };
  const open = (own, current = state) => openBackup({ keys: own, store: { current } }, archive);
  await expect(open(rotated, { ...state, clusterId: "other" })).rejects.toMatchObject({ code: "wrongCluster" });
  await expect(open(rotated)).rejects.toThrow("cannot be decrypted");
  expect((await open({ ...rotated, retired: [keys] })).state.name).toBe(state.name);
});
