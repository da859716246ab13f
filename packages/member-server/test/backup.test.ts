// Tests the commands `backup` and `restore`, scheduled backups and the seed of `init --restore`, with a real master and Marathons.
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RestoreReport } from "@mesolite/api";
import { restoredState } from "@mesolite/membership";
import { expect, onTestFinished, test, vi } from "vitest";
import { backUp } from "../../cli/src/backup/backup.ts";
import { restore } from "../../cli/src/backup/restore.ts";
import { decodeArchive } from "../src/backup/archive.ts";
import { checkMastersLost } from "../src/backup/check-masters-lost.ts";
import { RestoreSession } from "../src/backup/restore-session.ts";
import { listBackups, readSavedBackup, saveBackup } from "../src/backup/saved-backups.ts";
import { scheduleBackups } from "../src/backup/schedule-backups.ts";
import { applySeed, seedFromBackup } from "../src/backup/seed.ts";
import { readClusterKeys, required } from "../src/machine/machine-files.ts";
import { backupCluster, keys, user } from "./backup-cluster.ts";
import { withFakeZooKeeper } from "./test-cluster.ts";
import { Loops } from "../src/loops.ts";

type Cluster = Awaited<ReturnType<typeof backupCluster>>;
const passphrase = "correct horse";

/** Returns a function that takes the text printed so far. */
function captureOutput(): () => string {
  const printed: string[] = [];
  const write = vi.spyOn(process.stdout, "write").mockImplementation((text) => printed.push(String(text)) > 0);
  onTestFinished(() => write.mockRestore());
  return () => printed.splice(0).join("").replaceAll(/ +/g, " ");
}

function send({ context }: Cluster, method: "POST" | "PUT" | "DELETE", path: string, body?: object): Promise<unknown> {
  return context.marathon().connection.request(method, path, { body });
}

function setWeight({ context }: Cluster, role: string, weight: number): Promise<unknown> {
  return context.master().call({ type: "UPDATE_WEIGHTS", update_weights: { weight_infos: [{ role, weight }] } });
}

function setLimit({ context }: Cluster, role: string, cpus: number): Promise<unknown> {
  const quota_configs = [{ role, limits: { cpus: { value: cpus } } }];
  return context.master().call({ type: "UPDATE_QUOTA", update_quota: { force: true, quota_configs } } as never);
}

function schedule({ context }: Cluster, hostname: string): Promise<unknown> {
  const windows = [{ machine_ids: [{ hostname }], unavailability: { start: { nanoseconds: 2e18 } } }];
  return context.master().call({ type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule: { windows } } });
}

async function fillAndBackUp(cluster: Cluster): Promise<string> {
  await send(cluster, "POST", "/v2/apps", { id: "/web", cmd: "serve", instances: 0 });
  await send(cluster, "POST", "/v2/apps", { id: "/old", cmd: "serve", instances: 0 });
  await send(cluster, "POST", "/v1/jobs", { id: "report", run: { cmd: "true", cpus: 0.1, mem: 32, disk: 0 } });
  await Promise.all([setWeight(cluster, "dev", 2), setLimit(cluster, "dev", 4), schedule(cluster, "rack-1")]);
  const [file, passphraseFile] = [join(cluster.dir, "monday.backup"), join(cluster.dir, "passphrase")];
  writeFileSync(passphraseFile, `${passphrase}\n`);
  await backUp(cluster.client, file, { passphraseFile });
  return file;
}

/** Reads everything that the tests change through the daemons' own APIs. */
async function settings({ context }: Cluster) {
  const { apps } = await context.marathon().connection.get<{ apps: { id: string; cmd: string }[] }>("/v2/apps");
  const jobs = await context.marathon().connection.get<{ id: string }[]>("/v1/jobs");
  const get = (path: string): Promise<unknown> => context.master().connection.get(path);
  const weights = ((await get("/weights")) as { weight: number }[]).filter(({ weight }) => weight !== 1);
  const quota = (await context.master().call({ type: "GET_QUOTA" })).response;
  const maintenance = await get("/maintenance/schedule");
  return { apps: apps.map(({ id, cmd }) => `${id} ${cmd}`).sort(), jobs: jobs.map(({ id }) => id), weights, quota, maintenance };
}

