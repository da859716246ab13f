import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../../../../tests/support/needs.ts";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { arrangeVolumes } from "./arrange-volumes.ts";
import { ExtraDisks } from "./extra-disks.ts";
import { volumeContents } from "./volume-contents.ts";
import { VolumeGuard } from "./volume-guard.ts";

test("nothing uses the directory below a disk that is not mounted", async (context) => {
  need(context, "root");
  const scratch = scratchDir("disks");
  const root = `${scratch.path}/a disk`;
  onTestFinished(() => {
    spawnSync("umount", [root]);
    scratch.remove();
  });
  const mount = () => execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "disk", root]);
  const start = () => new ExtraDisks(scratch.path, [{ disk: { source: { type: "MOUNT", mount: { root } } } }], silentLog);
  mkdirSync(root);
  expect(start().problemOf(root), "a root that never was a mount point").toBeUndefined();
  mount();
  start();
  execFileSync("umount", [root]);

  const [disks, volume] = [start(), { role: "db", persistenceId: "data", path: root }];
  const guard = new VolumeGuard(scratch.path, () => [volume], disks);
  const containerizer = guard.watch({ onExit() {}, launch: async () => ({ kind: "started" }) });
  expect(await containerizer.launch({ containerId: "c", volumes: [{ hostPath: root }] }, 1)).toMatchObject({
    message: expect.stringContaining("Mount it"),
  });
  expect(() => guard.volume(volume)).toThrow("Mount it");
  expect(await volumeContents(guard, [volume])).toEqual(new Map());
  expect(disks.problemOf(`${root} 2`)).toBeUndefined();
  const remove = { kind: "remove", id: "r", path: root, to: `${root}/.destroyed-r`, isMount: true } as const;
  expect([arrangeVolumes([remove], { disks }).done, readdirSync(root)]).toEqual([[], []]);

  mount();
  expect(disks.problemOf(root), "before the postponed deletion").toBeDefined();
  expect(start().problemOf(root)).toBeUndefined();
});
