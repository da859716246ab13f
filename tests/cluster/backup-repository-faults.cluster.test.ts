// @module-tag slow
// Repositories that lose data, hang or refuse deletions, with the installed restic and a current one.
import { hash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { withRestic } from "../../packages/agent-server/src/volumes/backup/run-restic.ts";
import { must } from "../../packages/base/src/index.ts";
import { RepositoryKeeper } from "../../packages/marathon-server/src/backup/repository-keeper.ts";
import { marathonService } from "../../packages/marathon-server/src/service.ts";
import { cluster } from "../../packages/marathon/test/cluster.ts";
import { recoveryPassphrase } from "../../packages/member-server/src/backup/encrypted-keys.ts";
import { uploadBackup } from "../../packages/member-server/src/backup/repository-backups.ts";
import { checkBackupEdits } from "../../packages/member-server/src/backup/repository-settings.ts";
import { seedFromRepository } from "../../packages/member-server/src/backup/seed-from-repository.ts";
import { Catalog } from "../../packages/member-server/src/settings/catalog.ts";
import { encodeValues } from "../../packages/member-server/src/settings/encrypted-values.ts";
import { backupCluster, keys } from "../../packages/member-server/test/backup-cluster.ts";
import { silentLog } from "../../packages/runtime/src/index.ts";
import { findKey } from "../../packages/service/src/backup/find-key.ts";
import { openStorage } from "../../packages/service/src/backup/open-storage.ts";
import {
  checkRunner,
  findLostFiles,
  listSnapshots,
  pruneAccess,
  repositorySettings,
  runRestic,
} from "../../packages/service/src/index.ts";
import { backupServers, type BackupValues } from "../support/backup-servers.ts";
import { condaPrograms } from "../support/conda.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

const recovery = recoveryPassphrase(keys);
const settingsOf = (values: BackupValues) =>
  must(
    repositorySettings((name) => values[name] ?? (name === "passphrase" ? "p" : undefined)),
    "the settings",
  );
const prefixed = (values: BackupValues) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`backup.${name}`, value]));
const flipped = (content: Buffer): Buffer => Buffer.from(content.map((byte, at) => (at === 40 ? ~byte : byte)));
const seed = (source: string, marathon: readonly string[] = []) =>
  seedFromRepository(source, recovery, [marathonService], { marathon });
let dir = "";

async function open(values: BackupValues, hasRecovery = false) {
  const settings = settingsOf({ ...values, ...(hasRecovery && { recovery_passphrase: recovery, passphrase: "" }) });
  await runRestic(pruneAccess(settings, settings), ["init"]);
  const c = cluster(1, { backupRepository: settings.location });
  const lead = (repository = settings, parts = 1) =>
    new RepositoryKeeper({
      options: { repository, repositoryCheck: { cron: "0 5 * * *", parts }, dataDir: dir, log: silentLog },
      state: () => c.marathon.state,
      feed: (event) => c.dispatch(event),
    });
  const repository = await lead().repository();
  const state = {
    ...(await backupCluster()).store.current,
    settings: { values: encodeValues(keys, prefixed(values)), overrides: {}, history: [] },
  };
  return {
    state,
    repository,
    storage: openStorage(pruneAccess(settings, repository), undefined),
    restic: (...args: string[]) => runRestic(repository, args),
    ids: async () => (await listSnapshots(repository)).map(({ id }) => id),
    upload: (createdAtMs: number) =>
      uploadBackup(
        { ...settings, ...repository },
        keys,
        { createdAtMs, state, marathon: c.store, master: new Map() },
        { recent: 1, days: 0 },
      ),
    /** The first steps of a new leader, for which the scheduled check is due. */
    async check(...options: Parameters<typeof lead>) {
      const { location = settings.location, damagedIds = [], read, ...rest } = c.marathon.state.backups.check ?? {};
      c.dispatch({
        kind: "backupsChecked",
        check: { ...rest, location, damagedIds, atMs: 0, read: { atMs: 0, part: read?.part ?? 0 } },
      });
      c.restart();
      const keeper = lead(...options);
      for (let step = 0; step < 2; step++) await keeper.check();
      return { keeper, ...c.marathon.state.backups.check, warnings: c.http("GET", "/v2/volume-backups").json.warnings };
    },
  };
}

function filesIn(directory: string): string[] {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map(({ parentPath, name }) => `${parentPath}/${name}`).sort((a, b) => statSync(b).size - statSync(a).size);
}

