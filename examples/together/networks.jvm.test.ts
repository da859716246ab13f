/** The three servers where their network differs: in a deployment from 0.4.0, and under `up` without root. */
import { expect, onTestFinished, test } from "vitest";
import { serverTimeoutMs } from "../../tests/examples/example-app.ts";
import { type ExampleCluster, openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { provideOpenFiles } from "../../tests/examples/open-files.ts";
import { expectPrivate } from "../../tests/examples/privacy.ts";
import { download } from "../../tests/examples/readme.ts";
import type { Machine } from "../../tests/support/machines/machines.ts";
import { need } from "../../tests/support/needs.ts";

const timeout = 3 * serverTimeoutMs;
const inNode = (number: number, group: string, action: string): string =>
  `mesolite exec -i $(mesolite services --json ${group}/cassandra | jq -r '.[0].endpoints[${number}].id') -- python3 - ${action} < cassandra/books.py`;

async function write(cluster: ExampleCluster): Promise<void> {
  await cluster.type(cluster.commands[0] ?? "", timeout);
  await cluster.type(`elasticsearch/es "/_bulk?refresh=true" elasticsearch/books.ndjson; ${inNode(0, cluster.group, "write")}`);
  await cluster.type("echo kept | hadoop/hadoop fs -put - /note", serverTimeoutMs);
}

async function expectData(cluster: ExampleCluster): Promise<void> {
  const poll = (lines: string) => expect.poll(() => cluster.type(lines), { interval: 5_000, timeout: serverTimeoutMs });
  await poll("elasticsearch/es /books/_count").toMatch(/"count":5\b.*"failed":0\b/);
  await poll(inNode(1, cluster.group, "read")).toContain("1815 Emma");
  await poll("hadoop/hadoop fs -cat /note").toBe("kept\n");
}

test("the servers of 0.4.0 keep their data when they move to the team's network", { timeout: 3 * timeout }, async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "curlAndJq", "docker");
  await download("elasticsearch", "hadoop", "cassandra");
  const cluster = await openExampleCluster("together", { writtenBy: "c00fe828", hasEngine: true });
  onTestFinished(() => cluster.close(), serverTimeoutMs);
  await write(cluster);
  for (const agent of cluster.agents) await agent.run("umount /usr/local/bin"); // Uncovers the default Java.
  await cluster.laptop.run("rm -r together elasticsearch hadoop cassandra spark mpi -f; mesolite example together");
  await provideOpenFiles(cluster.laptop, cluster.agents);
  await cluster.type(cluster.commands[0] ?? "", timeout);
  await expectData(cluster);
  await cluster.type(inNode(1, cluster.group, "write"), serverTimeoutMs);
  for (const [app, port] of [
    ["hadoop/namenode", 8020],
    ["hadoop/datanode", 9866],
    ["cassandra", 9042],
    ["elasticsearch", 9200],
  ] as const)
    await expectPrivate(cluster, `/data/${app}`, port);
});

test("the servers run under up without root", { timeout: 2 * timeout }, async (context) => {
  need(context, "netns", "maven", "curlAndJq");
  await download("elasticsearch", "hadoop", "cassandra");
  const startLocal = async (machine: Machine) => {
    const up = machine.start(`sysctl net.ipv4.ip_unprivileged_port_start=0; echo nameserver 127.0.0.1 > /etc/resolv.conf
      install -d -o nobody /var/lib/mesolite/up; cd /var/lib/mesolite/up
      HOME=$PWD exec setpriv --reuid=nobody --regid=nogroup --clear-groups mesolite up --agents 3 --resources cpus:4 --dns-port 53`);
    await up.waitForOutput("Ctrl-C ends it", serverTimeoutMs);
    return [up];
  };
  const cluster = await openExampleCluster("together", { isLocal: true, startLocal });
  onTestFinished(() => cluster.close(), serverTimeoutMs);
  await write(cluster);
  await expectData(cluster);
});
