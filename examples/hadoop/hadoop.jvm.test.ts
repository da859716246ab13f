import { afterAll, expect, test } from "vitest";
import {
  instancesOf,
  serverTimeoutMs,
  waitFor,
  waitForExplanation,
  waitForState,
  wipe,
} from "../../tests/examples/example-app.ts";
import { type ExampleCluster, openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { expectPrivate } from "../../tests/examples/privacy.ts";
import { download } from "../../tests/examples/readme.ts";
import { need } from "../../tests/support/needs.ts";

const nameNode = "/data/hadoop/namenode";
const dataNodes = "/data/hadoop/datanode";

let cluster: ExampleCluster | undefined;
afterAll(() => cluster?.close());

test("a MapReduce job counts words, and its output survives the replacement of each data node", async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "docker");
  await download("hadoop");
  const opened = (cluster = await openExampleCluster("hadoop", { hasEngine: true }));
  const output = await cluster.type(cluster.commands.join(""), 2 * serverTimeoutMs);
  const words = await cluster.type(`cat README.md *.sh | tr -s ' \\t\\r\\f' '\\n' | grep -cx the`);
  const count = new RegExp(`^the\\t${Number(words)}$`, "m");
  expect(output).toMatch(count);
  expect(new Set((await instancesOf(cluster, dataNodes)).map(({ host }) => host)).size).toBe(2);
  await expectPrivate(cluster, nameNode, 8020);
  await expectPrivate(cluster, dataNodes, 9866);

  await wipe(cluster, dataNodes, 0);
  await waitForState(cluster, dataNodes, 0, "serving");
  await waitFor(cluster, dataNodes, "both data nodes have all blocks", async () => {
    const [first, ...others] = await blockCounts(opened);
    return first !== 0 && others.length === 1 && others[0] === first;
  });
  await wipe(cluster, dataNodes, 1);
  expect(await cluster.type(`./hadoop fs -cat "/words/part-*"`, serverTimeoutMs)).toMatch(count);

  await waitForState(cluster, dataNodes, 1, "serving");
  await wipe(cluster, nameNode, 0);
  await waitForExplanation(cluster, nameNode, "The name node's volume is empty, but data nodes exist.");
  await waitForState(cluster, dataNodes, 0, "unhealthy");
  await expect(cluster.type("./hadoop fs -ls /")).rejects.toThrow("/hadoop/namenode has no healthy instance");
});

/** Returns the number of blocks on each data node that the name node considers live. */
async function blockCounts(opened: ExampleCluster): Promise<readonly number[]> {
  const url = "http://namenode:9870/jmx?get=Hadoop:service=NameNode,name=NameNodeInfo::LiveNodes";
  return Array.from(
    (await opened.type(`mesolite exec /data/hadoop/client -- curl -sSf '${url}'`)).matchAll(/numBlocks\\":(\d+)/g),
    ([, blocks]) => Number(blocks),
  );
}