describe.for(["installed", "0.18.1"])("restic %s", { timeout: 600_000 }, (version) => {
  beforeEach((context) => {
    need(context, "root", "restic", "rclone", "micromamba");
    if (version !== "installed") vi.stubEnv("PATH", `${condaPrograms("restic", version)}:${process.env["PATH"]}`);
    const scratch = scratchDir("repository");
    dir = scratch.path;
    mkdirSync(`${dir}/data`);
    for (const name of ["a", "b"]) writeFileSync(`${dir}/data/${name}`, randomBytes(100_000));
    // A snapshot of an absolute path has the times of /tmp, which other tests change. No later backup could store those again.
    const previous = process.cwd();
    process.chdir(dir);
    onTestFinished(() => {
      process.chdir(previous);
      vi.unstubAllEnvs();
      scratch.remove();
    });
  });

  const corrupt = (file: string): void => writeFileSync(file, flipped(readFileSync(file)));
  // The three snapshots have both files, the first and the second. The files share a pack.
  test.for([
    { fault: "a missing pack", type: "data", at: 0, damage: rmSync, lost: ["missing"], damaged: 3 },
    {
      fault: "a truncated pack",
      type: "data",
      at: 0,
      damage: (file: string) => truncateSync(file, 150_000),
      lost: ["truncated"],
      damaged: 2,
    },
    { fault: "a corrupt pack", type: "data", at: 0, damage: corrupt, lost: [], damaged: 2 },
    { fault: "a corrupt directory", type: "data", at: 1, damage: corrupt, lost: [], damaged: 1 },
    { fault: "a missing index file", type: "index", at: 0, damage: rmSync, lost: [], damaged: 0 },
    {
      fault: "a truncated index file",
      type: "index",
      at: 0,
      damage: (file: string) => truncateSync(file, 50),
      lost: ["badIndex"],
      damaged: 0,
    },
  ])(
    "$fault is repaired, intact data stays, and the next backup stores the rest",
    async ({ type, at, damage, lost, damaged }) => {
      const { repository, restic, check, ids } = await open({ repository: `${dir}/repository` });
      await restic("backup", "data");
      const file = filesIn(`${dir}/repository/${type}`)[at] ?? "";
      for (const name of ["a", "b"]) await restic("backup", `data/${name}`);
      damage(file);
      expect([...(await findLostFiles(checkRunner(repository))).values()]).toEqual(lost);
      const found = await check();
      expect(found.warnings).toEqual([expect.stringContaining("has been repaired")]);
      expect(found.damagedIds).toHaveLength(damaged);
      await restic("backup", "--force", "data");
      await restic("check", "--read-data");
      expect((await check()).damagedIds).toEqual([]);
      expect(await ids()).toHaveLength(4);
    },
  );

  test("successive leaders read all parts in turn", async () => {
    const { check } = await open({ repository: `${dir}/repository` });
    for (const part of [1, 2, 1]) expect(await check(undefined, 2)).toMatchObject({ read: { part }, warnings: [] });
  });

  test("a rebuild from a damaged backup names an earlier one, and a damaged index fails the next backup", async () => {
    const { repository, upload } = await open({ repository: `${dir}/repository` }, true);
    await upload(1);
    const earlier = filesIn(`${dir}/repository/data`);
    await upload(2);
    rmSync(filesIn(`${dir}/repository/data`).find((file) => !earlier.includes(file)) ?? "");
    const message = await seed(repository.location).then(() => "", String);
    expect(message).toContain("is damaged");
    expect((await seed(/pass --restore (\S+)/.exec(message)?.[1] ?? "")).createdAtMs).toBe(1);
    await upload(3);
    expect((await seed(repository.location)).createdAtMs).toBe(3);
    truncateSync(filesIn(`${dir}/repository/index`)[0] ?? "", 50);
    await expect(upload(4)).rejects.toThrow(/is damaged.*index/);
  });

  test.for(["rest", "s3", "sftp"] as const)("on %s, a corrupt pack is replaced, and one of many keys is found", async (kind) => {
    const { repository, restic, storage, check } = await open(await backupServers[kind](dir));
    await restic("backup", "data");
    for (const id of String(await restic("list", "packs")).match(/\w{64}/g) ?? []) {
      const path = `data/${id.slice(0, 2)}/${id}`;
      await storage.write(path, flipped(await storage.read(path)));
    }
    expect((await check()).problem).toContain("has been repaired");
    await restic("backup", "--force", "data");
    await restic("check", "--read-data");

    const { RESTIC_KEY_HINT: own = "", ...environment } = repository.environment;
    for (let added = 0; added < 21;) {
      const [salt, data] = [64, 160].map((bytes) => randomBytes(bytes).toString("base64"));
      const key = Buffer.from(JSON.stringify({ kdf: "scrypt", N: 2, r: 1, p: 1, salt, data }));
      if (hash("sha256", key) < own && ++added) await storage.write(`keys/${hash("sha256", key)}`, key);
    }
    expect(await findKey(repository, undefined)).toContain(own);
    expect(await listSnapshots({ ...repository, environment })).toHaveLength(2);
    await expect(listSnapshots({ ...repository, passphrase: "wrong" })).rejects.toMatchObject({ code: "wrongPassphrase" });
  });

  test.for(["rest", "s3"] as const)("on %s, only Marathon deletes, also after a rebuild", async (kind) => {
    const values = await backupServers[kind](dir);
    const { state, repository, upload, ids, check } = await open(values, true);
    const secret = kind === "s3" ? "s3_secret_key" : "rest_password";
    const set = (name: string, value = "") =>
      checkBackupEdits({ catalog: new Catalog([marathonService]), keys }, state, [{ key: `backup.${name}`, value }]).then(
        () => "",
        String,
      );
    expect(await set(secret, values[secret])).toBe("");
    expect(await set(`prune_${secret}`, values[secret])).toContain("a secret that agents do not get");
    expect(await set(`prune_${secret}`, "bad-secret")).toContain(`backup.prune_${secret}`);
    expect(JSON.stringify(repository)).not.toContain("test-secret");

    for (const atMs of [1, 2]) await upload(atMs);
    const [latest, expired] = await ids();
    await expect(openStorage(repository, undefined).remove(`snapshots/${expired}`)).rejects.toThrow("403");
    expect((await check()).warnings).toEqual([]);
    expect(await ids()).toEqual([latest]);

    for (const prefix of ["", "prune_"]) {
      const flags = Object.keys(values).flatMap((name) =>
        name.startsWith("prune_") ? [] : `--backup_${name}=${values[prefix + name] ?? values[name]}`,
      );
      const rebuilt = await seed(values[`${prefix}repository`] ?? repository.location, flags);
      const { "backup.ca_certificate": _ca, ...expected } = state.settings.values;
      expect(rebuilt.state.settings?.values).toMatchObject(expected);
    }
  });

  test("without the access for pruning, corruption stops backups, and the warnings name the settings", async () => {
    const values = Object.entries(await backupServers.rest(dir)).filter(([name]) => !name.startsWith("prune_"));
    const { upload, check, ids } = await open(Object.fromEntries(values), true);
    for (const atMs of [1, 2]) await upload(atMs);
    corrupt(filesIn(`${dir}/served/prod/data`)[0] ?? "");
    const { warnings, keeper } = await check();
    expect(warnings).toEqual([
      expect.stringMatching(/repair failed.*prune_rest_user/),
      expect.stringMatching(/not deleted.*prune_rest_user/),
    ]);
    expect(() => keeper.approveBackup([])).toThrow(/damaged: the pack \w+ is corrupt/);
    expect(await ids()).toHaveLength(2);
  });

  test("a backup ends if the server never responds, or stalls midway", async ({ signal }) => {
    const asMaster = (repository) =>
      runRestic(repository, ["backup", "--quiet", `${dir}/data`], { timeoutMs: 3_600_000, signal });
    // The agent reads progress reports, which must not count as work. It always prefers the installed restic.
    const asAgent = (repository) => {
      const workDir = mkdtempSync(`${dir}/agent-`);
      const run = { args: ["backup", "--json", "/volumes/data"], volumes: [{ name: "data", path: `${dir}/data` }] };
      return withRestic(repository, { signal, workDir, scratch: async () => workDir }, (start) => start(run).finished);
    };
    const attempts = [];
    for (const startServer of Object.values(backupServers)) {
      const { repository } = await open(await startServer(dir));
      const port = /:(\d+)\//.exec(repository.location)?.[1] ?? "";
      for (const [backUp, limit] of [asMaster, asAgent].flatMap((one) => [0, 100_000].map((bytes) => [one, bytes] as const))) {
        let bytesLeft = limit;
        const relay = createServer((client) => {
          const server = connect(Number(port), "127.0.0.1");
          for (const socket of [client, server]) socket.on("error", () => {});
          client.on("data", (data) => (bytesLeft -= data.length) > 0 && server.write(data)).on("close", () => server.destroy());
          server.pipe(client, { end: false });
        }).listen(0, "127.0.0.1");
        onTestFinished(() => void relay.close());
        await once(relay, "listening");
        const location = repository.location.replace(port, String((relay.address() as AddressInfo).port));
        attempts.push(backUp({ ...repository, location }).then(() => "saved", String));
      }
    }
    const messages = await Promise.all(attempts);
    expect(messages).toEqual(messages.map(() => expect.stringContaining("Cannot reach the backup repository")));
    expect(messages.join()).not.toContain("secret");
  });
});
