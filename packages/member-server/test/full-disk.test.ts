import { createPublicKey } from "node:crypto";
import { writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { eventually } from "../../../tests/support/eventually.ts";
import { dayMs, issueCertificate } from "../src/machine/certificates.ts";
import type { ClusterKeys } from "../src/machine/machine-config.ts";
import { withFakeZooKeeper } from "./test-cluster.ts";

/** Makes `FileHandle.writeFile` fail. @returns a function that undoes this */
async function fillDisk(): Promise<() => void> {
  const file = await open(new URL(import.meta.url));
  await file.close();
  const error = Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });
  const spy = vi.spyOn(Object.getPrototypeOf(file) as FileHandle, "writeFile").mockRejectedValue(error);
  const restore = (): void => spy.mockRestore();
  onTestFinished(restore);
  return restore;
}

test("a master starts on a full disk, and updates its files when there is space again", async () => {
  const { a } = await withFakeZooKeeper();
  await a.stop();
  const keys = JSON.parse(a.read("clusterKeys")) as ClusterKeys;
  const machine = { ...a.options, role: "master" } as const;
  const due = await issueCertificate(keys, machine, createPublicKey(a.read("key")), Date.now() - 50 * dayMs);
  writeFileSync(a.layout.certificate, due);
  const acls = a.read("acls");
  writeFileSync(a.layout.acls, `${acls}\n`);

  const freeDisk = await fillDisk();
  await (
    await a.start()
  ).ready;
  expect(await a.client().status()).toMatchObject({ quorum: { hasQuorum: true } });
  expect(a.read("certificate")).toBe(due);

  freeDisk();
  await eventually("the files are up to date", () => a.read("acls") === acls && a.read("certificate") !== due, 15_000);
});
