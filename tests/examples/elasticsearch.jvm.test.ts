// @module-tag slow
import { expect, onTestFinished, test } from "vitest";
import { need } from "../support/needs.ts";
import { serverTimeoutMs } from "./example-app.ts";
import { openExampleCluster } from "./example-cluster.ts";
import { expectPrivate } from "./privacy.ts";
import { download } from "./readme.ts";

const options = { timeout: 1_800_000 };

test("three OpenSearch nodes form a cluster, and indexed documents can be searched", options, async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "curlAndJq", "docker");
  await download("elasticsearch");
  const cluster = await openExampleCluster("elasticsearch", { hasEngine: true });
  onTestFinished(() => cluster.close(), serverTimeoutMs);
  await cluster.type("sed -i 's/exec /ulimit -n 4096; &/' elasticsearch.json");
  const [deploy, search] = cluster.commands;
  const output = await cluster.type(`${deploy}${search}\n./es "/_cat/health?h=node.total"`, serverTimeoutMs);
  expect(output).toMatch(/"title" : "(Emma|Pride and Prejudice)"[^]*"title" : "(Emma|Pride and Prejudice)"/);
  expect(output.trimEnd()).toMatch(/\n3$/);
  expect(await cluster.type("mesolite logs --stderr -n all /data/elasticsearch")).toContain("can open only 4096 files");
  await expectPrivate(cluster, "/data/elasticsearch", 9200);
});
