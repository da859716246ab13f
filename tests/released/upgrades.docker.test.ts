// @module-tag slow
// Running clusters of the releases are upgraded to this build. The acceptance suite upgrades three masters of 0.5.0.
import { expect, onTestFinished, test } from "vitest";
import { importImages } from "../acceptance/images.ts";
import { openTestMachines, parseInitOutput } from "../support/machines/cluster-machines.ts";
import { laterPackage } from "../support/machines/later-package.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

const options = { timeout: 1_800_000, retry: 0 };
const poll = (read) => expect.poll(read, { timeout: 180_000, interval: 2_000 });

async function machinesWith(release, names) {
  const scratch = scratchDir("upgrades");
  onTestFinished(scratch.remove);
  const machines = await openTestMachines({ directory: scratch.path, names, releases: [release] });
  onTestFinished(async ({ task }) => {
    if (task.result.state === "fail") console.log(machines.logTails());
    await machines.close();
  });
  for (const name of names) await machines.byName[name].install(release);
  return machines.byName;
}

test.for(["4aea914", "3a85261", "4ebc1bbc", "c00fe828"])("`up` continues the tasks of %s", options, async (release, context) => {
  need(context, "root", "netns", "cgroups", "curlAndJq");
  const { a } = await machinesWith(release, ["a"]);
  const up = () => a.start("exec mesolite up --dir /var/lib/mesolite/up");
  const api = (path, flags = "") => a.json(`curl -fsS 127.0.0.1:8080/v2/${path} -H content-type:application/json ${flags}`);
  const running = async () => (await api("tasks")).tasks.flatMap(({ id, state }) => (state === "TASK_RUNNING" ? id : []));
  const pids = async () => (await a.run("pgrep -fx 'sleep 86400' || true")).split("\n").filter(Boolean);
  const old = up();
  await poll(running).toEqual([]);
  await api("apps", `-d '{ "id": "/idle", "cmd": "echo started; exec sleep 86400", "instances": 2, "cpus": 0.1, "mem": 32 }'`);
  await poll(running).toHaveLength(2);
  await poll(() => api("deployments")).toEqual([]);
  const [tasks, processes] = [await running(), await pids()];
  await old.stop();
  await a.install();
  up();
  await poll(() => a.run(`mesolite logs ${tasks[0]}`)).toContain("started");
  await a.run("mesolite scale /idle 3");
  await poll(pids).toHaveLength(3);
  expect([await running(), await pids()]).toEqual([expect.arrayContaining(tasks), expect.arrayContaining(processes)]);
  await a.run("mesolite remove /idle");
  await poll(pids).toEqual([]);
});

const project = `name: shop
services:
  db: { image: "postgres:debian", environment: { PGDATA: /data/db }, volumes: ["data:/data"], healthcheck: { test: pg_isready -h 127.0.0.1, interval: 2s, retries: 60 } }
  web: { image: "nginx:debian", ports: ["80:8080"], deploy: { replicas: 2 } }
volumes: { data: {} }
`;

