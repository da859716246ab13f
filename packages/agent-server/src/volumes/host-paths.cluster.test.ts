import { execSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { hasHostData, unmountedDisk } from "./host-paths.ts";
import { restoreHostPath } from "./host-restore.ts";
import { volumeContents } from "./volume-contents.ts";
import { VolumeGuard } from "./volume-guard.ts";

function machine(script: string) {
  const dir = mkdtempSync("/var/tmp/mesolite-host-path-");
  const sh = (command: string, cwd = dir): string => execSync(command, { cwd, encoding: "utf8" });
  onTestFinished(() => {
    sh("umount -q data/inner data 2>&1 || :");
    rmSync(dir, { recursive: true });
  });
  sh(`mkdir work; ${script}`);
  const [workDir, path] = [`${dir}/work`, `${dir}/data`];
  const volume = { role: "shop", persistenceId: "old", path: `${dir}/old` };
  const guard = new VolumeGuard(workDir, () => [volume]);
  const containers = guard.watch({ onExit: () => {}, launch: async () => ({ kind: "started" }), destroy: async () => {} });
  const context = {
    workDir,
    signal: new AbortController().signal,
    users: guard.users.bind(guard),
    delayLaunches: () => () => {},
  };
  return {
    dir,
    sh,
    guard,
    volume,
    containers,
    hasData: (agentId = "lost") => hasHostData(workDir, { path, agentId }),
    launch: (hostPath = path) => containers.launch({ containerId: "c", taskId: "t", volumes: [{ hostPath }] }, 1),
    restore: (isFinal: boolean, write = "echo new > file") =>
      restoreHostPath({ path, key: "k", isFinal }, context, async (to) => void sh(write, to)),
  };
}

// Only root can mount a disk.
describe.skipIf(process.getuid?.() !== 0)("a host path", () => {
  test("is exchanged once, after its task has stopped, and its files are kept", async () => {
    const { sh, restore, launch, containers } = machine("mkdir data; echo old > data/file");
    await launch();
    await expect(restore(false, "touch partial; false")).rejects.toThrow("partial");
    await restore(false);
    await expect(restore(true)).rejects.toThrow("Task t still uses");
    await containers.destroy("c");
    for (const isFinal of [true, false, true]) await restore(isFinal, "false");
    expect(sh("ls data; cat data/file data.replaced-*/file")).toBe("file\nnew\nold\n");
    expect(await launch()).toEqual({ kind: "started" });
  });

  test.each([true, false])("that must exist is not created (read-only: %s)", async (readOnly) => {
    const { dir, sh, containers } = machine(":");
    const launch = () =>
      containers.launch({ containerId: "c", volumes: [{ hostPath: `${dir}/data`, readOnly, mustExist: true }] }, 1);
    expect(await launch()).toMatchObject({ kind: "failed", message: expect.stringContaining(`${dir}/data does not exist`) });
    sh("mkdir data");
    expect(await launch()).toEqual({ kind: "started" });
  });

  test("that is a mount point is filled only if it is empty, and is not used before that has finished", async () => {
    const { sh, restore, launch, hasData } = machine("mkdir data; mount -t tmpfs -o size=1m disk data; touch data/file");
    await expect(restore(false)).rejects.toThrow("is a mount point");
    sh("rm data/file");
    await restore(false);
    expect([await hasData(), await launch()]).toMatchObject([false, { message: expect.stringContaining("has not finished") }]);
    await restore(true);
    expect([await hasData(), await launch()]).toEqual([true, { kind: "started" }]);
  });

  test.each([
    ["mkdir other; ln -s other data", "symbolic link"],
    ["touch data", "not a directory"],
    ["mkdir -p data/inner; mount -t tmpfs -o size=1m disk data/inner", "Another file system"],
  ])("is neither saved nor restored after: %s", async (script, message) => {
    const { dir, guard, restore } = machine(script);
    expect(() => guard.volume({ hostPath: `${dir}/data` })).toThrow(message);
    await expect(restore(false)).rejects.toThrow(message);
  });

  test("counts as present while it is empty only on the same machine", async () => {
    const { hasData } = machine("mkdir -p data/lost+found work/slaves/earlier");
    expect([await hasData(), await hasData("earlier")]).toEqual([false, true]);
  });

  test("is not used below an optional disk that is not mounted", () => {
    const { dir, sh } = machine('mkdir data; echo "LABEL=data $PWD/data/ ext4 defaults,nofail 0 2" > fstab');
    const problem = (path: string) => unmountedDisk(`${dir}/${path}`, `${dir}/fstab`);
    expect([problem("data/pg"), problem("database")]).toEqual([expect.stringContaining("not mounted"), undefined]);
    sh("mount -t tmpfs -o size=1m disk data");
    expect(problem("data/pg")).toBeUndefined();
  });
});

test.each([
  ["echo late >> old/file", "diverged"],
  ["cat old/file; chmod 700 old", "unchanged"],
])("an old copy whose last task runs `%s` is %s", async (script, verdict) => {
  const { sh, guard, volume, launch, containers } = machine("mkdir old; touch -d -1hour old/file old");
  const content = async () => (await volumeContents(guard, [volume])).get(volume.path);
  await launch(volume.path);
  await guard.markOutdated("old", 60_000);
  expect(await content()).toBe("outdated");
  sh(script);
  await containers.destroy("c");
  await expect.poll(content, { timeout: 20_000 }).toBe(verdict);
});