test("a restore shows its changes, survives a failure in the middle, and can be undone", async () => {
  const output = captureOutput();
  const cluster = await backupCluster("ops");
  const { client, context, store, urls } = cluster;
  await cluster.start(3);
  const leader = await context.marathon().leader();
  const file = await fillAndBackUp(cluster);
  const backedUp = await settings(cluster);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(await context.marathon().leader()).toEqual(leader);
  await expect(backUp(client, file, {})).rejects.toThrow("already exists");

  await send(cluster, "PUT", "/v2/apps/web?force=true", { cmd: "broken" });
  await send(cluster, "DELETE", "/v2/apps/old?force=true");
  await send(cluster, "DELETE", "/v1/jobs/report");
  await send(cluster, "POST", "/v2/apps", { id: "/new", cmd: "serve", instances: 0 });
  await Promise.all([setWeight(cluster, "batch", 3), setLimit(cluster, "dev", 1), schedule(cluster, "rack-2")]);
  store.current = { ...store.current, users: [user("admin", "viewer", "1"), user("ops", "admin"), user("eve", "admin")] };
  const changed = await settings(cluster);
  output();

  await restore(client, file, { dryRun: true });
  expect(output().split("\n").slice(1, -1)).toEqual([
    " delete app /new",
    " create app /old",
    " update app /web cmd",
    " create job report",
    " update quota dev limits cpus:1 -> limits cpus:4",
    " delete weight batch 3",
    " delete maintenance rack-2 from 2033-05-18T03:33:20.000Z",
    " create maintenance rack-1 from 2033-05-18T03:33:20.000Z",
    " delete user eve admin",
    " create user vera viewer",
    expect.stringContaining("No persistent volume is destroyed"),
    expect.stringContaining("return suspended"),
    "These keep their current permissions: user admin, user ops.",
  ]);
  const other = await RestoreSession.open(context);
  await expect(restore(client, file, { yes: true })).rejects.toThrow("Another restore is in progress");
  await other.close();
  await expect(other.checkLock()).rejects.toThrow("was lost");
  const post = (query: Record<string, string | boolean>) =>
    client.connection.request<RestoreReport>("POST", "/v2/cluster/restore", { body: readFileSync(file, "base64"), query });
  const { planId } = (await post({ dryRun: true })).body;
  await send(cluster, "POST", "/v2/apps", { id: "/unlisted", cmd: "serve", instances: 0 });
  await expect(post({ planId })).rejects.toThrow("The cluster has changed since");
  await send(cluster, "DELETE", "/v2/apps/unlisted?force=true");
  expect((await post({ dryRun: true })).body.planId).toBe(planId);
  expect(await settings(cluster)).toEqual(changed);

  const masterUrl = urls.master;
  urls.master = "http://127.0.0.1:1";
  await expect(restore(client, file, { yes: true })).rejects.toThrow(
    /Failed to restore the master's .* Already restored: Marathon/,
  );
  urls.master = masterUrl;
  await restore(client, file, { yes: true });
  expect(await settings(cluster)).toEqual(backedUp);
  expect(store.current.users).toEqual([
    user("admin", "viewer", "1"),
    user("ops", "admin"),
    { ...user("vera", "viewer"), suspension: { reason: "withdrawn", atMs: expect.any(Number) } },
  ]);
  expect(await context.marathon().leader()).not.toEqual(leader);

  await restore(client, undefined, { from: (await listBackups(context.layout)).at(-1)?.name ?? "", yes: true });
  expect(await settings(cluster)).toEqual(changed);

  store.current = { ...store.current, clusterId: "cluster-2" };
  await expect(restore(client, file, { yes: true })).rejects.toThrow("from another cluster");
  writeFileSync(file, readFileSync(file).subarray(0, -1));
  await expect(restore(client, file, { yes: true })).rejects.toThrow("truncated");
});

