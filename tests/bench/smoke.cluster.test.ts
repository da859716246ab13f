// Runs every benchmark once at a small size, so that a product change cannot break one unnoticed. The results are not checked.
import { expect, test } from "vitest";
import { names } from "../../bench/names.mjs";
import { condaPrograms } from "../support/conda.ts";
import { need } from "../support/needs.ts";
import { repository, runProgram } from "../support/program.ts";

const needs: Record<string, Parameters<typeof need>[1][]> = {
  batch: ["zookeeper", "cgroupV1", "netns", "slurm"],
  cli: ["docker", "zookeeper", "cgroupV1", "netns", "busybox", "micromamba"],
  compose: ["docker", "zookeeper", "cgroupV1", "netns", "busybox", "redis", "micromamba"],
  "idle-machine": ["zookeeper", "cgroupV1", "netns"],
  "large-cluster": ["zookeeper", "cgroupV1", "netns"],
  levelling: ["docker", "zookeeper", "cgroupV1", "netns"],
  logs: ["root", "cgroupV1", "netns"],
  million: ["zookeeper"],
  neighbours: ["root", "cgroups"],
  network: ["docker", "zookeeper", "cgroupV1", "netns", "wireguard", "iperf3"],
  peers: ["docker", "zookeeper", "cgroupV1", "netns", "busybox"],
  registry: ["zookeeper"],
  rollout: ["zookeeper"],
  ui: ["chromium"],
  volumes: ["zookeeper", "cgroupV1", "netns", "restic"],
  zookeeper: ["zookeeper"],
};

test.for(names)("the benchmark %s runs", { tags: ["slow"], timeout: 330_000 }, async (name, context) => {
  need(context, ...(needs[name] ?? []));
  const { status, output } = await runProgram(process.execPath, [`${repository}/bench/${name}.mjs`, "--smoke"], {
    timeoutMs: 300_000,
    env:
      name === "compose" || name === "cli" ? { PATH: `${process.env["PATH"]}:${condaPrograms("docker-compose", "5.5.1")}` } : {},
  });
  expect(status, output).toBe(0);
  expect(output).toContain(`{"bench":"${name}","case":`);
});
