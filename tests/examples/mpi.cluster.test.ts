// @module-tag slow
import { afterAll, expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { openPlayground, type Playground } from "./playground.ts";
import { commandsOf } from "./readme.ts";

let playground: Playground | undefined;
afterAll(() => playground?.close());

test("an MPI job runs on three agents, and leaves no framework behind", async (context) => {
  need(context, "netns", "mpi");
  playground = await openPlayground("mpi");
  const output = await playground.type(commandsOf("mpi").join(""), 110_000);
  expect(output).toContain("pi is 3.141592654");
  const agents = [...output.matchAll(/^rank \d of 6 ran on the agent (\S+)$/gm)].map(([, agent]) => agent);
  expect(agents.toSorted()).toEqual([5051, 5051, 5052, 5052, 5053, 5053].map((port) => `127.0.0.${port - 5050}:${port}`));
  const state = JSON.parse(await playground.type("curl -s 127.0.0.1:5050/state")) as { frameworks: { name: string }[] };
  expect(state.frameworks.map(({ name }) => name)).toEqual(["marathon"]);
});

test("a job larger than the cluster reports that it is waiting, and a failed job exits with a non-zero status", async (context) => {
  need(context, "netns", "mpi");
  const cluster = (playground ??= await openPlayground("mpi"));
  const large = cluster.type("timeout 9 examples/mpi/mpirun.mjs -n 1000 hostname", 60_000);
  await expect(large).rejects.toThrow(
    /status 124[^]*waiting for resources for 1000 ranks[^]*mesolite explain \S+-\d{4}" for details/,
  );
  await expect(cluster.type("examples/mpi/mpirun.mjs -n 2 false")).rejects.toThrow("status 1:");
  await expect(cluster.type("examples/mpi/mpirun.mjs -n many hostname")).rejects.toThrow(/status 2:[^]*Usage: mpirun\.mjs/);
});
