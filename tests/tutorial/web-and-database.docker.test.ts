// @module-tag slow
// The acceptance test of service discovery and load balancing, with the commands of docs/guides/{service-discovery,load-balancing}.md
// and docs/operations/{dns,proxy,maintenance}.md. A web app and its database run on three machines, once as commands and once as
// containers. The second machine has Podman instead of Docker. The tests share one cluster and run in order.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { type Machine, startMachine, taskImage } from "../support/machines/engine-host.ts";
import { eventually } from "../support/eventually.ts";
import { onMachineWith } from "../support/needs.ts";
import { type Program, repository } from "../support/program.ts";
import { testCa, testPem } from "../support/test-certificates.ts";
import { addHosts, type Hosts } from "../support/machines/hosts.ts";

const ips = ["192.168.151.1", "192.168.151.2", "192.168.151.3"] as const;
const marathonUrl = `http://${ips[0]}:8080`;
const shopProgram = `${import.meta.dirname}/shop.mjs`;
const noProxy = "no connected proxy serves the group external";
const kinds = ["commands", "containers"] as const;
type Kind = (typeof kinds)[number];

const machines: Machine[] = [];
const programs: Program[] = [];
let hosts: Hosts | undefined;
let directory: string;
let marathon: Program;

const machine = (index: number): Machine => machines[index] as Machine;
const poll = <T>(read: () => T | Promise<T>) => expect.poll(read, { interval: 500, timeout: 90_000 });

function startOn(index: number, line: string): Program {
  const program = machine(index).start(line);
  programs.push(program);
  return program;
}

/** Runs a command in the directory of the definition files, by default on the machine of the master and Marathon. */
async function shell(line: string, index = 0): Promise<{ status: number | null; output: string }> {
  const program = startOn(index, `env -C ${directory} ${line}`);
  const status = await program.exited(180_000);
  return { status, output: program.output() };
}

async function run(line: string, index = 0): Promise<string> {
  const { status, output } = await shell(line, index);
  expect(status, `${line}\n${output}`).toBe(0);
  return output;
}

const marathonLine = (): string =>
  `marathon --master ${ips[0]}:5050 --hostname ${ips[0]} --data_dir ${directory}/marathon ` +
  `--acme_directory https://${ips[2]}:14000/dir --acme_ca_file ${directory}/ca.pem`;
const agentLine = (index: number): string =>
  `mesos-agent --master=${ips[0]}:5050 --containerizers=mesos,docker --work_dir=${directory}/${index}/agent ` +
  "--ip=0.0.0.0 --no-hostname_lookup";

/** Gives a machine an empty /tmp, in which the repository stays visible if it is there. */
const privateTmp = `mkdir -m 1777 /run/tmp && case ${repository} in /tmp/*)
  mkdir -p /run${repository} && mount --bind ${repository} /run${repository};; esac && mount --rbind /run/tmp /tmp`;

const { beforeAll, afterAll } = onMachineWith("root", "docker", "podman", "pebble", "netns", "dig", "curlAndJq", "chromium");
beforeAll(async () => {
  // Not in /tmp, because a machine and its Docker Engine must see the same sandboxes.
  directory = mkdtempSync("/var/tmp/mlt-shop-");
  writeFileSync(`${directory}/ca.pem`, testCa.certificate);
  hosts = addHosts(ips);
  for (const [index, host] of hosts.all.entries()) {
    const engine = index === 1 ? "podman" : "docker";
    machines.push(await startMachine(host, `${directory}/${index}`, "nameserver 127.0.0.53\\n", engine));
    await machine(index).run(privateTmp);
  }
  startOn(0, `mesos-master --work_dir=${directory}/master --ip=0.0.0.0 --no-hostname_lookup`);
  marathon = startOn(0, marathonLine());
  await Promise.all(
    ips.map(async (_, index) => {
      const workDir = `${directory}/${index}/dns`;
      const dns = startOn(index, `mesolite dns --master=${ips[0]}:5050 --marathon=${marathonUrl} --work_dir=${workDir}`);
      await dns.waitForOutput("Tasks resolve names through 198.18.0.1", 90_000);
      startOn(index, agentLine(index));
    }),
  );
  const activeAgents = async (): Promise<number> =>
    JSON.parse(await run(`curl -fsS http://${ips[0]}:5050/state`)).activated_slaves;
  await eventually("all agents are active", async () => (await activeAgents()) === 3, 90_000);
  await eventually("Marathon has a leader", () => run(`curl -fsS ${marathonUrl}/v2/leader`), 90_000);
}, 300_000);

