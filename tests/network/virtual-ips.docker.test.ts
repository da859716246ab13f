// Virtual IPs and cluster names on two machines without a default route, each with an agent, a DNS server and a Docker Engine. The
// tests share one cluster and run in order. The last one runs `mesolite up` on the first machine.
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, describe, expect, test } from "vitest";
import { docker } from "../docker/image.ts";
import { eventually } from "../support/eventually.ts";
import { onMachineWith } from "../support/needs.ts";
import type { Program } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { addHosts, type Hosts } from "../support/machines/hosts.ts";
import { type Machine, startMachine, taskImage, taskProgram } from "../support/machines/engine-host.ts";

const ips = ["192.168.150.1", "192.168.150.2"] as const;
const resolvConf = "nameserver 127.0.0.53\\nsearch corp.example\\n";
const scratch = scratchDir("vips");
const machines: Machine[] = [];
const programs: Program[] = [];
const agents: Program[] = [];
const dnsServers: Program[] = [];
let hosts: Hosts | undefined;
let marathon = `http://${ips[0]}:8080`;
let upDir: string | undefined;

const machine = (index: number): Machine => machines[index] as Machine;
const curl = (...args: string[]): Promise<string> => machine(0).host.curl("--noproxy", "*", ...args);
const poll = <T>(read: () => Promise<T>) => expect.poll(read, { interval: 200, timeout: 40_000 });

function startOn(index: number, line: string): Program {
  programs.push(machine(index).start(line));
  return programs.at(-1) as Program;
}

const agentLine = (index: number): string =>
  `mesos-agent --master=${ips[0]}:5050 --ip=${ips[index]} --no-hostname_lookup --work_dir=${scratch.path}/${index}/agent ` +
  `--fetcher_cache_dir=${scratch.path}/${index}/fetch --containerizers=mesos,docker --resources='cpus:4;mem:4096'`;

async function startDns(index: number): Promise<void> {
  const sources = `--master=${ips[0]}:5050 --marathon=${marathon}`;
  dnsServers[index] = startOn(index, `mesolite dns ${sources} --work_dir=${scratch.path}/${index}/dns`);
  await dnsServers[index].waitForOutput("Tasks resolve names through 198.18.0.1");
}

const { beforeAll } = onMachineWith("root", "docker", "netns");
beforeAll(async () => {
  hosts = addHosts(ips);
  for (const [index, host] of hosts.all.entries())
    machines.push(await startMachine(host, `${scratch.path}/${index}`, resolvConf));
  docker(machine(0).engine.socket, "network", "create", "shop");
  startOn(0, `mesos-master --ip=${ips[0]} --no-hostname_lookup --work_dir=${scratch.path}/master`);
  startOn(0, `marathon --master ${ips[0]}:5050 --hostname ${ips[0]} --data_dir ${scratch.path}/marathon`);
  for (const index of [0, 1]) agents.push(startOn(index, agentLine(index)));
  await eventually("both agents are active", async () => JSON.parse(await curl(`${ips[0]}:5050/state`)).activated_slaves === 2);
  await eventually("Marathon responds", () => curl("--fail", `${marathon}/v2/apps`));
}, 180_000);

afterAll(async () => {
  for (const program of programs.toReversed()) await program.stop();
  if (upDir !== undefined) await machine(0).run(`mesolite down --dir ${upDir} || true`);
  else for (const [index, one] of machines.entries()) await one.run(`${agentLine(index)} --recover=cleanup || true`);
  for (const one of machines) await one.stop();
  hosts?.remove();
  scratch.remove();
}, 180_000);

type Kind = "command" | "host" | "bridge" | "user";

