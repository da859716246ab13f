/** The index survives the loss of the leading master and the leading Marathon, and the app can be updated afterwards. */
import { expect, onTestFinished, test } from "vitest";
import { instancesOf, serverTimeoutMs, waitFor } from "../../tests/examples/example-app.ts";
import { openExampleCluster, startDaemon } from "../../tests/examples/example-cluster.ts";
import type { Machine } from "../../tests/support/machines/machines.ts";
import { download } from "../../tests/examples/readme.ts";
import { need } from "../../tests/support/needs.ts";
import type { Program } from "../../tests/support/program.ts";

const app = "/elasticsearch";
const zk = "zk://127.0.0.1:2181";
const ips = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
/** The daemons at 127.0.0.1, which the CLI uses, start last. They do not lead, so the test never kills them. */
const leaderIp = "127.0.0.2";

test("an index survives the failover of the master and Marathon", async (context) => {
  need(context, "netns", "maven", "curlAndJq", "zookeeper");
  await download("elasticsearch");
  let leaders: readonly Program[] = [];
  const startLocal = async (machine: Machine) => (leaders = await startReplicated(machine));
  const cluster = await openExampleCluster("elasticsearch", { isLocal: true, startLocal });
  onTestFinished(() => cluster.close(), serverTimeoutMs);
  const taskIds = async (): Promise<readonly string[]> => (await instancesOf(cluster, app)).map(({ id }) => id);
  const [deploy = "", search = "", update = ""] = cluster.commands;
  await cluster.type(deploy + search, serverTimeoutMs);
  const before = await taskIds();

  const info = "curl -sSf 127.0.0.1:8080/v2/info | jq -r '.leader, .marathon_config.mesos_leader_ui_url'";
  expect(await cluster.type(info)).toBe(`${leaderIp}:8080\nhttp://${leaderIp}:5050/\n`);
  await Promise.all(leaders.map((leader) => leader.stop("SIGKILL")));
  await waitFor(cluster, app, "another Marathon leads, under another master", async () =>
    /^127\.0\.0\.1:8080\nhttp:\/\/127\.0\.0\.[13]:/.test(await cluster.type(info)),
  );
  // Until then, `apply` refuses to stop an instance whose agent it does not see.
  await waitFor(cluster, app, "all agents have found the new master", async () => {
    const { slaves } = JSON.parse(await cluster.type("curl -sSfL 127.0.0.1:5050/slaves"));
    return slaves.filter(({ active }) => active).length === ips.length;
  });
  expect(await taskIds()).toEqual(before);
  expect(await cluster.type(update, serverTimeoutMs)).toMatch(/"count":5\b.*"failed":0\b/);
});

/** Starts ZooKeeper, three masters, two Marathons, a DNS server and three agents. Returns the leading master and Marathon. */
async function startReplicated(machine: Machine): Promise<readonly Program[]> {
  const until = async (condition: string): Promise<void> => {
    await machine.start(`until ${condition}; do sleep 1; done`).exited(serverTimeoutMs);
  };
  const own = (ip: string): string[] => [`--ip=${ip}`, `--hostname=${ip}`];
  const startMaster = (ip: string): Program =>
    startDaemon(machine, "master", [...own(ip), `--zk=${zk}/mesos`, "--quorum=2", `--work_dir=${machine.home}/master-${ip}`]);
  const startMarathon = (ip: string): Program =>
    startDaemon(machine, "marathon", [
      `--master=${zk}/mesos`,
      `--zk=${zk}/marathon`,
      `--hostname=${ip}`,
      `--http_address=${ip}`,
      `--artifact_store=file://${machine.home}/artifacts`,
    ]);

  const server = "org.apache.zookeeper.server.ZooKeeperServerMain 2181 zookeeper";
  machine.start(`exec java -Xmx128m -Dzookeeper.admin.enableServer=false -cp /usr/share/java/zookeeper.jar ${server}`);
  await until("ss -Hltn | grep -q :2181");
  const leaders = [startMaster(leaderIp), startMarathon(leaderIp)];
  await until(`curl -sf ${leaderIp}:8080/v2/leader && curl -si ${leaderIp}:5050/redirect | grep -qi '^location:'`);
  for (const ip of ips) if (ip !== leaderIp) startMaster(ip);
  startMarathon("127.0.0.1");
  const marathons = `--marathon=http://127.0.0.1:8080,http://${leaderIp}:8080`;
  startDaemon(machine, "dns", [`--master=${zk}/mesos`, marathons, "--work_dir=dns"]);
  for (const ip of ips)
    startDaemon(machine, "agent", [
      ...own(ip),
      `--master=${zk}/mesos`,
      `--work_dir=${machine.home}/agent-${ip}`,
      `--runtime_dir=${machine.home}/run-${ip}`,
      `--fetcher_cache_dir=${machine.home}/fetch-${ip}`,
      `--cgroups_root=mesos-${ip}`,
      "--resources=cpus:4;mem:2048;disk:4096",
    ]);
  await until(`[ -e /run/mesolite/dns/resolv.conf ] && curl -sf 127.0.0.1:8080/v2/info | grep -q '"frameworkId":"'`);
  return leaders;
}
