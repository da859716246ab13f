import { afterAll, expect, test } from "vitest";
import {
  instanceOf,
  instancesOf,
  serverTimeoutMs,
  signalServer,
  waitForExplanation,
  waitForState,
  wipe,
} from "../../tests/examples/example-app.ts";
import { type ExampleCluster, openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { expectPrivate } from "../../tests/examples/privacy.ts";
import { download } from "../../tests/examples/readme.ts";
import { need } from "../../tests/support/needs.ts";

const app = "/data/cassandra";
const books = "1815 Emma\n1851 Moby-Dick\n1898 The War of the Worlds\n";

let cluster: ExampleCluster | undefined;
afterAll(() => cluster?.close());

test("the rows survive the replacement of each node, and a wiped seed does not create a second cluster", async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "curlAndJq", "docker");
  await download("cassandra");
  cluster = await openExampleCluster("cassandra", { hasEngine: true });
  const [deploy = "", use = "", replace = ""] = cluster.commands;
  expect(await cluster.type(deploy + use, 2 * serverTimeoutMs)).toContain(books);
  const [seed, second] = [await instanceOf(cluster, app, 0), await instanceOf(cluster, app, 1)];
  expect(seed.host).not.toBe(second.host);
  await expectPrivate(cluster, app, 9042);

  // Node 1 is replaced on its own agent, and gets a new address there.
  const agents: readonly { id: string }[] = JSON.parse(await cluster.type("mesolite agents --json"));
  const spare = agents.find(({ id }) => id !== seed.agentId && id !== second.agentId)?.id ?? "";
  await agentCall("DEACTIVATE_AGENT", spare);
  await wipe(cluster, app, 1);
  await waitForState(cluster, app, 1, "serving");
  expect(await cluster.type(`mesolite logs -n 5000 ${app}`)).toMatch(
    new RegExp(`Updated seed node IP list.*${(await instanceOf(cluster, app, 1)).ipAddress}`),
  );

  // The seed is replaced on another agent, while the only node with data does not respond.
  await agentCall("REACTIVATE_AGENT", spare);
  await agentCall("DEACTIVATE_AGENT", seed.agentId);
  const survivor = await instanceOf(cluster, app, 1);
  await signalServer(cluster, survivor, 9042, "STOP");
  await waitForState(cluster, app, 1, "unhealthy");
  const [defineInstance] = use.split("\n", 1);
  const replacing = cluster.start(`${defineInstance}\n${replace}`);
  await waitForExplanation(cluster, app, "It may have data, so this node does not create a new cluster.");
  expect((await instanceOf(cluster, app, 0)).state).not.toBe("serving");
  await signalServer(cluster, survivor, 9042, "CONT");
  expect(await replacing.exited(serverTimeoutMs), replacing.output()).toBe(0);
  expect(replacing.output()).toContain(books);
  expect((await instancesOf(cluster, app)).map(({ agentId }) => agentId)).toEqual([spare, second.agentId]);
});

async function agentCall(type: string, agentId: string): Promise<void> {
  await cluster?.askMaster("/api/v1", { type, [type.toLowerCase()]: { agent_id: { value: agentId } } });
}
