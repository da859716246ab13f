// @module-tag slow
// The backup repository with real restic and a real S3 server. The acceptance suite covers the agents' part.
import { readdirSync } from "node:fs";
import { hostname } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { must } from "../../packages/base/src/index.ts";
import { RepositoryKeeper } from "../../packages/marathon-server/src/backup/repository-keeper.ts";
import { currentVolumes } from "../../packages/marathon/src/volume-backups/current-volumes.ts";
import { planBackup } from "../../packages/marathon/src/volume-backups/plan-backup.ts";
import { cluster } from "../../packages/marathon/test/cluster.ts";
import { resident } from "../../packages/marathon/test/resident-app.ts";
import { recoveryPassphrase } from "../../packages/member-server/src/backup/encrypted-keys.ts";
import { uploadBackup } from "../../packages/member-server/src/backup/repository-backups.ts";
import { checkBackupEdits, repositoryOf } from "../../packages/member-server/src/backup/repository-settings.ts";
import { seedFromRepository } from "../../packages/member-server/src/backup/seed-from-repository.ts";
import { Catalog } from "../../packages/member-server/src/settings/catalog.ts";
import { backupCluster, keys } from "../../packages/member-server/test/backup-cluster.ts";
import { marathonService } from "../../packages/marathon-server/src/service.ts";
import { silentLog } from "../../packages/runtime/src/index.ts";
import { listSnapshots, repositorySettings, runRestic } from "../../packages/service/src/index.ts";
import { need } from "../support/needs.ts";
import { start } from "../support/program.ts";
import { startS3Server } from "../support/s3-server.ts";
import { scratchDir } from "../support/scratch.ts";
import { testCa } from "../support/test-certificates.ts";

const long = { timeout: 300_000 };

test("the settings create a repository on S3, from which either passphrase rebuilds the cluster", long, async (context) => {
  need(context, "micromamba", "restic");
  const scratch = scratchDir("repository");
  onTestFinished(scratch.remove);
  const s3 = await startS3Server(scratch.path, { hasTls: true });
  onTestFinished(s3.stop);
  const { store } = await backupCluster();
  const snapshot = { createdAtMs: Date.now(), state: store.current, marathon: cluster(1).store, master: new Map() };
  const catalog = new Catalog([marathonService]);
  const access = Object.fromEntries(s3.settings.map((word) => word.split("=") as [string, string]));
  const values = { ...access, "backup.ca_certificate": testCa.certificate, "backup.passphrase": "my own" };
  const set = (edits: Record<string, string>, before = {}) =>
    checkBackupEdits(
      { catalog, keys },
      { ...snapshot.state, settings: { values: before, overrides: {}, history: [] } },
      Object.entries(edits).map(([key, value]) => ({ key, value })),
    );
  await expect(set({ "backup.schedule": "nightly" })).rejects.toThrow("expected five fields");
  await expect(set(access)).rejects.toThrow("set backup.ca_certificate");
  await expect(set({ ...values, "backup.s3_secret_key": "wrong" })).rejects.toThrow("denied access");
  await set(values);
  await expect(set({ "backup.passphrase": "wrong" }, values)).rejects.toThrow(/passphrase .* is wrong/);

  const repository = must(repositoryOf(catalog, keys, values), "the repository");
  await uploadBackup(repository, keys, snapshot, { recent: 1, days: 0 });
  const marathon = Object.entries(values).flatMap(([key, value]) => catalog.wordsOf(key, value));
  const seed = (passphrase: string) => seedFromRepository(s3.repository, passphrase, [marathonService], { marathon });
  for (const passphrase of [recoveryPassphrase(keys), "my own"])
    expect(await seed(passphrase)).toMatchObject({
      keys,
      state: { settings: { values: { "backup.repository": s3.repository } } },
    });
  await expect(seed(repository.passphrase), "with the agents' passphrase").rejects.toThrow("none of its cluster backups");
  await s3.stop();
  await expect(set(values)).rejects.toThrow("Cannot reach the backup repository");
});

