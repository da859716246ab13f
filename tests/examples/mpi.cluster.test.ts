// @module-tag slow
import { afterAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { type ExampleCluster, openExampleCluster } from "./example-cluster.ts";

let opened: Promise<ExampleCluster> | undefined;
const open = (): Promise<ExampleCluster> => (opened ??= openExampleCluster("mpi", { isNeighbour: true }));
afterAll(async () => (await opened)?.close());

async function frameworksOf(cluster: ExampleCluster): Promise<readonly { name: string; tasks: readonly unknown[] }[]> {
  return JSON.parse(await cluster.askMaster("/state")).frameworks;
}

test("an MPI job runs on three separate machines, and leaves no framework behind", { timeout: 300_000 }, async (context) => {
  need(context, "netns", "zookeeper", "ufw", "mpi");
  const cluster = await open();
  const output = await cluster.type("./mpirun.mjs -n 6 python3 pi.py", 180_000);
  expect(output).toContain("pi is 3.141592654");
  const agents = [...output.matchAll(/^rank \d of 6 ran on the agent (\S+):5051$/gm)].map(([, agent = ""]) => agent);
  expect(agents.toSorted()).toEqual(cluster.agents.flatMap(({ ip }) => [ip, ip]));
  expect((await frameworksOf(cluster)).map(({ name }) => name)).toEqual(["marathon"]);
});

test("a job larger than the cluster is refused, and a failed job exits with a non-zero status", async (context) => {
  need(context, "netns", "zookeeper", "ufw", "mpi");
  const cluster = await open();
  await expect(cluster.type("./mpirun.mjs -n 1000 hostname")).rejects.toThrow(/status 1:[^]*1000 ranks.*capacity for only 48/);
  await expect(cluster.type("./mpirun.mjs -n 2 false")).rejects.toThrow("status 1:");
  await expect(cluster.type("./mpirun.mjs -n many hostname")).rejects.toThrow(/status 2:[^]*Usage: mpirun\.mjs/);
});

test("a job of a role waits for a full cluster, and then runs a copied program with its data", async (context) => {
  need(context, "netns", "zookeeper", "ufw", "mpi");
  const cluster = await open();
  await cluster.type("mkdir data; echo copied > data/word; printf '#!/bin/sh\\ncat data/word' > show; chmod +x show");
  const first = cluster.start("exec ./mpirun.mjs -n 3 --cpus 3 sleep 600");
  await eventually("the first job runs", async () => (await frameworksOf(cluster)).some(({ tasks }) => tasks.length === 3));
  const second = cluster.start("exec ./mpirun.mjs -n 3 --cpus 2 --role data/hpc --file data ./show");
  await second.waitForOutput("waiting for resources for 3 ranks", 60_000);
  await first.stop();
  expect(await second.exited(90_000), second.output()).toBe(0);
  expect(second.output().match(/^copied$/gm)).toHaveLength(3);
});
