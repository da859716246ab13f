/** An index survives an update of the app, a simultaneous crash of all daemons, and the replacement of a node. */
import { expect, onTestFinished, test } from "vitest";
import {
  instanceOf,
  instancesOf,
  serverTimeoutMs,
  signalServer,
  waitFor,
  waitForState,
  wipe,
} from "../../tests/examples/example-app.ts";
import { openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { expectPrivate } from "../../tests/examples/privacy.ts";
import { download } from "../../tests/examples/readme.ts";
import { need } from "../../tests/support/needs.ts";

const allBooks = /"count":5\b.*"failed":0\b/;

test.for([
  { where: "a cluster from init", isLocal: false },
  { where: "one machine", isLocal: true },
])("the README's commands work on $where, and the index survives failures", async ({ isLocal }, context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "curlAndJq", "docker");
  await download("elasticsearch");
  const cluster = await openExampleCluster("elasticsearch", { isLocal, hasEngine: true });
  onTestFinished(() => cluster.close(), serverTimeoutMs);
  const app = `${cluster.group}/elasticsearch`;
  const get = async (number: number, path: string): Promise<string> => {
    const { id, ipAddress } = await instanceOf(cluster, app, number);
    return cluster.type(`mesolite exec ${id} -- curl -sSf '${ipAddress}:9200${path}'`, serverTimeoutMs);
  };

  const [deploy = "", search = "", update = ""] = cluster.commands;
  expect(await cluster.type(deploy + search, serverTimeoutMs)).toContain('"title" : "Pride and Prejudice"');
  expect(new Set((await instancesOf(cluster, app)).map(({ host }) => host)).size).toBe(3);
  if (!isLocal) await expectPrivate(cluster, app, 9200);

  await cluster.crash();
  await waitForState(cluster, app, 0, "serving");
  expect(await cluster.type(update, serverTimeoutMs)).toMatch(allBooks);

  const shards = await get(0, "/_cat/shards/books?h=prirep,node");
  const primary = Number(/^p +node-(\d)/m.exec(shards)?.[1]);
  await wipe(cluster, app, primary);
  await waitForState(cluster, app, primary, "serving");
  expect(await get(primary, "/_cluster/health?wait_for_status=green&wait_for_nodes=3&timeout=5m")).toContain('"green"');
  expect(await get(primary, "/books/_count")).toMatch(allBooks);

  // A node without a quorum still responds, but must not count as healthy.
  for (const number of [1, 2]) await signalServer(cluster, await instanceOf(cluster, app, number), 9200, "STOP");
  await waitForState(cluster, app, 0, "unhealthy");
  // "mesolite explain" shows the failure of only one instance, which may be a paused one.
  await waitFor(cluster, app, "the health check logs the reason", async () =>
    (await cluster.type(`mesolite logs --stderr -n 1000 ${app}`)).includes("The node has no elected cluster manager."),
  );
  expect(await get(0, "/")).toContain('"name" : "node-0"');
});