afterAll(async () => {
  await Promise.all(programs.map((program) => program.stop()));
  // Tasks outlive their agent.
  await Promise.allSettled(machines.map((one, index) => one.run(`${agentLine(index)} --recover=cleanup`)));
  await Promise.all(machines.map((one) => one.stop()));
  hosts?.remove();
  rmSync(directory, { recursive: true, force: true });
}, 300_000);

/** The lines of a definition that run one of the programs. `portFields` are added to its port. */
function programFields(kind: Kind, role: "db" | "web", portFields: string): string {
  if (kind === "commands")
    return `cmd: exec ${process.execPath} ${shopProgram} ${role} $PORT0
    portDefinitions:
      - { port: 0, ${portFields} }`;
  return `cmd: exec ${process.execPath} /shop.mjs ${role} 7000
    networks: [{ mode: container/bridge }]
    container:
      type: DOCKER
      docker: { image: ${taskImage} }
      volumes: [{ hostPath: ${shopProgram}, containerPath: /shop.mjs, mode: RO }]
      portMappings:
        - { containerPort: 7000, hostPort: 0, ${portFields} }`;
}

function applyShop(kind: Kind, release: string): Promise<string> {
  const definition = `id: /${kind}
apps:
  - id: db
    cpus: 0.1
    mem: 128
    ${programFields(kind, "db", "name: sql, clusterPort: 5432")}
    healthChecks:
      - { protocol: TCP, intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 30 }
  - id: web
    instances: 3
    cpus: 0.1
    mem: 128
    dependencies: [/${kind}/db]
    ${programFields(kind, "web", "name: http")}
    env: { RELEASE: ${release}, DATABASE: "db.${kind}.mesolite.internal:5432" }
    healthChecks:
      - { protocol: HTTP, path: /health, intervalSeconds: 2, timeoutSeconds: 1 }
    expose:
      - { host: ${kind}.localhost }
      - { host: ${kind}.example.com, tls: ${kind === "commands" ? "{ secret: tls }" : "acme"} }
`;
  writeFileSync(`${directory}/${kind}.yaml`, definition);
  return run(`mesolite apply ${kind}.yaml`);
}

async function setCertificate(name: string): Promise<void> {
  writeFileSync(`${directory}/tls.pem`, testPem(["commands.example.com"], { name }));
  await run(`mesolite secret set tls < ${directory}/tls.pem`);
}

/** Starts the ACME server on the third machine. It sends its challenges to the proxy that is not on Marathon's machine. */
async function startCa(): Promise<void> {
  const identity = `${directory}/pebble.pem`;
  writeFileSync(identity, testPem([ips[2]]));
  const addresses = { listenAddress: `${ips[2]}:14000`, managementListenAddress: `${ips[2]}:15000` };
  const pebble = { ...addresses, certificate: identity, privateKey: identity, httpPort: 80, tlsPort: 443 };
  writeFileSync(`${directory}/pebble.json`, JSON.stringify({ pebble }));
  await machine(2).run(`echo ${ips[1]} containers.example.com >> /etc/hosts`);
  startOn(2, `env PEBBLE_VA_NOSLEEP=1 pebble -config ${directory}/pebble.json`);
  await poll(() => run(`curl -fsS --cacert ca.pem -o acme-root.pem https://${ips[2]}:15000/roots/0`)).toBeDefined();
}

