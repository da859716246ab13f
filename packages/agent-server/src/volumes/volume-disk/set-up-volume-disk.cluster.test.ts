import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { silentLog } from "@mesolite/runtime";
import { unmountIfMounted, VolumeDisk, volumeDiskMark } from "@mesolite/service/volume-disk";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../../../../../tests/support/needs.ts";
import { scratchDir } from "../../../../../tests/support/scratch.ts";
import { ExtraDisks } from "../extra-disks.ts";
import { formatDisk } from "./prepare-disk.ts";
import { setUpVolumeDisk } from "./set-up-volume-disk.ts";

test("the agent and the command can mount the volume disk at the same time", async (context) => {
  need(context, "root");
  const scratch = scratchDir("volume-disk");
  const disk = new VolumeDisk(scratch.path);
  onTestFinished(() => {
    spawnSync("umount", [disk.mountPoint]);
    scratch.remove();
  });
  const record = { step: "done", uuid: randomUUID(), sizeBytes: 320 * 2 ** 20 } as const;
  await formatDisk(disk, record);
  mkdirSync(disk.mountPoint);
  await disk.mountAt(disk.mountPoint, record, () => {});
  writeFileSync(`${disk.mountPoint}/${volumeDiskMark}`, record.uuid);
  const done = async () => {};
  const host = { report: () => {}, confirm: done, stopAgentAndTasks: done, restartAgent: done };

  for (const agentDelayMs of [0, 2, 4, 8, 16, 32]) {
    await unmountIfMounted(disk.mountPoint);
    const agent = new ExtraDisks(scratch.path, [], silentLog);
    const [command, problem] = await Promise.all([
      setUpVolumeDisk(scratch.path, undefined, host).catch(String),
      sleep(agentDelayMs)
        .then(() => agent.mountVolumeDisk())
        .then(() => agent.problemOf(disk.mountPoint)),
    ]);
    agent.stop();
    expect(command).toContain("The volumes are on XFS");
    expect(problem).toBeUndefined();
  }
});
