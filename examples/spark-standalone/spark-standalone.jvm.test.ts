import { afterAll, expect, test } from "vitest";
import { type ExampleCluster, openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { installSpark } from "../../tests/jvm/spark.ts";
import { eventually } from "../../tests/support/eventually.ts";
import { need } from "../../tests/support/needs.ts";

let cluster: ExampleCluster | undefined;
afterAll(() => cluster?.close());

const resultOn = (workers: number): string => `Spark 4.3.0 computed 333332833333500000 on ${workers} workers`;

test("Spark 4 runs on workers that scale up and down, and that register with a replacement of the master", async (context) => {
  need(context, "jdk", "pip", "netns", "zookeeper", "ufw");
  installSpark("spark-standalone"); // Replaces the README's first command, because the machines have no internet access.
  const { type } = (cluster = await openExampleCluster("spark-standalone"));
  const [, deploy = "", scale = ""] = cluster.commands;
  expect(await type(deploy, 900_000)).toContain(resultOn(2));
  expect(await type(scale, 600_000)).toContain(resultOn(3));

  await type("mesolite scale /data/spark/worker 2 && mesolite restart /data/spark/master", 600_000);
  const listWorkers = "mesolite exec /data/spark/master -- sh -c 'curl -sf $MESOS_CONTAINER_IP:8080/json/'";
  const hasWorkers = async (): Promise<boolean> => JSON.parse(await type(listWorkers)).aliveworkers === 2;
  await eventually("both workers register with the new master", hasWorkers, 400_000);
  expect(await type("./submit --total-executor-cores 2 squares.py", 600_000)).toContain(resultOn(2));
});