/** Requests a web app from the third machine through a proxy, and follows the redirect to HTTPS. */
function curlHttps(kind: Kind, proxy: string): Promise<string> {
  const ca = kind === "commands" ? "ca.pem" : "acme-root.pem";
  return run(`curl -fsSLv --cacert ${ca} --connect-to ::${proxy}: http://${kind}.example.com/`, 2);
}

interface Task {
  readonly id: string;
  readonly host: string;
}

async function tasksOf(id: string): Promise<Task[]> {
  return JSON.parse(await run(`curl -fsS ${marathonUrl}/v2/apps${id}/tasks`)).tasks;
}

const allTasks = async (): Promise<Task[]> => JSON.parse(await run(`curl -fsS ${marathonUrl}/v2/tasks`)).tasks;
const hostsOf = async (id: string): Promise<string[]> => (await tasksOf(id)).map((task) => task.host).toSorted();
const allTaskIds = async (): Promise<string[]> => (await allTasks()).map((task) => task.id).toSorted();
const lines = (output: string): string[] => output.split("\n").slice(0, -1);
const dig = async (query: string, index = 0): Promise<string[]> =>
  lines(await run(`dig +short @127.0.0.1 ${query}`, index)).toSorted();

/** Waits until each load generator has received 40 more responses. */
async function moreResponses(loads: readonly Program[]): Promise<void> {
  await Promise.all(
    loads.map((load) => {
      const before = lines(load.output()).length;
      return poll(() => lines(load.output()).length).toBeGreaterThan(before + 40);
    }),
  );
}

/** Sends POST requests to both web apps through both proxies before, during and after an action, and expects none to fail. */
async function underLoad(action: (loads: readonly Program[]) => Promise<void>): Promise<void> {
  const loads = kinds.map((kind) => startOn(2, `${process.execPath} ${shopProgram} load ${kind}.localhost ${ips[0]} ${ips[1]}`));
  try {
    await moreResponses(loads);
    await action(loads);
    await moreResponses(loads);
  } finally {
    await Promise.all(loads.map((load) => load.stop()));
  }
  expect(loads.flatMap((load) => lines(load.output())).filter((line) => !line.startsWith("200 "))).toEqual([]);
  // A generator with a request that never finishes is killed, and has no exit status.
  expect(loads.map((load) => load.child.exitCode)).toEqual([0, 0]);
}