function app(id: string, kind: Kind, index: number | undefined, more: object = {}): object {
  const port = { protocol: "udp,tcp", clusterPort: 80 };
  const container = { type: "DOCKER", docker: { image: taskImage } };
  const mapped = { container: { ...container, portMappings: [{ ...port, containerPort: 7000, hostPort: 0 }] } };
  const network = {
    command: { portDefinitions: [port] },
    host: { portDefinitions: [port], container },
    bridge: { ...mapped, networks: [{ mode: "container/bridge" }] },
    user: { ...mapped, networks: [{ mode: "container", name: "shop" }] },
  }[kind];
  const cmd = `exec ${process.execPath} ${taskProgram} ${kind === "command" || kind === "host" ? "$PORT0" : 7000}`;
  const constraints = index === undefined ? [] : [["hostname", "IS", ips[index]]];
  return { id, cmd, cpus: 0.1, mem: 128, constraints, ...network, ...more };
}

async function send(method: string, path: string, body: object): Promise<void> {
  await curl(
    "--fail-with-body",
    "-X",
    method,
    "-H",
    "content-type: application/json",
    "-d",
    JSON.stringify(body),
    marathon + path,
  );
}

/** Sends a request to the first instance of an app or pod, at its host port. */
async function request(id: string, path: string): Promise<string> {
  const { endpoints } = JSON.parse(await curl(`${marathon}/v2/services/${id}`)).service;
  return curl(`http://${endpoints[0].host}:${endpoints[0].ports[0].hostPort}${path}`);
}

const name = (id: string): string => `${id}.mesolite.internal`;
const getFrom = (client: string, server: string): Promise<string> => request(client, `/get?url=http://${name(server)}/`);
const udpFrom = (client: string, server: string): Promise<string> => request(client, `/udp?host=${name(server)}&port=80`);
const hold = (client: string, server: string): Promise<string> => request(client, `/hold?host=${name(server)}&port=80`);
const taskOf = (id: string): RegExp => new RegExp(`^${id}\\.`);

/** Everything that the DNS server can leave on a machine. */
const leftovers = (index: number): Promise<string> =>
  machine(index).run(
    `{ ip route show table all; nft list tables; iptables -S; cat /proc/mounts; } | grep -E '198\\.1[89]\\.|mesolite_vips|resolv.conf';
     grep -v '^0' /proc/sys/net/ipv4/conf/*/route_localnet; true`,
  );

