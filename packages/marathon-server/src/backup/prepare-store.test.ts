import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Put, type Store, StoreError } from "@mesolite/coordination";
import { afterEach, beforeEach, expect, test } from "vitest";
import { compressBackup } from "./backup-file.ts";
import { prepareStore } from "./prepare-store.ts";

const pendingBackupKey = "errand";
const outcomeKey = "backup-outcome";
const outcomeIn = (contents: ReadonlyMap<string, Uint8Array>): unknown =>
  JSON.parse(new TextDecoder().decode(contents.get(outcomeKey)));

let dir = "";
const logged: string[] = [];
const say = (line: string): void => void logged.push(line);
const log = { debug: say, info: say, warn: say, error: say };

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "ready-store-"));
  logged.length = 0;
});
afterEach(() => rmSync(dir, { recursive: true }));

function storeWith(entries: Record<string, unknown>, restored?: Uint8Array) {
  const contents = new Map(Object.entries(entries).map(([key, value]) => [key, Buffer.from(JSON.stringify(value))]));
  if (restored) contents.set("pending-restore", Buffer.from(restored));
  const commits: (readonly Put[])[] = [];
  const store: Store = {
    load: async () => new Map(contents),
    commit: async (puts) => {
      commits.push(puts);
      for (const { key, value } of puts) {
        if (value) contents.set(key, Buffer.from(value));
        else contents.delete(key);
      }
    },
    close: async () => {},
  };
  const now = () =>
    Object.fromEntries([...contents].filter(([key]) => key !== outcomeKey).map(([key, value]) => [key, value.toString()]));
  return { store, now, commits };
}

const ready = (store: Store, location?: string, build = "1") =>
  prepareStore(store, { location, build: () => build, self: "a:8080", log });

test("backs up the state, and restores a backup in one commit", async () => {
  const file = join(dir, "copy");
  const first = storeWith({ "apps/a": { id: "/a" }, "root-version": "1", [pendingBackupKey]: { backup: file } });
  await ready(first.store);
  expect(first.now()).toEqual({ "apps/a": '{"id":"/a"}', "root-version": '"1"' });
  expect(statSync(file).mode & 0o777).toBe(0o600);

  const later = storeWith(
    { "apps/b": { id: "/b" }, "root-version": "2", [pendingBackupKey]: { restore: file } },
    await compressBackup(file),
  );
  const contents = await ready(later.store);
  expect(later.now()).toEqual(first.now());
  expect([...contents.keys()].sort()).toEqual(["apps/a", outcomeKey, "root-version"]);
  expect(later.commits).toHaveLength(1);
});

test.each([
  ["a missing backup", { restore: "missing" }],
  ["an invalid backup", { restore: "foreign" }],
  ["a backup, if the current state could not be backed up first", { backup: "no/folder", restore: "foreign" }],
])("keeps the state instead of restoring %s", async (_, pending) => {
  writeFileSync(join(dir, "foreign"), "apps\n");
  const paths = Object.fromEntries(Object.entries(pending).map(([name, file]) => [name, join(dir, file)]));
  const content = pending.restore === "foreign" ? await compressBackup(join(dir, "foreign")) : undefined;
  const { store, now } = storeWith({ "apps/b": { id: "/b" }, [pendingBackupKey]: paths }, content);
  expect(outcomeIn(await ready(store))).toMatchObject({ performedBy: "a:8080", restore: { succeeded: false } });
  expect(now()).toEqual({ "apps/b": '{"id":"/b"}' });
  expect(logged.join()).toMatch(/Failed to (restore|back up) the state/);
});

test("--backup_location is written before a new build runs, not for every new leader", async () => {
  const location = join(dir, "before");
  const { store } = storeWith({ "apps/a": { id: "/a" } });
  await ready(store, location, "1");
  expect(readFileSync(location, "utf8")).toContain('"apps/a"');
  rmSync(location);
  await ready(store, location, "1");
  expect(existsSync(location)).toBe(false);
  await ready(store, location, "2");
  expect(existsSync(location)).toBe(true);
});

test("cancels a restore that does not fit on the disk, and keeps the state", async () => {
  const file = join(dir, "copy");
  await ready(storeWith({ "apps/a": { id: "/a" }, "root-version": "1", [pendingBackupKey]: { backup: file } }).store);
  const { store, now } = storeWith({ "apps/b": { id: "/b" }, [pendingBackupKey]: { restore: file } }, await compressBackup(file));
  const commit: Store["commit"] = (puts) =>
    puts.some(({ value }) => value) ? Promise.reject(new StoreError("full", "no space")) : store.commit(puts);
  const contents = await ready({ ...store, commit });
  expect([...contents.keys()]).toEqual(["apps/b", outcomeKey]);
  expect(outcomeIn(contents)).toMatchObject({ restore: { succeeded: false, error: "the disk is full" } });
  expect(now()).toEqual({ "apps/b": '{"id":"/b"}' });
  expect(logged.at(-1)).toContain("The disk is full");
});