describe("a web app and its database on three machines", { timeout: 300_000 }, () => {
  test("each file deploys both apps, and the web instances are spread over the machines", async () => {
    await setCertificate("first");
    const outputs = await Promise.all(kinds.map((kind) => applyShop(kind, "one")));
    for (const [index, kind] of kinds.entries()) {
      expect(outputs[index]).toContain(`/${kind}/db is at db.${kind}.mesolite.internal:5432`);
      expect(outputs[index]).toContain(noProxy);
      expect(await hostsOf(`/${kind}/web`)).toEqual(ips);
    }
  });

  test("services and explain report that no proxy runs", async () => {
    for (const command of ["services", "explain"]) expect(await run(`mesolite ${command} /commands/web`)).toContain(noProxy);
  });

  test("the DNS server of every machine knows the leading master", async () => {
    for (const index of ips.keys()) expect(await dig("leader.mesos", index)).toEqual([ips[0]]);
  });

  test("proxies that start later load the routes", async () => {
    await startCa();
    for (const index of [0, 1]) startOn(index, `mesolite proxy --marathon=${marathonUrl} --work_dir=${directory}/${index}/proxy`);
    for (const index of [0, 1]) await poll(() => run("curl -fsS http://127.0.0.1:9090/health", index)).toBeDefined();
  });

  describe.each(kinds)("%s", (kind) => {
    test("dig resolves the names on every machine", async () => {
      for (const index of ips.keys()) {
        expect(await dig(`db.${kind}.mesolite.internal`, index)).toEqual([expect.stringMatching(/^198\.18\./)]);
        expect(await dig(`tasks.db.${kind}.mesolite.internal`, index)).toEqual(await hostsOf(`/${kind}/db`));
        expect(await dig(`web.${kind}.mesolite.internal`, index)).toEqual(ips);
        expect(await dig(`SRV _http._tcp.web.${kind}.mesolite.internal`, index)).toHaveLength(3);
      }
    });

    test("curl reaches every web instance, and all of them use one database", async () => {
      const reached: string[] = [];
      for (const orders of [1, 2, 3]) {
        const response = await run(`curl -fsS -i -d item=1 http://${kind}.localhost/`);
        expect(response).toContain(`Release one has ${orders} orders`);
        reached.push(/^task: (\S+)/im.exec(response)?.[1] ?? "");
      }
      expect(reached.toSorted()).toEqual((await tasksOf(`/${kind}/web`)).map((task) => task.id).toSorted());
    });

    test("both proxies serve HTTPS to another machine", async () => {
      for (const proxy of [ips[0], ips[1]])
        await poll(() => curlHttps(kind, proxy)).toMatch(/SSL certificate verify ok.*Release one has 3 orders/s);
    });

    test("Chromium shows the page", async () => {
      const chromium = "env HOME=/tmp chromium --headless --no-sandbox --disable-background-networking";
      expect(await run(`${chromium} --dump-dom http://${kind}.localhost/`)).toContain("<h1>Release one has 3 orders</h1>");
    });

    test("services and explain show the addresses and the instances", async () => {
      const [list, web, explanation] = await Promise.all([
        run("mesolite services"),
        run(`mesolite services /${kind}/web`),
        run(`mesolite explain /${kind}/web`),
      ]);
      expect(list).toContain(`db.${kind}.mesolite.internal:5432`);
      expect(list).toContain(`http://${kind}.localhost`);
      for (const ip of ips) expect(lines(web).filter((line) => line.includes(ip) && line.includes("serving"))).toHaveLength(1);
      expect(web + explanation).not.toContain(noProxy);
    });
  });

  test("both proxies serve a renewed certificate", async () => {
    await setCertificate("second");
    for (const proxy of [ips[0], ips[1]]) await poll(() => curlHttps("commands", proxy)).toContain("subject: CN=second");
  });

  test("no request fails during a rolling update", async () => {
    await underLoad(async () => {
      const outputs = await Promise.all(kinds.map((kind) => applyShop(kind, "two")));
      expect(outputs).toEqual(kinds.map((kind) => expect.stringContaining(`/${kind}/web is at http://${kind}.localhost`)));
    });
    for (const kind of kinds) {
      expect(await run(`curl -fsS http://${kind}.localhost/`)).toContain("Release two");
      expect(await hostsOf(`/${kind}/web`)).toEqual(ips);
    }
  });

  test("no request fails while the machine of each database is drained", async () => {
    // Both databases are usually on the same machine.
    for (const drained of new Set([...(await hostsOf("/commands/db")), ...(await hostsOf("/containers/db"))])) {
      await underLoad(async () => void (await run(`mesolite drain ${drained} --grace 5mins`)));
      const remaining = (await allTasks()).map((task) => task.host);
      expect(remaining).toHaveLength(8);
      expect(remaining).not.toContain(drained);
      await run(`mesolite undrain ${drained} --marathon ${marathonUrl}`, 2);
    }
  });

  test("no request fails while Marathon is stopped, or when it returns", async () => {
    const before = await allTaskIds();
    await underLoad(async (loads) => {
      await marathon.stop();
      await moreResponses(loads);
      for (const kind of kinds) expect(await dig(`tasks.db.${kind}.mesolite.internal`)).toHaveLength(1);
      for (const kind of kinds) expect(await curlHttps(kind, ips[1])).toContain("Release two");
      marathon = startOn(0, marathonLine());
      for (const kind of kinds) {
        await poll(() => run(`mesolite services /${kind}/web`)).toContain(`/${kind}/web: 3 of 3 serving`);
        await poll(() => run(`mesolite services /${kind}/web`)).not.toContain(noProxy);
      }
    });
    expect(await allTaskIds()).toEqual(before);
  });

  test("Podman containers on a bridge and on the host network reach a database on their own machine", async () => {
    const common = `cpus: 0.1
    mem: 128
    constraints: [[hostname, IS, ${ips[1]}]]
    healthChecks: [{ protocol: TCP, intervalSeconds: 2, timeoutSeconds: 1 }]`;
    const env = `env: { RELEASE: one, DATABASE: "db.podman.mesolite.internal:5432" }`;
    const definition = `id: /podman
apps:
  - id: db
    ${common}
    ${programFields("containers", "db", "name: sql, clusterPort: 5432")}
  - id: bridge
    ${common}
    ${env}
    ${programFields("containers", "web", "name: http")}
    expose: { host: bridge.localhost }
  - id: host
    ${common}
    ${env}
    cmd: exec ${process.execPath} /shop.mjs web $PORT0
    container:
      type: DOCKER
      docker: { image: ${taskImage} }
      volumes: [{ hostPath: ${shopProgram}, containerPath: /shop.mjs, mode: RO }]
    expose: { host: host.localhost }
`;
    writeFileSync(`${directory}/podman.yaml`, definition);
    await run("mesolite apply podman.yaml");
    for (const name of ["bridge", "host"])
      await poll(() => run(`curl -sS -m 10 http://${name}.localhost/`)).toContain("Release one has 0 orders");
  });

  describe("mistakes", () => {
    const writeOther = (host: string, healthPath: string): string => {
      const definition = `id: /other
cmd: exec ${process.execPath} ${shopProgram} web $PORT0
cpus: 0.1
mem: 128
healthChecks:
  - { protocol: HTTP, path: ${healthPath}, intervalSeconds: 2, timeoutSeconds: 1 }
expose: { host: "${host}" }
`;
      writeFileSync(`${directory}/other.yaml`, definition);
      return "other.yaml";
    };

    test("a request for a misspelled host gets a 404 with the reason", async () => {
      const response = await run("curl -sS -i http://comands.localhost/");
      expect(response).toMatch(/^HTTP\/1.1 404/);
      expect(response).toMatch(/Mesolite-Proxy-Error: no_route/i);
      expect(response).toContain("mesolite services");
      expect(await run("dig @127.0.0.1 db.comands.mesolite.internal")).toContain("status: NXDOMAIN");
    });

    test("apply rejects a URL as the host", async () => {
      const { status, output } = await shell(`mesolite apply ${writeOther("http://other.localhost", "/health")}`);
      expect(status).toBe(1);
      expect(output).toContain("host name");
    });

    test("apply rejects the host of another app, and names that app", async () => {
      const { status, output } = await shell(`mesolite apply ${writeOther("commands.localhost", "/health")}`);
      expect(status).toBe(1);
      expect(output).toContain("/commands/web");
    });

    test("an app that fails its health check gets no traffic, and explain shows the check's result", async () => {
      await run(`mesolite apply ${writeOther("other.localhost", "/missing")} --no-wait`);
      await poll(() => run("mesolite explain /other")).toContain("HTTP status 404 for /missing");
      expect(await run("mesolite services /other")).toContain("no instance can receive traffic");
      const response = await run("curl -sS -i http://other.localhost/");
      expect(response).toMatch(/^HTTP\/1.1 503/);
      expect(response).toContain("mesolite explain APP");
      expect(await run("dig @127.0.0.1 other.mesolite.internal")).toMatch(/status: NOERROR.*ANSWER: 0/s);
    });
  });
});
