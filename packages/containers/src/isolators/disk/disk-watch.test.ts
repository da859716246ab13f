import { linkSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { DiskWatch } from "./disk-watch.ts";
import { DuShell } from "./du-shell.ts";

let root = "";
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), "du-"))));
afterEach(() => rmSync(root, { recursive: true, force: true }));

const mib = 2 ** 20;

function sandbox(name: string, sizeMiB = 0): string {
  const directory = join(root, name);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "data"), Buffer.alloc(sizeMiB * mib, 1));
  return directory;
}

function shell(): DuShell {
  const made = new DuShell();
  onTestFinished(() => made.close());
  return made;
}

test("counts actual disk usage: hard links once, and neither sparse holes nor symlink targets", async () => {
  const plain = sandbox('it\'s "$HOME" `a` b', 2);
  const odd = sandbox("odd", 2);
  linkSync(`${odd}/data`, `${odd}/again`);
  writeFileSync(`${odd}/sparse`, "x");
  truncateSync(`${odd}/sparse`, 1000 * mib);
  symlinkSync(plain, `${odd}/volume`);
  const sizes = await shell().measure([plain, `${root}/none`, odd]);
  expect([...sizes.keys()]).toEqual([plain, odd]);
  for (const bytes of sizes.values()) expect(bytes / mib).toBeCloseTo(2, 1);
});

test("a killed shell fails the current measurement, and the next call starts a new shell", async () => {
  const du = shell();
  const directory = sandbox("a");
  await du.measure([directory]);
  du.close();
  expect((await du.measure([directory])).size).toBe(1);
  const pending = du.measure([directory]);
  du.close();
  await expect(pending).rejects.toThrow("du could not be run");
});

function watch(enforce: boolean): DiskWatch {
  const made = new DiskWatch({ intervalMs: 1000, enforce, log: () => {} });
  onTestFinished(() => made.close());
  return made;
}

test("reports a limitation for a sandbox over its limit if limits are enforced, and only measures one without a limit", async () => {
  const [strict, lax] = [watch(true), watch(false)];
  for (const disk of [strict, lax]) {
    disk.add({ containerId: "large", sandboxDir: sandbox("large", 3), volumes: [], diskMiB: 2 });
    disk.add({ containerId: "free", sandboxDir: sandbox("free", 3), volumes: [], diskMiB: 0 });
    disk.add({ containerId: "gone", sandboxDir: join(root, "gone"), volumes: [], diskMiB: 2 });
  }
  const used = (disk: DiskWatch, id: string) => disk.usage(id).diskUsedBytes;
  for (const disk of [strict, lax])
    await expect.poll(() => [used(disk, "large"), used(disk, "free"), used(disk, "gone")]).not.toContain(undefined);
  expect(strict.limitation("large")).toEqual({
    reason: "REASON_CONTAINER_LIMITATION_DISK",
    message: "Disk limit exceeded: Requested: 2MB Used: 4MB",
  });
  expect(strict.usage("large").diskLimitBytes).toBe(2 * mib);
  expect([strict.limitation("free"), strict.limitation("gone"), lax.limitation("large")]).toEqual(Array(3).fill(undefined));
  strict.update("large", 5);
  expect(strict.limitation("large")).toBeUndefined();
  strict.remove("large");
  expect(strict.usage("large")).toEqual({});
});

test("applies the default limit to a container that requests no disk", () => {
  const disk = new DiskWatch({ intervalMs: 1000, enforce: true, defaultBytes: 5 * mib, log: () => {} });
  onTestFinished(() => disk.close());
  const limits = [undefined, 0, 7].map((diskMiB) => {
    disk.add({ containerId: "c", sandboxDir: root, volumes: [], diskMiB });
    return disk.usage("c").diskLimitBytes;
  });
  expect(limits).toEqual([5 * mib, 5 * mib, 7 * mib]);
});

test("counts storage outside the sandbox, and calls its listener when the limit is exceeded", async () => {
  const disk = watch(true);
  const reported = new Promise((resolve) => {
    disk.add(
      { containerId: "c", sandboxDir: sandbox("c", 1), volumes: [], diskMiB: 2 },
      { bytes: () => Promise.resolve(2 * mib), onLimit: resolve },
    );
  });
  expect(await reported).toMatchObject({ reason: "REASON_CONTAINER_LIMITATION_DISK" });
});

test("counts a nested sandbox both on its own and in its parent", async () => {
  const disk = watch(false);
  const layer = { bytes: () => Promise.resolve(mib), onLimit: () => {} };
  disk.add({ containerId: "before", sandboxDir: sandbox("pod/containers/before", 2), volumes: [] }, layer);
  disk.add({ containerId: "pod", sandboxDir: sandbox("pod"), volumes: [] });
  disk.add({ containerId: "after", sandboxDir: sandbox("pod/containers/after", 4), volumes: [] }, layer);
  const usedMiB = (id: string): number => Math.round((disk.usage(id).diskUsedBytes ?? NaN) / mib);
  await expect.poll(() => ["before", "pod", "after"].map(usedMiB), { timeout: 4000 }).toEqual([3, 6, 5]);
  expect(disk.usage("after")).toMatchObject({ diskOutsideSandboxBytes: mib });
});

test("measures a persistent volume separately, against its own size", async () => {
  const disk = watch(true);
  const volume = { hostPath: sandbox("data", 3), containerPath: "data", readOnly: false, isPersistent: true, sizeMiB: 2 };
  const host = { hostPath: sandbox("host", 3), containerPath: "host", readOnly: false };
  disk.add({ containerId: "c", sandboxDir: sandbox("c", 1), volumes: [volume, host], diskMiB: 2 });
  const message = "Persistent volume data limit exceeded: Requested: 2MB Used: 4MB";
  await expect.poll(() => disk.limitation("c")?.message).toBe(message);
  expect(disk.usage("c")).toMatchObject({ volumes: [{ id: "data", limitBytes: 2 * mib }] });
  disk.remove("c");
  expect([disk.usage("c").volumes, disk.limitation("c")]).toEqual([undefined, undefined]);
});

test("lets the next container clean up an overfull volume, but not enlarge it", async () => {
  const disk = watch(true);
  const volumes = [{ hostPath: sandbox("volume", 3), containerPath: "data", isPersistent: true, sizeMiB: 2 }];
  disk.add({ containerId: "writer", sandboxDir: sandbox("writer"), volumes });
  await expect.poll(() => disk.limitation("writer")).toBeDefined();
  disk.remove("writer");
  disk.add({ containerId: "next", sandboxDir: sandbox("next"), volumes });
  await expect.poll(() => disk.usage("next").volumes[0].usedBytes).toBeDefined();
  expect(disk.limitation("next")).toBeUndefined();
  sandbox("volume", 5);
  await expect.poll(() => disk.limitation("next")).toBeDefined();
});