test(
  "Marathon deletes expired backups only while none is running, and reports a repository that has vanished",
  long,
  async (context) => {
    need(context, "restic");
    const scratch = scratchDir("repository");
    onTestFinished(scratch.remove);
    const values: Record<string, string> = { repository: `${scratch.path}/repository`, passphrase: "p" };
    const c = cluster(1, {
      backupRepository: values["repository"],
      backupKeepLast: 1,
      backupKeepDaily: 0,
      backupKeepWeekly: 0,
      backupKeepMonthly: 0,
    });
    c.http("POST", "/v2/apps", resident("/db"));
    c.advance(30_000);
    const options = { repository: repositorySettings((name) => values[name]), dataDir: scratch.path, log: silentLog };
    const lead = () => new RepositoryKeeper({ options, state: () => c.marathon.state, feed: (event) => c.dispatch(event) });
    const keeper = lead();
    const repository = await keeper.repository();
    const { tags } = planBackup(c.marathon.state, [...currentVolumes(c.marathon.state)], true);
    for (const given of [tags.with(0, "cluster=other"), tags, tags])
      await runRestic(repository, ["backup", "--stdin", `--tag=${given.join()}`], { input: "data" });
    const ids = async () => (await listSnapshots(repository)).map(({ id }) => id);
    const before = await ids();
    await keeper.check();
    const [operation] = c.http("POST", "/v2/volume-operations", { kind: "backup", target: "/db" }).json.operations;
    await keeper.check();
    expect(await ids()).toEqual(before);
    c.http("DELETE", `/v2/volume-operations/${operation.id}`);
    await keeper.check();
    expect(c.marathon.state.backups.cleaner).toBe(hostname());
    expect(c.http("GET", "/v2/volume-backups").json).toMatchObject({
      backups: [{ id: before[0] }, { id: before[2] }],
      warnings: [],
    });

    scratch.remove();
    c.restart();
    await lead().check();
    expect(c.http("GET", "/v2/volume-backups").json.problem).toContain("must be shared by all machines");
  },
);

const locksIn = (location: string): string[] => readdirSync(`${location}/locks`).filter((name) => name.length === 64);

/** Leaves an exclusive lock of the host m1. */
async function abandonLock(location: string, passphrase: string): Promise<void> {
  // This command holds the exclusive lock while it waits for the FIFO.
  const script = `hostname m1; mkfifo new; RESTIC_PASSWORD=${passphrase} exec restic --no-cache -r . key passwd --new-password-file new`;
  const holder = start("/usr/bin/unshare", ["--uts", "sh", "-ec", script], { cwd: location });
  onTestFinished(async () => void (await holder.stop("SIGKILL")));
  await expect.poll(() => locksIn(location)).toHaveLength(1);
  await holder.stop("SIGKILL");
}

test(
  "a new leader removes the lock of one that died during a prune, and no other",
  { ...long, tags: ["slow"] },
  async (context) => {
    need(context, "root", "restic");
    const scratch = scratchDir("repository");
    onTestFinished(scratch.remove);
    const values: Record<string, string> = { repository: `${scratch.path}/repository`, passphrase: "p" };
    const c = cluster(1, { backupRepository: values["repository"] });
    const options = { repository: repositorySettings((name) => values[name]), dataDir: scratch.path, log: silentLog };
    const succeed = (cleaner?: string): RepositoryKeeper => {
      c.dispatch({ kind: "backupsChecked", cleaner });
      c.restart();
      return new RepositoryKeeper({ options, state: () => c.marathon.state, feed: (event) => c.dispatch(event) });
    };
    const { location } = await succeed().repository();
    await abandonLock(location, "p");

    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const locksAfter = async (keeper: RepositoryKeeper, minutes: number): Promise<number> => {
      vi.advanceTimersByTime(minutes * 60_000);
      await keeper.check();
      await keeper.check();
      return locksIn(location).length;
    };
    const unrelated = succeed("m2");
    expect([await locksAfter(unrelated, 0), await locksAfter(unrelated, 7)]).toEqual([1, 1]);
    const keeper = succeed("m1");
    expect([await locksAfter(keeper, 0), await locksAfter(keeper, 5), await locksAfter(keeper, 2)]).toEqual([1, 1, 0]);
  },
);

