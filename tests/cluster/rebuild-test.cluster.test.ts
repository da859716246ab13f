// A cluster and a test of its rebuild share one repository, with real restic.
import { readdirSync, rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { RepositoryKeeper } from "../../packages/marathon-server/src/backup/repository-keeper.ts";
import { currentVolumes } from "../../packages/marathon/src/volume-backups/current-volumes.ts";
import { planBackup } from "../../packages/marathon/src/volume-backups/plan-backup.ts";
import { cluster } from "../../packages/marathon/test/cluster.ts";
import { resident } from "../../packages/marathon/test/resident-app.ts";
import { marathonService } from "../../packages/marathon-server/src/service.ts";
import { recoveryPassphrase } from "../../packages/member-server/src/backup/encrypted-keys.ts";
import { uploadBackup } from "../../packages/member-server/src/backup/repository-backups.ts";
import { seedFromRepository } from "../../packages/member-server/src/backup/seed-from-repository.ts";
import { backupCluster, keys } from "../../packages/member-server/test/backup-cluster.ts";
import { confirmRebuild } from "../../packages/membership/src/index.ts";
import { silentLog } from "../../packages/runtime/src/index.ts";
import { listSnapshots, repositorySettings, runRestic } from "../../packages/service/src/index.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

test("a rebuild deletes and displaces no backup until it is confirmed", { timeout: 400_000 }, async (context) => {
  need(context, "restic");
  const scratch = scratchDir("rebuild");
  onTestFinished(scratch.remove);
  const [location, recovery] = [`${scratch.path}/repository`, recoveryPassphrase(keys)];
  const settings = repositorySettings((name) => ({ repository: location, recovery_passphrase: recovery })[name]);
  const c = cluster(1, {
    backupRepository: location,
    backupKeepLast: 1,
    backupKeepDaily: 0,
    backupKeepWeekly: 0,
    backupKeepMonthly: 0,
  });
  c.http("POST", "/v2/apps", resident("/db"));
  c.advance(30_000);
  // Both clusters have the same state in Marathon, and differ only in their rebuilds.
  const keeperOf = ({ rebuilds = [] }) =>
    new RepositoryKeeper({
      options: { repository: settings, rebuilds: { current: rebuilds }, dataDir: scratch.path, log: silentLog },
      state: () => c.marathon.state,
      feed: (event) => c.dispatch(event),
    });
  const real = (await backupCluster()).store.current;
  const repository = await keeperOf(real).repository();
  async function backUp(state, createdAtMs: number): Promise<void> {
    const { tags } = planBackup(c.marathon.state, [...currentVolumes(c.marathon.state)], true);
    await runRestic(repository, ["backup", "--stdin", `--tag=${keeperOf(state).approveBackup(tags).join()}`], { input: "data" });
    const snapshot = { createdAtMs, state, marathon: c.store, master: new Map() };
    await uploadBackup({ ...settings, ...repository }, keys, snapshot, { recent: 1, days: 0 });
  }
  async function lead(state) {
    const keeper = keeperOf(state);
    for (let step = 0; step < 2; step++) await keeper.check();
    const { backups, warnings } = c.http("GET", "/v2/volume-backups").json;
    return {
      snapshots: readdirSync(`${location}/snapshots`).length,
      own: backups.map((one) => !one.isFromOtherCluster),
      warnings,
    };
  }
  const seed = (suffix = "") => seedFromRepository(location + suffix, recovery, [marathonService], {});

  await backUp(real, 1);
  const rebuilt = { ...real, rebuilds: (await seed()).state.rebuilds };
  await backUp(rebuilt, 2);
  expect(await lead(rebuilt)).toEqual({ snapshots: 4, own: [true, true], warnings: [] });
  expect(await lead(real)).toEqual({ snapshots: 4, own: [false, true], warnings: [] });
  const { id } = (await listSnapshots(repository))[0];
  expect(await seed()).toMatchObject({ createdAtMs: 1, note: expect.stringContaining(`#${id.slice(0, 8)}`) });

  const confirmed = confirmRebuild(rebuilt).value;
  await backUp(confirmed, 3);
  expect(await lead(confirmed)).toEqual({ snapshots: 2, own: [true], warnings: [] });
  const again = await seed();
  expect(again).toMatchObject({ createdAtMs: 3, note: undefined });

  const indexes = (): string[] => readdirSync(`${location}/index`);
  const [pack] = readdirSync(`${location}/data`, { recursive: true }).filter((path) => path.length > 64);
  rmSync(`${location}/data/${pack}`);
  const before = indexes();
  expect((await lead(again.state)).warnings).toEqual([expect.stringContaining("confirm-rebuild")]);
  expect(indexes()).toEqual(before);
});
