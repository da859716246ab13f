// What a backup does in its pause, with real restic. Each volume has one writer, which is named after it.
import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import type { BackupTransfer } from "@mesolite/base";
import { expect, type TestContext, test } from "vitest";
import { need } from "../../../../../tests/support/needs.ts";
import { scratchDir } from "../../../../../tests/support/scratch.ts";
import type { LocalVolume, TransferContext } from "../transfer-context.ts";
import { backupVolumes } from "./backup-volumes.ts";

function setUp(testContext: TestContext, hasRoom: boolean) {
  need(testContext, "root", "restic");
  const scratch = scratchDir("pause");
  const repository = { location: `${scratch.path}/repository`, passphrase: "secret", environment: {} };
  const env = { ...process.env, RESTIC_REPOSITORY: repository.location, RESTIC_PASSWORD: "secret", RESTIC_CACHE_DIR: "cache" };
  const sh = (script: string): string => execFileSync("sh", ["-ec", script], { cwd: scratch.path, env, encoding: "utf8" });
  sh(`mkdir work db cache-dir; echo old | tee db/state > cache-dir/state; head -c 40M /dev/zero > db/table; restic init
    mount -t tmpfs -o size=${hasRoom ? 200 : 20}m work work`);
  testContext.onTestFinished(() => {
    sh("umount --lazy work");
    scratch.remove();
  });
  const paused: string[] = [];
  const transferDir = mkdtempSync(`${scratch.path}/work/`);
  const hooks = { pause: ":", resume: ":" };
  const context = {
    signal: new AbortController().signal,
    workDir: `${scratch.path}/work`,
    volume: (from: LocalVolume) => ({ ...from, path: `${scratch.path}/${from.persistenceId}` }),
    users: (volumes: LocalVolume[]) =>
      volumes.map(({ persistenceId }) => ({ spec: { containerId: persistenceId }, isStarted: true, isWriter: true })),
    delayLaunches: () => () => {},
    scratch: async () => transferDir,
    progress: () => {},
    containerizer: {
      async setPaused(id: string, isPaused: boolean) {
        if (isPaused) paused.push(id);
        sh(`echo ${isPaused ? "paused" : "resumed"} | tee db/state > cache-dir/state; ${isPaused ? hooks.pause : hooks.resume}`);
      },
    },
  } as unknown as TransferContext;
  const volumes = ["cache-dir", "db"].map((name) => ({ from: { role: "r", persistenceId: name }, name, isLive: name !== "db" }));
  const backUp = (fields: Partial<BackupTransfer> = {}): Promise<string> =>
    backupVolumes({ kind: "backup", volumes, tags: ["good"], hooks: [], ...fields }, repository, context);
  return { sh, paused, hooks, backUp };
}

test("a live volume is neither paused nor copied, and a pause that cannot finish is not begun", async (context) => {
  const { sh, paused, backUp } = setUp(context, true);
  await expect(backUp({ maxPauseMs: 1 })).rejects.toThrow(/was not paused.*mesolite volume-disk/);
  expect(sh(`restic restore ${await backUp()} --target out > /dev/null; cat out/volumes/*/state`)).toBe("resumed\npaused\n");
  expect(paused).toEqual(["db"]);
});

test("without space for a copy, the pause does not need the repository", { tags: ["slow"] }, async (context) => {
  const { sh, paused, hooks, backUp } = setUp(context, false);
  await expect(backUp({ maxPauseMs: 1 })).rejects.toThrow("was not paused");
  hooks.pause = "mv repository away; touch repository";
  hooks.resume = "rm repository; mv away repository";
  expect(sh(`restic dump ${await backUp()} /volumes/db/state`)).toBe("paused\n");
  expect(paused).toEqual(["db"]);
});

test("restic saves nothing if the writer cannot be paused", { tags: ["slow"] }, async (context) => {
  const { sh, hooks, backUp } = setUp(context, false);
  hooks.pause = "false";
  await expect(backUp()).rejects.toThrow("Cannot pause");
  expect(JSON.parse(sh("restic snapshots --json --tag good"))).toEqual([]);
});
