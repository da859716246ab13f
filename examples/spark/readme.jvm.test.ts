/** Runs the README's commands on separate machines. Only the submitter's machine has Spark. */
import { expect, onTestFinished, test } from "vitest";
import { openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { commandsOf } from "../../tests/examples/readme.ts";
import { installSpark } from "../../tests/jvm/spark.ts";
import { need } from "../../tests/support/needs.ts";

test("the README's job runs on three separate machines", async (context) => {
  need(context, "jdk", "pip", "netns");
  installSpark(); // Replaces the README's first command, because the machines have no internet access.
  const [, submit = ""] = commandsOf("spark");
  const cluster = await openExampleCluster("spark");
  onTestFinished(() => cluster.close());
  expect(await cluster.type(submit, 600_000)).toContain("148933 primes below 2000000, counted by 3 executors");
  const { completed_frameworks } = JSON.parse(await cluster.type("curl -s $MESOLITE_MASTER/state"));
  const tasks: readonly { slave_id: string }[] = completed_frameworks[0].completed_tasks;
  expect(new Set(tasks.map((task) => task.slave_id)).size).toBe(3);
});