test("a scheduled backup rebuilds the cluster on an empty ZooKeeper, also if the first attempt is interrupted", async () => {
  captureOutput();
  const lost = await backupCluster();
  await lost.start(1);
  await fillAndBackUp(lost);
  const { layout } = lost.context;
  // A file in place of the directory makes the backups fail.
  writeFileSync(layout.backups, "");
  // The machine is ready at the second check, so the third one reports the failure.
  const warningCounts: number[] = [];
  const isReady = (): boolean => warningCounts.push(scheduled.warnings().length) === 2;
  const loops = new Loops(lost.context.log);
  const scheduled = scheduleBackups(lost.context, loops, () => ({ intervalMs: 200, recent: 1, days: 0 }), isReady);
  onTestFinished(() => loops.stop());
  await vi.waitFor(() => expect(scheduled.warnings()).toMatchObject([{ code: "backupFailed" }]));
  expect(warningCounts).toEqual([0, 0]);
  rmSync(layout.backups);
  await vi.waitFor(() => expect(scheduled.warnings()).toEqual([]));
  await loops.stop();
  const archive = await vi.waitFor(() =>
    readFileSync(join(layout.backups, readdirSync(layout.backups).find((name) => name.endsWith(".backup")) ?? "")),
  );

  await expect(seedFromBackup(archive, passphrase)).rejects.toThrow("recovery passphrase");
  const seed = await seedFromBackup(archive, readFileSync(layout.backupPassphrase, "utf8").trim());
  const users = lost.store.current.users.map((one) => ({ ...one, suspension: { reason: "rebuild" } }));
  expect(seed).toMatchObject({ keys, state: { machines: [{ name: "b" }], removedIds: ["id-a"], users } });
  expect(seed.state.revision).toBeGreaterThan(1_000_000);

  const rebuilt = await backupCluster();
  const parts = { ...rebuilt.context, clusterId: "cluster-1", zookeeper: rebuilt.context.zookeeper() };
  await seed.saveStores(parts.layout);
  await expect(applySeed({ ...parts, zookeeper: { ...parts.zookeeper, master: "zk://" } })).rejects.toThrow();
  expect(existsSync(parts.layout.seedStores)).toBe(true);
  await applySeed(parts);
  expect(existsSync(parts.layout.seedStores)).toBe(false);
  await rebuilt.start(1);
  expect(await settings(rebuilt)).toEqual(await settings(lost));
  expect(await rebuilt.frameworkId()).toBe(await lost.frameworkId());
});

function snapshotWith({ store }: Cluster, hour: number, apps: number) {
  const marathon = new Map(Array.from({ length: apps }, (_, i) => [`apps/app-${i}`, Buffer.from("{}")]));
  return { createdAtMs: hour * 3_600_000, state: store.current, marathon, master: new Map() };
}

test("the last backup before most apps were deleted outlives the retention of scheduled backups", async () => {
  const cluster = await backupCluster();
  for (const [hour, apps] of [4, 3, 0].entries())
    await saveBackup(cluster.context, snapshotWith(cluster, hour, apps), "scheduled", { recent: 1, days: 0 });
  const names = (await listBackups(cluster.context.layout)).map(({ name }) => name);
  expect(names).toEqual(["scheduled-19700101T020000.000Z.backup", "before-deletion-19700101T010000.000Z.backup"]);
  expect((await decodeArchive(await readSavedBackup(cluster.context, names[1] ?? ""))).marathon.size).toBe(3);
});

test("a rebuilt cluster keeps the backups on its master until it is confirmed", async () => {
  const cluster = await backupCluster();
  const { client, context, store } = cluster;
  const countAfter = async (hour: number): Promise<number> => {
    await saveBackup(context, snapshotWith(cluster, hour, 1), "scheduled", { recent: 1, days: 0 });
    return (await listBackups(context.layout)).length;
  };
  await expect(client.call("POST /confirm-rebuild")).rejects.toThrow("was not rebuilt");
  await countAfter(0);
  store.current = { ...store.current, rebuilds: restoredState(store.current, 7).rebuilds };
  expect([await countAfter(1), await countAfter(2)]).toEqual([2, 3]);
  expect(await client.call("POST /confirm-rebuild")).toEqual({ atMs: 7, isConfirmed: true });
  expect(await countAfter(3)).toBe(1);
});

test("a scheduled backup does not take the last free space of the disk, and keeps the previous backup", async () => {
  const cluster = await backupCluster();
  const save = (hour: number, reservedBytes: number): Promise<string> =>
    saveBackup(cluster.context, snapshotWith(cluster, hour, 1), "scheduled", { recent: 1, days: 0, reservedBytes });
  const name = await save(0, 0);
  await expect(save(1, Number.MAX_SAFE_INTEGER)).rejects.toThrow("the disk has less than");
  expect(readdirSync(cluster.context.layout.backups)).toEqual([name]);
});

test("init --restore is rejected while a master of the backup is running", async () => {
  const { a } = await withFakeZooKeeper();
  const restored = { keys: required("keys", await readClusterKeys(a.layout)), lostMasters: a.state.machines };
  await expect(checkMastersLost(restored)).rejects.toThrow(`still has a running master: a at ${a.options.ip}`);
  await a.stop();
  await expect(checkMastersLost(restored)).resolves.toBeUndefined();
});
