// @module-tag slow
// Tasks without an image on the cluster network, in a cluster with two teams.
import { expect, vi } from "vitest";
import {
  addUser,
  applyLines,
  asAdmin,
  createCluster,
  on,
  poll,
  provision,
  runningTasks,
  step,
  useMachines,
  waitMs,
} from "../acceptance/cluster.ts";

vi.setConfig({ testTimeout: 600_000 });
useMachines(["a", "b"], ["busybox"]);

const as = (user: string, lines: string): Promise<string> => on.laptop.run(`export MESOLITE_CONTEXT=${user}\n${lines}`);
const networks = [{ mode: "container", name: "@team" }];
const serve = "hostname > data/index.html; exec busybox httpd -f -p 80 -h data/";
const volumes = [{ containerPath: "data", persistent: { size: 16 } }];
const db = { id: "/data/db", instances: 2, cpus: 0.1, mem: 32, constraints: [["hostname", "UNIQUE"]] };
const names = [0, 1].map((number) => `${number}.db.data.mesolite.internal`);
const get = (host: string): string => `busybox timeout 5 busybox wget -qO- http://${host}/`;
const runAs = (user: string, options: string, script: string): Promise<string> =>
  as(user, `mesolite run --cpus 0.1 ${options} -- sh -c '${script}' 2> /dev/null`);
const addresses = async (): Promise<string[]> =>
  JSON.parse(await as("etl", "mesolite services --json /data/db"))[0].endpoints.map(({ ipAddress }) => ipAddress);

step("an app on the host network keeps its data when it joins its team's network", async () => {
  await Promise.all([on.laptop.install(), provision(on.a), provision(on.b)]);
  await createCluster("agent", "b");
  await addUser("etl", "--role deployer --group /data");
  await addUser("bob", "--role deployer --group /blog");
  const cmd = "echo kept > data/old; exec sleep 9999";
  await as("etl", applyLines({ ...db, cmd, container: { type: "MESOS", volumes } }));
  const portMappings = [{ containerPort: 80, hostPort: 0 }];
  const healthChecks = ["HTTP", "MESOS_HTTP", "MESOS_TCP"].map((protocol) => ({ protocol, intervalSeconds: 2 }));
  const joined = { ...db, cmd: serve, networks, container: { type: "MESOS", volumes, portMappings } };
  await as(
    "etl",
    applyLines({
      ...joined,
      healthChecks: [...healthChecks.slice(0, 2), { protocol: "COMMAND", command: { value: get("127.0.0.1") } }],
    }),
  );
  expect(await runAs("etl", "--network @team", names.map((name) => `${get(name)}; ${get(name)}old`).join("; "))).toBe(
    names.map((name) => `${name}\nkept\n`).join(""),
  );
  const [{ host, ports }] = JSON.parse(await as("etl", "mesolite services --json /data/db"))[0].endpoints;
  expect(await on.b.run(get(`${host}:${ports[0].hostPort}`))).toMatch(/^\d\.db\.data/);
  await as(
    "etl",
    applyLines({
      ...joined,
      container: { type: "MESOS", volumes, portMappings: [{ containerPort: 80 }] },
      healthChecks: healthChecks.slice(2),
    }),
  );
});

step("the team's Compose project reaches it, but no other team and no computer outside the cluster", async () => {
  on.laptop.write(
    "site/compose.yaml",
    `services:
  web: { image: "redis:debian", command: sleep 9999, stop_grace_period: 1s, networks: [team] }
networks:
  team: { external: true, name: "@team" }
`,
  );
  await as("etl", "mesolite apply site");
  expect(await as("etl", `mesolite exec /data/site/web -- redis-cli -h db -p 80 ping 2>&1 || true`)).toContain("Protocol error");
  const hosts = [...(await addresses()), "db.data.mesolite.internal"];
  const probes = hosts.map((host) => `${get(host)} || echo closed`).join("; ");
  expect(await runAs("etl", "--network @team", probes)).not.toContain("closed");
  for (const options of ["", "--network @team"]) expect(await runAs("bob", options, probes)).toBe("closed\n".repeat(3));
  await expect(as("bob", "mesolite run --network /data/default -- true")).rejects.toThrow("belongs to another group");
  await on.neighbour.run(`ip route add ${hosts[0]} via ${on.a.ip}; ip route add ${hosts[1]} via ${on.b.ip}`);
  for (const host of hosts.slice(0, 2)) expect((await on.neighbour.attempt(get(host))).status).not.toBe(0);
  expect(await as("etl", "mesolite explain /data/site/web --to db:80")).toContain("works");
  expect(await as("etl", "mesolite explain /data/db --to web.site.data.mesolite.internal:81 || true")).toMatch(/network +ok/);
});

