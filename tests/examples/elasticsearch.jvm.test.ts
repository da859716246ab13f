// @module-tag slow
import { expect, onTestFinished, test } from "vitest";
import { need } from "../support/needs.ts";
import { serverTimeoutMs, waitForExplanation } from "./example-app.ts";
import { openExampleCluster } from "./example-cluster.ts";
import { expectPrivate } from "./privacy.ts";
import { download } from "./readme.ts";

const options = { timeout: 1_800_000 };

test("three OpenSearch nodes form a cluster, and indexed documents can be searched", options, async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "curlAndJq", "docker");
  await download("elasticsearch");
  const cluster = await openExampleCluster("elasticsearch", { hasEngine: true });
  onTestFinished(() => cluster.close(), serverTimeoutMs);
  const [deploy, search] = cluster.commands;
  const output = await cluster.type(`${deploy}${search}\n./es "/_cat/health?h=node.total"`, serverTimeoutMs);
  expect(output).toMatch(/"title" : "(Emma|Pride and Prejudice)"[^]*"title" : "(Emma|Pride and Prejudice)"/);
  expect(output.trimEnd()).toMatch(/\n3$/);
  await expectPrivate(cluster, "/data/elasticsearch", 9200);
});

test("on separate machines with a low limit on open files, explain shows the limit and the remedy", options, async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven");
  await download("elasticsearch");
  const cluster = await openExampleCluster("elasticsearch");
  onTestFinished(() => cluster.close(), serverTimeoutMs);
  await cluster.type("node download.mjs --upload", serverTimeoutMs);
  await cluster.type("sed 's/exec /unset LD_PRELOAD; ulimit -n 4096; &/' elasticsearch.json | mesolite apply --no-wait -");
  await waitForExplanation(cluster, "/data/elasticsearch", "can open 4096. Start the agent with LimitNOFILE=65536");
});
