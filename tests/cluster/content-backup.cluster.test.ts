// @module-tag slow
// Images and project files in a real restic repository.
import { hash } from "node:crypto";
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { layerPath } from "../../packages/base/src/index.ts";
import { ArtifactStore } from "../../packages/marathon-server/src/artifacts/artifact-store.ts";
import { Catalog } from "../../packages/marathon-server/src/artifacts/catalog.ts";
import { LocalReplica } from "../../packages/marathon-server/src/artifacts/local-replica.ts";
import { ContentBackup, expiredContent } from "../../packages/marathon-server/src/backup/content-backup.ts";
import type { RepositoryCheck } from "../../packages/marathon/src/model/repository-check.ts";
import { silentLog } from "../../packages/runtime/src/index.ts";
import { listSnapshots, runRestic } from "../../packages/service/src/index.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

test("a new master gets the content of an earlier release from the repository", { timeout: 300_000 }, async (context) => {
  need(context, "restic");
  const { path: dir, remove } = scratchDir("content-backup");
  onTestFinished(remove);
  const repository = { location: `${dir}/repository`, passphrase: "p", environment: {} };
  await runRestic(repository, ["init"]);
  const catalog = new Catalog(async () => {});
  const pathOf = (layer: string): string => layerPath("/shop", hash("sha256", layer));
  let check: RepositoryCheck | undefined;
  const master = (name: string) => {
    const replicas = { local: new LocalReplica(`${dir}/${name}`, () => name, silentLog), peers: () => [] };
    const store = new ArtifactStore({
      catalog,
      replicas,
      limits: { belongsToTeam: () => true },
      mayAct: () => true,
      log: silentLog,
    });
    const backup = new ContentBackup(store, `${dir}/${name}`);
    const sync = (...layers: string[]): Promise<void> => {
      store.currentPaths = new Set(layers.map(pathOf));
      return backup.sync(repository, { id: "cluster", check, approve: (tags) => tags }, {});
    };
    return { store, sync, backup };
  };
  const [lost, next, layers] = [master("lost"), master("next"), ["base", "one", "two"]];
  for (const layer of layers) await lost.store.save({ path: pathOf(layer), data: Readable.from([gzipSync(layer)]) });
  for (const layer of ["one", "two", "two"]) await lost.sync("base", layer);
  expect(await listSnapshots(repository)).toHaveLength(2);
  const awaited: string[][] = [];
  next.backup.onAwaitedChanged = () => void awaited.push(layers.filter((layer) => next.backup.awaited.has(pathOf(layer))));
  await next.backup.findAwaited();
  await next.sync("base", "one");
  expect(awaited).toEqual([layers, ["base", "one"], ["one"], []]);
  expect(await next.store.missingBlobs(layers.map(pathOf))).toEqual([pathOf("two")]);

  // A restore must not follow a link out of a snapshot, because agents can write to the repository.
  const [{ id, tags }] = (await listSnapshots(repository)).toSorted((a, b) => b.timeMs - a.timeMs);
  const name = hash("sha256", gzipSync("two"));
  mkdirSync(`${dir}/outside`);
  writeFileSync(`${dir}/outside/${name}`, gzipSync("two"));
  symlinkSync(`${dir}/outside`, `${dir}/${name}`);
  await runRestic(repository, ["backup", "--host=mesolite", ...tags.map((tag) => `--tag=${tag}`), `${dir}/${name}`]);
  await runRestic(repository, ["forget", id]);
  await master("third").sync("base", "two");
  expect(readdirSync(`${dir}/outside`)).toEqual([name]);

  rmSync(`${repository.location}/data`, { recursive: true });
  mkdirSync(`${repository.location}/data`);
  await expect(lost.sync(...layers)).rejects.toThrow(/is damaged: the pack \w+ is missing/);
  await runRestic(repository, ["rebuild-index"]);
  check = { location: repository.location, atMs: 0, damagedIds: (await listSnapshots(repository)).map(({ id }) => id) };
  await lost.sync("base", "two");
  await next.sync(...layers);
  expect(await next.store.missingBlobs(layers.map(pathOf))).toEqual([]);
});

test("content expires with the cluster backups that need it", () => {
  const snapshot = (timeMs: number, tag: string) => ({ id: `${timeMs}`, timeMs, hostname: "", tags: [tag, "cluster=c"] });
  const snapshots = [...[7, 6, 5, 4, 3, 2, 1].map((time) => snapshot(time, "release-content")), snapshot(2.5, "cluster-backup")];
  expect([expiredContent(snapshots, "c"), expiredContent(snapshots, "other")]).toEqual([["4", "1"], []]);
});
