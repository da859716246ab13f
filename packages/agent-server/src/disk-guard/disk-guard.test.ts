import { randomBytes } from "node:crypto";
import { closeSync, openSync, statSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import type { ContainerSpec } from "@mesolite/base";
import type { ContainerExited, Containerizer } from "@mesolite/containers";
import { expect, onTestFinished, test } from "vitest";
import { DiskGuard } from "./disk-guard.ts";
import { evictableContainers } from "../eviction/evictable-containers.ts";

const mib = 2 ** 20;

test.each(["sandbox", "volume", "layer", "inodes", "log", "host file"])(
  "a task that fills the disk (%s) is stopped, and keeps only its logs and volume",
  async (kind) => {
    const workDir = mkdtempSync(`${tmpdir()}/guard-`);
    onTestFinished(() => rmSync(workDir, { recursive: true }));
    let exit: (exited: ContainerExited) => void = () => {};
    let layerBytes = 0;
    // With the containerd image store, a layer is not on the disk of the engine's own directory.
    const dir = kind === "layer" ? "/proc" : `${workDir}/engine`;
    const backend: Partial<Containerizer> = {
      launch: async ({ containerId }) => ({
        kind: "started",
        pid: containerId === "hog" && kind === "host file" ? process.pid : 0,
      }),
      kill: async (containerId) => exit({ containerId, exit: { kind: "signaled", signal: 9 } }),
      destroy: async () => {},
      storage: async (id) => (id === "hog" ? { dir, layerDir: `${workDir}/engine`, layerBytes, volumePaths: [] } : undefined),
      onExit(listener) {
        exit = listener;
        return () => {};
      },
    };
    const containers = evictableContainers(backend as Containerizer, () => {});
    const exits: unknown[] = [];
    containers.onExit(({ containerId, limitation }) =>
      exits.push([containerId, limitation?.message, readdirSync(`${workDir}/hog`)]),
    );
    mkdirSync(`${workDir}/engine`);
    for (const containerId of ["db", "hog"]) {
      const [sandboxDir, hostPath] = [`${workDir}/${containerId}`, `${workDir}/${containerId}-data`];
      for (const path of [sandboxDir, hostPath]) mkdirSync(path);
      symlinkSync(hostPath, `${sandboxDir}/data`);
      writeFileSync(`${hostPath}/rows`, randomBytes(containerId === "db" ? 3 * mib : 1));
      const spec: Partial<ContainerSpec> = {
        containerId,
        sandboxDir,
        volumes: [{ hostPath, containerPath: "data", readOnly: false, isPersistent: true }],
      };
      await containers.launch(spec as ContainerSpec, 1);
    }
    writeFileSync(`${workDir}/hog/stdout`, "output");
    const hostFile = openSync(`${workDir}/host.log`, "w");
    onTestFinished(() => closeSync(hostFile));
    const space = { bsize: mib, blocks: 10, bavail: 2, files: 100, ffree: 40 };
    const guard = new DiskGuard({ workDir, minFreeBytes: 1024 * mib, containers, warn: () => {}, statfs: () => space });
    await guard.check(0);
    expect(guard.shortage()).toBeUndefined();

    if (kind === "layer") layerBytes = 2 * mib;
    else if (kind === "host file") writeFileSync(hostFile, randomBytes(2 * mib));
    else if (kind === "log") writeFileSync(`${workDir}/hog/stdout`, randomBytes(2 * mib));
    else if (kind === "inodes") for (let i = 0; i < 40; i++) writeFileSync(`${workDir}/hog/${i}`, "");
    else writeFileSync(`${workDir}/hog/${kind === "volume" ? "data/" : ""}junk`, randomBytes(2 * mib));
    space[kind === "inodes" ? "ffree" : "bavail"] = 0;
    await guard.check(1);
    expect(exits).toEqual([["hog", expect.stringContaining(kind === "host file" ? "/host.log" : "disk is full"), ["stdout"]]]);
    expect(readdirSync(`${workDir}/hog-data`)).toEqual(kind === "volume" ? ["junk", "rows"] : ["rows"]);
    expect(statSync(`${workDir}/hog/stdout`).size).toBe(kind === "log" ? mib / 4 : 6);
    expect(guard.shortage()).toContain(kind === "inodes" ? "10 inodes" : "1MB");
  },
);
