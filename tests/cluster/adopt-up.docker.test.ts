// A directory of `mesolite up` becomes the first machine of a cluster, while its tasks keep running.
import { expect, onTestFailed, onTestFinished, test } from "vitest";
import { importImage } from "../docker/image.ts";
import { eventually } from "../support/eventually.ts";
import { openTestMachines, parseInitOutput, type TestMachine } from "../support/machines/cluster-machines.ts";
import { need } from "../support/needs.ts";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const release = "4ebc1bbc";
const slow = { tags: ["slow"], retry: 0, timeout: 1_200_000 };
const waitMs = 180_000;
const small = { cpus: 0.1, mem: 128 };

const web = {
  ...small,
  id: "/web",
  cmd: "echo $WORD > index.html; test -e data/first || echo $$ > data/first; exec python3 -u -m http.server -b $HOST $PORT0",
  env: { WORD: { secret: "word" } },
  secrets: { word: { source: "word" } },
  constraints: [["hostname", "IS", "127.0.0.1"]],
  labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: "web.example.com" },
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] },
  healthChecks: [
    {
      protocol: "COMMAND",
      command: { value: "touch checked" },
      intervalSeconds: 3,
      timeoutSeconds: 2,
      maxConsecutiveFailures: 0,
    },
  ],
};

const files = {
  "web.json": JSON.stringify(web),
  "pod.json": JSON.stringify({
    id: "/pod",
    containers: [{ name: "a", resources: small, exec: { command: { shell: "exec sleep 9001" } } }],
  }),
  "v0.json": JSON.stringify({ ...small, id: "/v0", cmd: "9002", executor: "/home/a/v0.sh" }),
  "v1.json": JSON.stringify({ ...small, id: "/v1", cmd: "9003", executor: "/home/a/v1.mjs" }),
  "v0.sh": `#!/bin/sh\nexec /run/npm/bin/node ${repository}/tests/support/old-executor.mjs $1`,
  "v1.mjs": `#!/run/npm/bin/node
import { once } from "node:events";
import { runExecutor } from "${repository}/dist/sdk.js";
runExecutor({ launch: async (task) => void (await once(task.signal, "abort")) });`,
  "site/index.html": "uploaded",
  // The packets of this file are larger than the MTU of the cluster network.
  "site/large": "x".repeat(200_000),
  "compose.yaml": `name: shop
services:
  site: { image: box, init: true, command: /bin/busybox httpd -f -h /site, expose: [80], volumes: ["./site:/site:ro"] }
  client: { image: box, init: true, command: /bin/busybox sleep 9004, volumes: ["data:/data"] }
volumes: { data: {} }
`,
};

async function openMachines() {
  const scratch = scratchDir("adopt-up");
  onTestFinished(scratch.remove);
  const machines = await openTestMachines({
    directory: scratch.path,
    names: ["a", "b"],
    releases: [release],
    shared: [repository],
  });
  let logs = "";
  onTestFailed(() => console.error(logs));
  onTestFinished(() => {
    logs = machines.logTails();
    return machines.close();
  });
  for (const machine of Object.values(machines.byName)) await machine.run("ip route add default dev eth0");
  for (const [name, text] of Object.entries(files)) machines.byName.a.write(name, text);
  return machines.byName;
}

async function prints(machine: TestMachine, command: string, text: string): Promise<void> {
  let output = "";
  const isPrinted = async () => (output = (await machine.attempt(`sleep 1; ${command}`)).output).includes(text);
  await eventually(() => `\`${command}\` prints ${text}, not: ${output}`, isPrinted, waitMs);
}

const taskPids = (machine: TestMachine) => machine.run("pgrep -f '[h]ttp.server|[h]ttpd| 900[1-4]$'");
const getWeb = (host: string) => `curl -sSm 5 -H 'Host: web.example.com' http://${host}`;
const inClient = (command: string) => `mesolite exec /shop/client -- /bin/busybox timeout 10 /bin/busybox ${command}`;

async function expectWebManaged(a: TestMachine): Promise<void> {
  await prints(a, getWeb("127.0.0.1:8000/?adopted"), "sesame");
  await prints(a, "mesolite logs /web", "GET /?adopted");
  await a.run("mesolite exec /web -- rm checked");
  await prints(a, "mesolite exec /web -- ls", "checked");
}

