import { expect, onTestFinished, test } from "vitest";
import { openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { installSpark } from "../../tests/jvm/spark.ts";
import { need } from "../../tests/support/needs.ts";

test.for([
  { where: "a cluster from init", isLocal: false },
  { where: "one machine", isLocal: true },
])("the README's job runs on the three agents of $where", async ({ isLocal }, context) => {
  need(context, "jdk", "pip", "netns", "zookeeper", "ufw");
  installSpark(); // Replaces the README's first command, because the machines have no internet access.
  const cluster = await openExampleCluster("spark", { isLocal });
  onTestFinished(() => cluster.close());
  const [, submit = ""] = cluster.commands;
  expect(await cluster.type(submit, 600_000)).toContain("148933 primes below 2000000, counted by 3 executors");
  const { completed_frameworks } = JSON.parse(await cluster.askMaster("/state"));
  const tasks: readonly { slave_id: string }[] = completed_frameworks[0].completed_tasks;
  expect(new Set(tasks.map((task) => task.slave_id)).size).toBe(3);
});
