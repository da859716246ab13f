// A first week of operation on a cluster from `mesolite init`, with the commands of the manual. Each machine has its own Docker
// Engine. The tests share the machines and run in order.
import { readFileSync, writeFileSync } from "node:fs";
import type { ClusterStatus } from "@mesolite/api";
import { expect } from "vitest";
import { importImage } from "../docker/image.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../docker/private-dockerd.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { orderedSteps, requestsOf, startLoad } from "./steps.ts";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";

const servers = ["a", "b", "c", "added"] as const;
type Name = (typeof servers)[number] | "laptop";

const version = "0.1.0";
const program = `${import.meta.dirname}/shop.mjs`;

/** The load of 50 requests per second needs all four instances. */
const composeFile = `name: shop
services:
  web:
    image: shop:1
    command: [web]
    expose: ["80"]
    depends_on: [db]
    deploy:
      resources:
        limits: { cpus: "0.5", memory: 128M }
    x-mesolite:
      expose: { host: shop.test }
      healthChecks: [{ protocol: HTTP, path: /, intervalSeconds: 2, maxConsecutiveFailures: 30 }]
      autoscale: { minInstances: 1, maxInstances: 4, requestsPerSecond: 10, scaleDownDelaySeconds: 30 }
  db:
    image: shop:1
    command: [db]
    volumes: ["orders:/data"]
volumes:
  orders:
`;

let scratch: ReturnType<typeof scratchDir> | undefined;
let machines: TestMachines<Name> | undefined;
let on: Readonly<Record<Name, TestMachine>>;
const engines: PrivateDockerd[] = [];

const { beforeAll, afterAll } = onMachineWith("root", "netns", "docker", "zookeeper", "curlAndJq");
beforeAll(async () => {
  scratch = scratchDir("operations");
  machines = await openTestMachines<Name>({ directory: scratch.path, names: [...servers, "laptop"], versions: [version] });
  on = machines.byName;
  await Promise.all(Object.values(on).map((machine) => machine.install(version)));
  for (const name of servers) {
    const engine = await startPrivateDockerd({ netns: on[name].host.netns, prefix: on[name].prefix });
    engines.push(engine);
    await on[name].run(`ln -s ${engine.socket} /run/docker.sock`);
    importImage(engine.socket, "shop:1", {
      programs: [process.execPath],
      files: { "/shop.mjs": readFileSync(program, "utf8") },
      changes: [`ENTRYPOINT ["${process.execPath}", "/shop.mjs"]`],
    });
  }
}, 300_000);

afterAll(async () => {
  for (const engine of engines) await engine.stop();
  await machines?.close();
  scratch?.remove();
});

const step = orderedSteps(() => machines?.logTails());
const poll = <T>(read: () => Promise<T>) => expect.poll(read, { interval: 1_000, timeout: 150_000 });
const cli = (words: string): Promise<string> => on.laptop.run(`mesolite ${words}`, 300_000);
const shop = (path: string): Promise<string> =>
  on.laptop.run(`curl -fsS --max-time 5 -H 'Host: shop.test' http://${on.b.ip}${path}`);
const loadShop = () => startLoad(on.laptop, "shop.test", [on.a.ip, on.b.ip, on.c.ip]);

/** Returns the host of each healthy instance of the web app. */
async function webHosts(): Promise<string[]> {
  const tasks = await on.laptop.json<{ host: string; health?: string }[]>("mesolite ps /shop/web --json");
  return tasks.flatMap(({ host, health }) => (health === "healthy" ? [host] : []));
}

step("a Compose file runs a web app and its database on three machines", async () => {
  const { masterToken, login, password } = parseInitOutput(await on.a.setUp("init"));
  await Promise.all([on.b, on.c].map((machine) => machine.setUp(`join ${masterToken}`)));
  await on.laptop.run(`echo ${password} | ${login} --principal admin --password-stdin`);
  writeFileSync(on.laptop.pathOf(`${on.laptop.home}/compose.yaml`), composeFile);
  await cli("apply compose.yaml");
  await poll(() => shop("/")).toBe("");
  expect(await shop("/order/tea")).toBe("tea\n");
  expect(await cli("apps")).toMatch(/^\/shop\/db +Running[^]*^\/shop\/web +Running/m);
  await poll(() => cli("top")).toContain("/shop/web");
});

step("the history and the log of a crash are found after the master and Marathon have failed over", async () => {
  await shop("/crash");
  await poll(() => cli("history /shop/web")).toMatch(/status 3/);
  await poll(webHosts).toHaveLength(1);
  const before = await on.laptop.json<ClusterStatus>("mesolite cluster status --json");
  expect(before).toMatchObject({ masterLeader: "a", marathonLeader: "a" });
  await on.a.setUp("init");
  const leaders = async (): Promise<string> => {
    const { masterLeader, marathonLeader } = await on.laptop.json<ClusterStatus>("mesolite cluster status --json");
    return `${masterLeader} ${marathonLeader}`;
  };
  await poll(leaders).toMatch(/^[bc] [bc]$/);
  await poll(() => cli("history /shop/web")).toMatch(/status 3/);
  await poll(() => cli("logs /shop/web --previous --timestamps")).toMatch(/^\d{4}-\d\d-\d\dT\S+ fatal: the cart is corrupt$/m);
});

step("under load, the app scales up and moves to a new machine, and no request fails", async () => {
  const load = await loadShop();
  try {
    await poll(webHosts).toHaveLength(4);
    expect(await cli("explain /shop/web")).toMatch(/^\s*Autoscaling/m);
    await cli("apply compose.yaml");
    expect(await webHosts()).toHaveLength(4);

    await on.added.setUp(`join ${(await cli("join-token agent --quiet")).trim()}`);
    await poll(() => cli("rebalance --dry-run")).toContain(on.added.ip);
    await cli("rebalance --yes");
    expect(await webHosts()).toContain(on.added.ip);
    expect(await cli("rebalance --dry-run")).toContain("Nothing to move");
  } finally {
    await load.stop();
  }
  expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
});

step("the app scales down without load, and the database still has its data", async () => {
  await poll(webHosts).toHaveLength(1);
  expect(await shop("/")).toBe("tea\n");
});
