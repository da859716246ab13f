// A Compose project on two machines, each with an agent, a DNS server and a Docker Engine, but without the cluster network.
import { mkdirSync, writeFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { onMachineWith } from "../support/needs.ts";
import type { Program } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { addHosts, type Hosts } from "../support/machines/hosts.ts";
import { type Machine, startMachine, taskImage, taskProgram } from "../support/machines/engine-host.ts";

const ips = ["192.168.157.1", "192.168.157.2"] as const;
const marathon = `http://${ips[0]}:8080`;
const scratch = scratchDir("compose");
const machines: Machine[] = [];
const programs: Program[] = [];
let hosts: Hosts | undefined;

const poll = <T>(read: () => Promise<T>) => expect.poll(read, { interval: 500, timeout: 60_000 });
// The runtime directory holds the files of secrets. A Docker Engine of the test does not see the private /run of its machine.
const agentLine = (index: number): string =>
  `mesos-agent --master=${ips[0]}:5050 --ip=${ips[index]} --no-hostname_lookup --work_dir=${scratch.path}/${index}/agent ` +
  `--runtime_dir=${scratch.path}/${index}/run --fetcher_cache_dir=${scratch.path}/${index}/fetch ` +
  "--containerizers=mesos,docker --resources='cpus:4;mem:4096;disk:4096'";

function startOn(index: number, line: string): Program {
  const program = (machines[index] as Machine).start(line);
  programs.push(program);
  return program;
}

/** Runs a command on the first machine, in the directory of the project. */
async function run(line: string): Promise<string> {
  const program = startOn(0, `env -C ${scratch.path}/shop MESOLITE_MARATHON=${marathon} ${line}`);
  expect(await program.exited(150_000), `${line}\n${program.output()}`).toBe(0);
  return program.output();
}

const { beforeAll } = onMachineWith("root", "docker", "netns", "curlAndJq");
beforeAll(async () => {
  mkdirSync(`${scratch.path}/shop`, { recursive: true });
  hosts = addHosts(ips);
  for (const [index, host] of hosts.all.entries())
    machines.push(await startMachine(host, `${scratch.path}/${index}`, "nameserver 127.0.0.53\\n"));
  startOn(0, `mesos-master --ip=${ips[0]} --no-hostname_lookup --work_dir=${scratch.path}/master`);
  startOn(0, `marathon --master ${ips[0]}:5050 --hostname ${ips[0]} --data_dir ${scratch.path}/marathon`);
  startOn(0, `mesolite proxy --marathon=${marathon} --work_dir=${scratch.path}/proxy`);
  await Promise.all(
    ips.map(async (_, index) => {
      const sources = `--master=${ips[0]}:5050 --marathon=${marathon}`;
      const dns = startOn(index, `mesolite dns ${sources} --work_dir=${scratch.path}/${index}/dns`);
      await dns.waitForOutput("Tasks resolve names through 198.18.0.1", 120_000);
      startOn(index, agentLine(index));
    }),
  );
  const activeAgents = async (): Promise<number> => JSON.parse(await run(`curl -fsS ${ips[0]}:5050/state`)).activated_slaves;
  await eventually("both agents are active", async () => (await activeAgents()) === 2, 90_000);
  await eventually("Marathon has a leader", () => run(`curl -fsS ${marathon}/v2/leader`), 90_000);
}, 300_000);

afterAll(async () => {
  await Promise.all(programs.map((program) => program.stop()));
  // Tasks outlive their agent.
  await Promise.allSettled(machines.map((one, index) => one.run(`${agentLine(index)} --recover=cleanup`)));
  await Promise.all(machines.map((one) => one.stop()));
  hosts?.remove();
  scratch.remove();
}, 180_000);

// The database declares no port. It runs as another user than root, and exits unless it can use its volume, secret and config.
const composeFile = `services:
  web:
    image: ${taskImage}
    command: ${process.execPath} ${taskProgram} 3000
    environment:
      DATABASE: http://shop_db:7000/
    ports: ["7080:3000"]
    depends_on:
      shop_db: { condition: service_healthy }
    stop_grace_period: 1s
    x-mesolite:
      constraints: [[hostname, IS, ${ips[0]}]]
  shop_db:
    image: ${taskImage}
    user: "1234"
    entrypoint: [/bin/sh, -ec]
    command:
      - |
        read -r password < /run/secrets/password
        read -r setting < /etc/db.conf
        echo "$$RELEASE $$password $$setting" >> /var/lib/db/starts
        exec ${process.execPath} ${taskProgram} 7000
    environment: ["RELEASE=\${RELEASE:?}"]
    secrets: [password]
    volumes: [data:/var/lib/db, ./db.conf:/etc/db.conf:ro]
    healthcheck: { test: [CMD, /bin/sh, -c, "test -s /var/lib/db/starts"], interval: 1s }
    stop_grace_period: 1s
    x-mesolite:
      constraints: [[hostname, IS, ${ips[1]}]]
volumes:
  data: { x-mesolite: { size: 10m } }
secrets:
  password: { file: password.txt }
`;

test(
  "a Compose service reaches another machine by a bare name, and a volume survives an update",
  { tags: ["slow"], timeout: 400_000 },
  async () => {
    const files = { "compose.yaml": composeFile, ".env": "RELEASE=one\n", "password.txt": "hunter2\n", "db.conf": "fast\n" };
    for (const [name, content] of Object.entries(files)) writeFileSync(`${scratch.path}/shop/${name}`, content);
    const databaseTask = (): Promise<string> => run(`curl -sS -m 10 '${ips[0]}:7080/get?url=http://shop_db:7000/'`);

    expect(await run("mesolite apply compose.yaml")).toContain("this cluster has no cluster network");
    await poll(databaseTask).toMatch(/^shop_shop-db\..*_app\.1$/);

    await run(`mesolite convert compose.yaml > ${scratch.path}/shop/group.yaml`);
    expect(await run("mesolite apply group.yaml")).toContain("nothing to change");

    const firstTask = await databaseTask();
    await run("RELEASE=two mesolite apply compose.yaml");
    await poll(databaseTask).toMatch(/^shop_shop-db\./);
    expect(await databaseTask()).not.toBe(firstTask);
    const printStarts = `sh -c 'while read -r line; do echo "$line"; done < /var/lib/db/starts'`;
    expect(await run(`mesolite exec /shop/shop-db -- ${printStarts}`)).toContain("one hunter2 fast\ntwo hunter2 fast\n");
  },
);