describe("virtual IPs and cluster names", { tags: ["slow"], retry: 0 }, () => {
  const tasks = { command: 0, host: 0, bridge: 0, user: 0, "far-command": 1, "far-bridge": 1 };

  test("without a DNS server, a command has the machine's resolver, and no table exists before the first VIP", async () => {
    await send("POST", "/v2/apps", app("early", "command", 0, { portDefinitions: [{ port: 0 }] }));
    await poll(() => request("early", "/resolv.conf")).toBe("nameserver 127.0.0.53\nsearch corp.example\n");
    await Promise.all([0, 1].map(startDns));
    expect(await leftovers(0)).toMatch(/^local 198\.18\.0\.1 [^\n]*\n$/);
  });

  test("commands and containers reach each other and themselves over TCP and UDP, on both machines", async () => {
    for (const [id, index] of Object.entries(tasks))
      await send("POST", "/v2/apps", app(id, id.replace("far-", "") as Kind, index));
    for (const client of Object.keys(tasks)) {
      for (const server of Object.keys(tasks)) {
        await poll(async () => `${client}: ${await getFrom(client, server)}`).toContain(`${client}: ${server}.`);
        await poll(async () => `UDP ${client}: ${await udpFrom(client, server)}`).toContain(`${client}: ${server}.`);
      }
    }
    expect(await request("command", "/resolv.conf")).toContain("nameserver 198.18.0.1\nsearch corp.example");
    expect(await request("bridge", "/resolv.conf")).toMatch(/^search corp.example\nnameserver 198.18.0.1\n$/);
    expect(await machine(0).run("cat /etc/resolv.conf")).toBe("nameserver 127.0.0.53\nsearch corp.example\n");
  });

  test("pods, command checks and exec sessions resolve cluster names, and a task's own name server wins", async () => {
    const lookup = `getent hosts ${name("command")}`;
    await send("POST", "/v2/apps", app("checked", "command", 1, { healthChecks: [commandCheck(lookup)] }));
    const container = { type: "DOCKER", docker: { image: taskImage, parameters: [{ key: "dns", value: "127.0.0.9" }] } };
    await send("POST", "/v2/apps", app("own", "host", 1, { container }));
    await send("POST", "/v2/pods", {
      id: "pod",
      networks: [{ mode: "container/bridge" }],
      containers: [
        {
          name: "main",
          resources: { cpus: 0.1, mem: 128 },
          image: { kind: "DOCKER", id: taskImage },
          exec: { command: { shell: `exec ${process.execPath} ${taskProgram} 7000` } },
          endpoints: [{ name: "web", containerPort: 7000, hostPort: 0, protocol: ["tcp"], clusterPort: 80 }],
        },
      ],
    });
    await poll(() => getFrom("command", "checked")).toMatch(taskOf("checked"));
    await poll(() => getFrom("pod", "pod")).toMatch(taskOf("pod"));
    await poll(() => request("own", "/resolv.conf")).toMatch(/^(search .*\n)?nameserver 127.0.0.9\n$/);
    expect(await machine(0).run(`MESOLITE_MARATHON=${marathon} mesolite exec command -- ${lookup}`)).toContain("198.18.");
  });

  test("a VIP without instances refuses connections, and a fixed address works only inside the range", async () => {
    const labels = { VIP_0: "198.18.0.10:81", VIP_1: `${ips[1]}:5051` };
    await send("POST", "/v2/apps", app("none", "command", 0, { instances: 0 }));
    await send("POST", "/v2/apps", app("fixed", "command", 0, { portDefinitions: [{ port: 0, labels }] }));
    for (const client of ["command", "bridge"]) await poll(() => getFrom(client, "none")).toBe("ECONNREFUSED");
    await poll(() => request("far-bridge", "/get?url=http://198.18.0.10:81/")).toMatch(taskOf("fixed"));
    await dnsServers[0]?.waitForOutput(`add ${ips[1]}/32 to --vip_allowed_ranges`);
    expect(await request("command", `/get?url=http://${ips[1]}:5051/version`)).toContain("version");
  });

  test("a draining instance keeps its connection until the client closes it, and its UDP flows move", async () => {
    await send("POST", "/v2/apps", app("pair", "command", 1, { instances: 2, drainSeconds: 300 }));
    const seen = new Set<string>();
    await poll(async () => [...seen.add(await getFrom("bridge", "pair"))].filter((id) => taskOf("pair").test(id))).toHaveLength(
      2,
    );
    const held = await hold("bridge", "pair");
    await poll(async () => {
      await machine(0).run("conntrack -D -p udp --orig-port-dst 80 || true");
      return udpFrom("bridge", "pair");
    }).toBe(held);
    await send("POST", "/v2/tasks/delete?scale=true", { ids: [held] });
    await poll(() => udpFrom("bridge", "pair")).toSatisfy((id: string) => taskOf("pair").test(id) && id !== held);
    for (let round = 0; round < 20; round++) {
      expect(await getFrom("bridge", "pair")).toSatisfy((id: string) => taskOf("pair").test(id) && id !== held);
      expect(await hold("bridge", "pair")).toBe(held);
      await sleep(50); // Gives a premature kill the time to arrive.
    }
    await request("bridge", "/release");
    await poll(() => curl(`${marathon}/v2/apps/pair/tasks`)).not.toContain(held);
  });

  test("connections and rules survive a crash of the agent and of the DNS server", async () => {
    const address = (await machine(0).run(`dig +short @198.18.0.1 ${name("far-bridge")}`)).trim();
    const held = await hold("command", "far-bridge");
    for (const program of [agents[0], dnsServers[0]]) await program?.stop("SIGKILL");
    expect(await hold("command", "far-bridge")).toBe(held);
    expect(await request("bridge", `/get?url=http://${address}/`)).toBe(held);
    agents[0] = startOn(0, agentLine(0));
    await startDns(0);
    expect(await hold("command", "far-bridge")).toBe(held);
    expect(await request("bridge", `/get?url=http://${address}/`)).toBe(held);
    await poll(() => getFrom("command", "far-bridge")).toBe(held);
  });

  test("running commands keep the resolver when the machine's resolv.conf is replaced", async () => {
    await machine(0).run("echo 'search new.example' > /run/new && mv /run/new /run/stub-resolv.conf");
    await poll(() => request("command", "/resolv.conf")).toContain("nameserver 198.18.0.1\nsearch new.example");
    expect(await machine(0).run("cat /etc/resolv.conf")).toBe("search new.example\n");
  });

  test("a command sees a file system that was mounted after the previous launch", async () => {
    await machine(1).run("mkdir /run/late && mount -t tmpfs late /run/late && touch /run/late/file");
    const cmd = `test -e /run/late/file && exec ${process.execPath} ${taskProgram} $PORT0`;
    await send("POST", "/v2/apps", app("late", "command", 1, { cmd }));
    await poll(() => getFrom("late", "late")).toMatch(taskOf("late"));
  });

  test.each([
    "nft flush table ip mesolite_vips_198_18_0_0_16",
    "nft delete table ip mesolite_vips_198_18_0_0_16",
    "ip route flush table local proto 77",
    "iptables -F DOCKER-USER",
  ])("the rules are restored after %s", async (line) => {
    await machine(0).run(line);
    await poll(() => getFrom("user", "bridge")).toMatch(taskOf("bridge"));
  });

  test("--cleanup removes everything, but not while the DNS server is running", async () => {
    await expect(machine(0).run("mesolite dns --cleanup")).rejects.toThrow("stop it first");
    await dnsServers[0]?.stop();
    expect(await machine(0).run("mesolite dns --cleanup")).toContain("Removed");
    expect(await leftovers(0)).toBe("");
    expect(await machine(0).run("ls /run/mesolite/dns")).toBe("");
  });

  test("under up, containers reach commands on loopback addresses, and nothing is left behind", async () => {
    for (const program of programs.splice(0).toReversed()) await program.stop();
    await Promise.all([0, 1].map((index) => machine(index).run(`${agentLine(index)} --recover=cleanup || true`)));
    const startUp = async (dir: string): Promise<Program> => {
      const up = startOn(0, `mesolite up --dir ${dir} --resources='cpus:4;mem:4096'`);
      await up.waitForOutput("Ctrl-C");
      return up;
    };
    marathon = "http://127.0.0.1:8080";
    upDir = `${scratch.path}/up`;
    await (await startUp(`${scratch.path}/killed`)).stop("SIGKILL");
    const up = await startUp(upDir);
    expect(await leftovers(0), up.output()).toMatch(/^local 198\.19\.\d+\.1 [^\n]*\n$/);
    for (const kind of ["command", "bridge"] as const) await send("POST", "/v2/apps", app(kind, kind, undefined));
    for (const client of ["command", "bridge"])
      for (const server of ["command", "bridge"]) await poll(() => getFrom(client, server)).toMatch(taskOf(server));
    await send("POST", "/v2/apps", app("member", "user", undefined, { networks: [{ mode: "container", name: "backend" }] }));
    for (const server of ["command", "bridge", "member"]) await poll(() => getFrom("member", server)).toMatch(taskOf(server));
    await up.stop("SIGINT");
    expect(await leftovers(0)).toContain("mesolite_vips");
    await machine(0).run(`mesolite down --dir ${upDir}`);
    expect(await leftovers(0)).toBe("");
    await (await startUp(`${scratch.path}/empty`)).stop("SIGINT");
    expect(await leftovers(0)).toBe("");
  });
});

function commandCheck(value: string): object {
  return { protocol: "COMMAND", command: { value }, intervalSeconds: 1, delaySeconds: 0, gracePeriodSeconds: 60 };
}