test.for([
  { rotations: "one rotation", passphrases: "second\nfirst", own: undefined },
  { rotations: "two rotations, with backup.passphrase", passphrases: "third\nsecond\nfirst", own: "my own" },
])("a dead leader's lock keeps no backup from being read after $rotations", long, async ({ passphrases, own }, context) => {
  need(context, "root", "restic");
  const scratch = scratchDir("repository");
  onTestFinished(scratch.remove);
  const location = `${scratch.path}/repository`;
  const c = cluster(1, { backupRepository: location });
  const lead = (recovery: string) => {
    const values: Record<string, string | undefined> = { repository: location, recovery_passphrase: recovery, passphrase: own };
    const options = { repository: repositorySettings((name) => values[name]), dataDir: scratch.path, log: silentLog };
    const keeper = new RepositoryKeeper({ options, state: () => c.marathon.state, feed: (event) => c.dispatch(event) });
    return { keeper, passphrase: options.repository?.passphrase };
  };
  const first = await lead("first").keeper.repository();
  await runRestic(first, ["backup", "--stdin"], { input: "data" });
  await abandonLock(location, first.passphrase);
  c.dispatch({ kind: "backupsChecked", cleaner: "m1" });
  c.restart();

  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const { keeper, passphrase } = lead(passphrases);
  const checkAfter = async (minutes: number): Promise<void> => {
    vi.advanceTimersByTime(minutes * 60_000);
    await keeper.check();
    await keeper.check();
    expect(c.marathon.state.backups.problem).toBeUndefined();
  };
  await checkAfter(0);
  // Agents get this passphrase, so it must not be the operator's.
  expect(await keeper.repository()).toMatchObject({ passphrase: first.passphrase });
  expect(await listSnapshots(await keeper.repository())).toHaveLength(1);
  await checkAfter(7);
  expect(locksIn(location)).toEqual([]);
  await checkAfter(1);
  expect(await keeper.repository()).toMatchObject({ passphrase });
  expect(await listSnapshots({ ...first, passphrase: must(passphrases.split("\n")[0], "the passphrase") })).toHaveLength(1);
});

test(
  "a key rotation replaces the repository's keys, and no passphrase restores a stale backup by default",
  long,
  async (context) => {
    need(context, "restic");
    const scratch = scratchDir("repository");
    onTestFinished(scratch.remove);
    const location = `${scratch.path}/repository`;
    const rotated = {
      ...keys,
      rootKey: `${keys.rootKey.startsWith("a") ? "b" : "a"}${keys.rootKey.slice(1)}`,
      retired: [{ rootKey: keys.rootKey }],
    };
    const [old, next] = [recoveryPassphrase(keys), recoveryPassphrase(rotated)];
    const settingsFor = (text: string) => {
      const values: Record<string, string> = { repository: location, recovery_passphrase: text };
      return must(
        repositorySettings((name) => values[name]),
        "the repository",
      );
    };
    const [c, { store }] = [cluster(1, { backupRepository: location }), await backupCluster()];
    const latestRepository = { current: settingsFor(old) };
    const options = { latestRepository, dataDir: scratch.path, log: silentLog };
    const lead = () => new RepositoryKeeper({ options, state: () => c.marathon.state, feed: (event) => c.dispatch(event) });
    const keeper = lead();
    const upload = async (under: typeof keys, createdAtMs: number) => {
      const repository = { ...latestRepository.current, ...(await keeper.repository()), ownPassphrase: "my own" };
      const snapshot = { createdAtMs, state: store.current, marathon: c.store, master: new Map() };
      await uploadBackup(repository, under, snapshot, { recent: 5, days: 0 });
    };
    const keysAfter = async (leader: RepositoryKeeper): Promise<number> => {
      await leader.check();
      await leader.check();
      return readdirSync(`${location}/keys`).length;
    };
    const seed = (passphrase: string, suffix = "") => seedFromRepository(location + suffix, passphrase, [marathonService], {});
    await upload(keys, 1);
    const [first] = await listSnapshots(await keeper.repository());
    latestRepository.current = settingsFor(`${next}\n${old}\n`);
    expect(await keysAfter(keeper)).toBe(4);
    await upload(rotated, 2);
    await expect(seed(old)).rejects.toThrow("has another recovery passphrase");
    expect(await keysAfter(lead())).toBe(2);
    await expect(seed(old)).rejects.toThrow("The passphrase is wrong");
    await runRestic(await keeper.repository(), ["key", "add"], { input: "my own\n" });
    for (const passphrase of [next, "my own"]) expect((await seed(passphrase)).createdAtMs).toBe(2);
    expect((await seed(next, `#${first?.id}`)).createdAtMs).toBe(1);
    expect(await listSnapshots(settingsFor(old))).toHaveLength(2);
  },
);
