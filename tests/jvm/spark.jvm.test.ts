/** Runs one Spark job. `npm run examples` runs more, from examples/spark. */
// @module-tag slow
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { need } from "../support/needs.ts";
import { repository } from "../support/program.ts";
import { installSpark, submit } from "./spark.ts";

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster("spark");
});

afterAll(() => cluster?.stop());

test("Spark counts primes on two executors", { timeout: 600_000 }, async (context) => {
  need(context, "jdk", "pip");
  installSpark();
  const job = submit(cluster.masterAddress, {}, [join(repository, "examples/spark/primes.py"), "100000"]);
  expect(await job.exited(120_000), job.output()).toBe(0);
  expect(job.output()).toContain("9592 primes below 100000, counted by 2 executors");
});