test(
  "0.5.0 upgrades itself, is rolled back and upgrades again, while a project keeps its tasks and rows",
  options,
  async (context) => {
    need(context, "root", "netns", "cgroups", "curlAndJq", "docker", "zookeeper", "postgresql", "redis", "nginx", "wireguard");
    const { a, b, c, laptop } = await machinesWith("6dfa721d8", ["a", "b", "c", "laptop"]);
    for (const machine of [a, b, c]) importImages(await machine.startEngine());
    const { masterToken, login, password } = parseInitOutput(await a.setUp("init"));
    await Promise.all([b, c].map((machine) => machine.setUp(`join ${masterToken}`)));
    laptop.write("shop/compose.yaml", project);
    laptop.write("next.tgz", await laterPackage("99.0.0"));
    await laptop.run(`echo ${password} | ${login} --principal admin --password-stdin`);
    const machines = async () =>
      (await laptop.json("mesolite cluster status --json")).machines.map(({ health, report }) => `${health} ${report?.version}`);
    const containers = () => Promise.all([a, b, c].map((machine) => machine.run("docker ps -q")));
    const sql = (text) => laptop.run(`mesolite exec /shop/db -- psql -h 127.0.0.1 -U postgres -Atc "${text}"`);
    const apply = () => laptop.run("cd shop; mesolite apply --timeout 150secs");
    await poll(machines).toEqual(Array(3).fill("ready 0.5.0"));
    await apply();
    await sql("create table orders as select generate_series(1, 1000)");
    const before = await containers();

    for (const [words, expected] of [
      ["next.tgz", "99.0.0"],
      ["--rollback", "0.5.0"],
      ["next.tgz", "99.0.0"],
    ]) {
      await laptop.run(`mesolite cluster upgrade ${words} --yes`, 900_000);
      await poll(machines).toEqual(Array(3).fill(`ready ${expected}`));
      await apply();
      expect(await containers()).toEqual(before);
    }
    await laptop.install();
    await apply();
    expect(await containers()).toEqual(before);
    await laptop.run("mesolite restart /shop/db");
    await poll(() => sql("select count(*) from orders")).toContain("1000");
    for (const { ip } of [a, b, c]) expect(await laptop.run(`curl -fsS ${ip}`)).toContain("nginx");
  },
);

test("an upgrade from 0.5.0 names the apps and pods with mapped ports, and closes those ports", options, async (context) => {
  need(context, "root", "netns", "cgroups", "curlAndJq", "docker", "zookeeper", "postgresql", "redis", "nginx", "wireguard");
  const { a, laptop } = await machinesWith("6dfa721d8", ["a", "laptop"]);
  importImages(await a.startEngine());
  const { login, password } = parseInitOutput(await a.setUp("init"));
  await laptop.install();
  await laptop.run(`echo ${password} | ${login} --principal admin --password-stdin`);
  const [size, networks] = [{ cpus: 0.1, mem: 64 }, [{ mode: "container/bridge" }]];
  const port = { name: "http", containerPort: 8080, hostPort: 0 };
  const shell = "echo Welcome > index.html; exec busybox httpd -f -p 8080";
  const podOf = (id, fields) => ({
    id,
    networks: [{ mode: "container", name: "default" }],
    containers: [{ name: "web", resources: size, endpoints: [port], ...fields }],
  });
  const definitions = [
    { id: "/app", ...size, networks, container: { type: "DOCKER", docker: { image: "nginx:debian" }, portMappings: [port] } },
    podOf("/images", { image: { kind: "DOCKER", id: "nginx:debian" } }),
    podOf("/commands", { exec: { command: { shell } } }),
  ];
  const addresses = [];
  for (const definition of definitions) {
    laptop.write("definition.json", JSON.stringify(definition));
    await laptop.run("mesolite apply definition.json");
    const [{ ports }] = await laptop.json(`mesolite ps ${definition.id} --json`);
    addresses.push(`${a.ip}:${ports[0]}`);
  }
  const openTo = (client) =>
    Promise.all(addresses.map(async (address) => (await client.attempt(`curl -fs -m 2 ${address}`)).status === 0));
  await poll(() => openTo(laptop)).toEqual([true, true, true]);

  laptop.write("next.tgz", await laterPackage("99.0.0"));
  expect(await laptop.run("mesolite cluster upgrade next.tgz --yes", 900_000)).toMatch(
    /\n {2}\/app\n {2}\/commands\n {2}\/images\n.*agent\.private_ports_clients[^]*Upgrading a/,
  );
  expect([await openTo(laptop), await openTo(a)]).toEqual([Array(3).fill(false), Array(3).fill(true)]);
  await laptop.run(`mesolite config set agent.private_ports_clients ${laptop.ip}`);
  await poll(() => openTo(laptop)).toEqual([true, true, true]);
});