test("root's running `up` is adopted, grows and reboots", slow, async (context) => {
  need(context, "root", "netns", "cgroups", "docker", "zookeeper", "wireguard", "busybox");
  const { a, b } = await openMachines();
  await a.install();
  importImage(await a.startEngine(), "box", { programs: ["/bin/busybox", "/bin/sh"] });
  const flags = `--resources '${a.resources}' --attributes 'rack:r1' -- --max_apps 77 --executor_reregistration_timeout=20secs`;
  const up = a.start(`exec mesolite up --dir 'my cluster' ${flags}`);
  await up.waitForOutput("Mesolite is up", waitMs);
  await a.run("printf sesame | mesolite secret set word; for f in compose.yaml *.json; do mesolite apply $f; done", 2 * waitMs);
  await a.run(inClient("touch /data/kept"));
  const [pids, first] = [await taskPids(a), await a.run("mesolite exec /web -- cat data/first")];
  const agentId = (await a.run("readlink */agent-1/meta/slaves/latest")).trim();

  await expect(a.setUp("init")).rejects.toThrow(/6 running tasks.*shop_site.*--adopt/s);
  const { agentToken } = parseInitOutput(await a.setUp("init --adopt --yes"));
  await expectWebManaged(a);
  await expect(b.run(getWeb(`${a.ip}:8000`))).rejects.toThrow("connect");
  await a.run("mesolite config unset proxy.ip");
  await prints(b, getWeb(`${a.ip}:8000`), "sesame");
  await prints(a, `${inClient("wget -qO- http://site/large")} | wc -c`, "200000");
  expect(await a.run("mesolite config list")).toMatch(/marathon.max_apps\s+77/);
  expect(await a.run("mesolite agents --json")).toMatch(new RegExp(`${agentId}.*r1`, "s"));
  for (const command of ["up", "down"]) await expect(a.run(`mesolite ${command} --dir my*`)).rejects.toThrow("was adopted");
  await a.run("mesolite config set backup.repository=/home/a/backups");
  await prints(a, "mesolite volumes backup /web && echo saved-it", "saved-it");
  expect(await taskPids(a)).toBe(pids);

  await a.run("for app in /v0 /v1; do mesolite scale $app 0; done; mesolite restart /shop/site; mesolite restart /web");
  await prints(a, inClient("wget -qO- http://site"), "uploaded");
  await b.install();
  await b.setUp(`join ${agentToken}`, "--proxy.port=80");
  await prints(b, getWeb(b.ip), "sesame");

  await a.powerOff();
  await a.boot();
  await a.run("ip route add default dev eth0");
  await a.startEngine();
  await a.start("exec mesolite join --foreground").waitForOutput("is ready in the cluster", waitMs);
  await prints(a, getWeb(`${a.ip}:8000/data/first`), first);
  await prints(a, inClient("wget -qO- http://site"), "uploaded");
  expect(await a.run(inClient("ls /data"))).toContain("kept");
  expect(await a.run("mesolite agents --json")).toContain(agentId);
});