step("exec, port-forward and the address survive a restart of the agents, and the name survives that of the task", async () => {
  const before = await addresses();
  for (const machine of [on.a, on.b]) machine.signal("agent", "SIGKILL");
  const [task] = await runningTasks("/data/db");
  await poll(() => as("etl", `mesolite exec ${task.id} -- sh -c 'hostname; ${get("$MESOS_CONTAINER_IP")}'`)).toMatch(
    /^(\d\.db\S+\n)\1$/,
  );
  const forward = on.laptop.start(`exec mesolite port-forward --context etl ${task.id} 9000:80`);
  await forward.waitForOutput("Forwarding 127.0.0.1:9000", waitMs);
  expect(await on.laptop.run("curl -fsS http://127.0.0.1:9000")).toMatch(/^\d\.db\.data/);
  await forward.stop();
  expect(await addresses()).toEqual(before);
  await as("etl", "mesolite restart /data/db");
  expect(await runAs("etl", "--network @team", names.map(get).join("; "))).toBe(`${names.join("\n")}\n`);
});

step("the containers of a pod share an address, and a custom executor has one", async () => {
  const resources = { cpus: 0.1, mem: 32 };
  const container = (name: string, shell: string) => ({ name, resources, exec: { command: { shell } } });
  const containers = [
    { ...container("back", "echo shared > index.html; exec busybox httpd -f -p 127.0.0.1:81"), endpoints: [] },
    {
      ...container("front", `until ${get("127.0.0.1:81")} > index.html; do sleep 1; done; exec busybox httpd -f -p 80`),
      endpoints: [{ name: "web", containerPort: 80 }],
      healthCheck: { http: { endpoint: "web" }, intervalSeconds: 2, delaySeconds: 1 },
    },
  ];
  await as("etl", applyLines({ id: "/data/pair", networks, containers }));
  await asAdmin("team set data --custom-executors");
  const executor = `#!/run/npm/bin/node
const { createServer } = require("node:http");
import("/run/npm/lib/node_modules/mesolite/dist/sdk.js").then(({ runExecutor }) =>
  runExecutor({ idleMs: 0, launch: ({ signal }) => new Promise((resolve) => createServer((_, out) => out.end("executor\\n")).listen({ port: 80, signal }).on("close", resolve)) }));
`;
  on.laptop.write("executor", executor);
  await as("etl", "mesolite artifact put executor /data/executor");
  const fetch = [{ uri: "artifact:///data/executor", executable: true }];
  await poll(() =>
    as("etl", applyLines({ id: "/data/custom", cpus: 0.1, mem: 128, cmd: "true", executor: "./executor", fetch, networks })),
  ).toBeTruthy();
  await poll(() => runAs("etl", "--network @team", `${get("pair")}; ${get("custom")}`)).toBe("shared\nexecutor\n");
});

step("a new team's commands have their own /tmp, /dev/shm and HOME, and see no names of other teams", async () => {
  const write = "touch /tmp/mine /dev/shm/mine ~/mine && ls /tmp /dev/shm";
  for (const machine of [on.a, on.b]) await machine.run("touch /tmp/host /dev/shm/host");
  expect(await runAs("bob", "", write)).toBe("/dev/shm:\nmine\n\n/tmp:\nmine\n");
  for (const machine of [on.a, on.b]) expect(await machine.run("ls /tmp /dev/shm")).not.toContain("mine");
  const listings =
    "curl -s 127.0.0.1:8123/v1/enumerate 127.0.0.1:9090/routes; grep -rl data_db /var/lib/mesolite /run/mesos /run/mesolite; :";
  expect(await runAs("bob", "", listings)).toMatch(/^(This listing shows the apps of all teams.*\n){2}$/);
  expect(await on.a.run("curl -s 127.0.0.1:8123/v1/enumerate")).toContain("data_db");
  expect(await as("bob", "mesolite agents --json")).not.toContain('"data"');
  expect(await as("etl", "mesolite agents --json")).toContain('"data"');
});

step("no address, interface, mount or rule remains after the tasks", async () => {
  await as("etl", "mesolite remove --yes -r /data");
  const leftovers = `set +e; ls /var/lib/mesolite/machine/agent/commands/network; ip -o link show type veth | grep -v eth0; grep commands/network /proc/mounts; nft list tables | grep _ports_; :`;
  for (const machine of [on.a, on.b]) await poll(() => machine.run(leftovers)).toBe("");
});