test("a user's stopped `up` of the last release, with an idle second agent, is adopted only by name", slow, async (context) => {
  need(context, "root", "netns", "cgroups", "zookeeper");
  const { a, b } = await openMachines();
  await a.install(release);
  await a.run("useradd ann; chown -R ann .");
  const up = a.start("exec setpriv --reuid ann --regid ann --clear-groups mesolite up --agents 2");
  await up.waitForOutput("Mesolite is up", waitMs);
  await a.run("printf sesame | mesolite secret set word; mesolite apply web.json");
  await up.stop();
  await a.install();
  const pids = await taskPids(a);

  await expect(a.setUp("init")).rejects.toThrow(/1 running task: web.*mesolite down --dir \/home\/a\/var/s);
  await expect(a.setUp("init --adopt --yes")).rejects.toThrow(/ann owns.*--adopt-dir \/home\/a\/var/);
  await expect(a.setUp("init --adopt --adopt-dir var --yes")).rejects.toThrow("ann is not an administrator");
  await a.run("usermod -aG sudo ann");
  const { agentToken } = parseInitOutput(await a.setUp("init --adopt --adopt-dir var --yes"));
  const first = await a.run("cat var/agent-1/volumes/roles/*/*/first");
  await expectWebManaged(a);
  expect(await taskPids(a)).toBe(pids);
  expect(await a.run("mesolite agents")).not.toContain("127.0.0.2");

  await a.run("mesolite restart /web");
  await expectWebManaged(a);
  expect(await a.run("mesolite ps /web")).not.toContain("127.0.0.1:");
  expect(await a.run("ps -o user= -C python3")).toBe("ann\n");
  await expect(a.run("mesolite leave --force")).rejects.toThrow("volumes/roles");

  const restarted = await taskPids(a);
  await a.member?.stop();
  const old = `/run/packages/${release}/bin`;
  await expect(a.run(`${old}/mesos-agent --master=127.0.0.1:5050 --work_dir=var/agent-1`)).rejects.toThrow("was adopted");
  await a.attempt(`${old}/mesolite down`);
  expect(await taskPids(a)).toBe(restarted);

  await a.start("exec mesolite join --foreground").waitForOutput("is ready in the cluster", waitMs);
  await b.install();
  await b.run("useradd ann");
  await b.setUp(`join ${agentToken}`);
  a.write("web.json", JSON.stringify({ ...web, constraints: [] }));
  await a.run("mesolite apply web.json; mesolite volumes move /web --to b --yes");
  expect(await b.run(`cat ${b.dir}/agent/volumes/roles/*/*/first`)).toBe(first);
});

test("the `up` of a user who may not become root is adopted with the commands that `init` prints", slow, async (context) => {
  need(context, "root", "netns", "cgroups", "zookeeper");
  const { a } = await openMachines();
  await a.install();
  await a.run("useradd ann; chown -R ann .");
  const up = a.start("exec setpriv --reuid ann --regid ann --clear-groups mesolite up");
  await up.waitForOutput("Mesolite is up", waitMs);
  await a.run("printf sesame | mesolite secret set word; mesolite apply web.json");
  const first = await a.run("mesolite exec /web -- cat data/first");
  await up.stop();

  const { output } = await a.attempt("mesolite init --foreground --adopt --adopt-dir var --yes");
  const commands = output.replaceAll("/var/lib/mesolite-adopted", "/home/adopted").match(/(?<=^ {6}sudo ).*/gm) ?? [];
  const [words, flags] = commands.pop().replace("mesolite ", "").split(" -- ");
  for (const command of commands) await a.run(command);
  await a.setUp(`${words} --yes`, flags);
  await prints(a, getWeb("127.0.0.1:8000/data/first"), first);
  await a.run("mesolite exec /web -- touch data/first");
  expect(await a.run("ps -o user= -C python3")).toBe("ann\n");
});

test("hand-started daemons and their tasks can be stopped with the commands that `init` prints", slow, async (context) => {
  need(context, "root", "netns", "cgroups", "zookeeper");
  const { a } = await openMachines();
  await a.install();
  const master = `--master=${a.ip}:5050`;
  await a.run(`mesos-daemon.sh mesos-agent ${master} --work_dir='my work' --runtime_dir=run --cgroups_root=old`);
  await a.start(`exec mesos-init-wrapper master --ip=${a.ip}`).waitForOutput("Elected", waitMs);
  const execute = a.start(`exec mesos-execute ${master} --checkpoint --name=nap --command='exec sleep 9001'`);
  await execute.waitForOutput("TASK_RUNNING", waitMs);
  const { output } = await a.attempt("mesolite init --foreground");
  expect(output).toContain("the master in /var/lib/mesos (");
  expect(output).toContain("in /home/a/my work, 1 running task: nap");
  await a.run("pgrep -xf 'sleep 9001'");
  for (const command of output.match(/^ {6}.*/gm) ?? []) await eventually(command, () => a.run(`${command}; echo done`), waitMs);
  expect(await a.attempt("pgrep -xf 'sleep 9001'")).toMatchObject({ status: 1 });
});
