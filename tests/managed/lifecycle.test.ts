// The life of a cluster from `mesolite init`, with the commands of docs/operations/production.md. The tests share the machines and
// run in order. They print their times instead of asserting the targets, which a busy machine would miss.
import { copyFileSync } from "node:fs";
import { loadavg } from "node:os";
import type { ClusterStatus, NewUser } from "@mesolite/api";
import { expect } from "vitest";
import { eventually } from "../support/eventually.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { orderedSteps, requestsOf, startLoad } from "./steps.ts";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";

interface Task {
  readonly id: string;
  readonly host: string;
  readonly state: string;
  readonly health?: string;
  readonly unconfirmedSinceMs?: number;
}

const names = ["a", "b", "c", "worker", "replacement", "rescue", "laptop"] as const;
type Name = (typeof names)[number];

const [firstVersion, laterVersion] = ["0.1.0", "0.2.0"];
/** Far below the ten minutes after which a master with the default flags gives up on an agent. */
const waitMs = 120_000;
const withPassphrase = "export MESOLITE_BACKUP_PASSPHRASE='correct horse battery'";

/** Each instance responds with its machine's name and the value of a secret. */
const web = {
  id: "/web",
  cmd: `exec node -e 'http.createServer((_, response) => response.end(os.hostname() + " " + process.env.GREETING)).listen(process.env.PORT0)'`,
  instances: 3,
  cpus: 0.1,
  mem: 128,
  constraints: [["hostname", "UNIQUE"]],
  secrets: { greeting: { source: "greeting" } },
  env: { GREETING: { secret: "greeting" }, PATH: "/run/npm/bin:/usr/bin:/bin" },
  healthChecks: [{ protocol: "HTTP", path: "/", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 30 }],
  expose: { host: "web.test" },
};

/** Each task adds a line to a file in its volume, and prints the file. */
const db = {
  id: "/db",
  cmd: "echo started $MESOS_TASK_ID >> data/starts; cat data/starts; exec sleep 100000",
  cpus: 0.1,
  mem: 32,
  constraints: [["machine", "IS", "worker"]],
  container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 10 } }] },
};

let scratch: ReturnType<typeof scratchDir> | undefined;
let machines: TestMachines<Name> | undefined;
let on: Readonly<Record<Name, TestMachine>>;
let welcome: ReturnType<typeof parseInitOutput>;

const { beforeAll, afterAll } = onMachineWith("root", "netns", "zookeeper", "curlAndJq");
beforeAll(async () => {
  scratch = scratchDir("managed");
  machines = await openTestMachines({ directory: scratch.path, names, versions: [firstVersion, laterVersion] });
  on = machines.byName;
  const isLater = (name: Name): boolean => name === "rescue";
  await Promise.all(names.map((name) => on[name].install(isLater(name) ? laterVersion : firstVersion)));
}, 300_000);

afterAll(async () => {
  await machines?.close();
  scratch?.remove();
});

const step = orderedSteps(() => machines?.logTails());

function printTime(what: string, sinceMs: number, target = ""): void {
  const notes = [target && `target ${target}`, `load average ${loadavg()[0]?.toFixed(1)}`].filter(Boolean);
  console.log(`${what}: ${((Date.now() - sinceMs) / 1_000).toFixed(1)} s (${notes.join(", ")})`);
}

const poll = <T>(read: () => Promise<T>) => expect.poll(read, { interval: 1_000, timeout: waitMs });
const applyLines = (app: object, options = ""): string => `mesolite apply - ${options} <<'JSON'\n${JSON.stringify(app)}\nJSON`;
const status = (): Promise<ClusterStatus> => on.laptop.json("mesolite cluster status --json");
const tasksOf = (app: string): Promise<Task[]> => on.laptop.json(`mesolite ps ${app} --json`);
const isUp = (task: Task): boolean => task.state === "running" && task.unconfirmedSinceMs === undefined;
const runningIds = async (app = ""): Promise<string[]> =>
  (await tasksOf(app)).flatMap((task) => (isUp(task) ? [task.id] : [])).sort();
const ipsOf = (...wanted: readonly Name[]): string[] => wanted.map((name) => on[name].ip).sort();

async function healthyWebHosts(): Promise<string[]> {
  return (await tasksOf("/web")).flatMap((task) => (isUp(task) && task.health === "healthy" ? [task.host] : [])).sort();
}

/** Waits until the requests to one machine's proxy reach exactly the instances on the given machines. */
async function expectServed(proxy: Name, ...instances: readonly Name[]): Promise<void> {
  const requests = `curl -fsS --max-time 5 -w '\\n' -H 'Host: web.test' 'http://${on[proxy].ip}/[1-30]'`;
  const responses = async (): Promise<string[]> => [...new Set((await on.laptop.run(requests)).trim().split("\n"))].sort();
  await poll(responses).toEqual(instances.map((name) => `${name} hello`).sort());
}

/** Waits until exactly these machines respond, and all masters among them are in ZooKeeper's quorum. */
async function expectMembers(masters: readonly Name[], agents: readonly Name[]): Promise<void> {
  const summary = async (): Promise<object> => {
    const { machines: listed, quorum } = await status();
    const roles = listed.map(({ name, role, state, report }) => [name, report && state === "member" ? role : "not ready"]);
    return { roles: Object.fromEntries(roles), voters: quorum.voters, available: quorum.available };
  };
  const roles = Object.fromEntries([...masters.map((name) => [name, "master"]), ...agents.map((name) => [name, "agent"])]);
  await poll(summary).toEqual({ roles, voters: masters.length, available: masters.length });
}

function logIn(command: string, principal: string, password: string): Promise<string> {
  return on.laptop.run(`echo ${password} | ${command} --principal ${principal} --password-stdin`);
}

step("three machines go from the installed package to an app that every proxy serves", async () => {
  const startedMs = Date.now();
  welcome = parseInitOutput(await on.a.setUp("init"));
  await Promise.all([on.b, on.c].map((machine) => machine.setUp(`join ${welcome.masterToken}`)));
  await logIn(`${welcome.login} --name admin`, "admin", welcome.password);
  await on.laptop.run(`printf hello | mesolite secret set greeting\n${applyLines(web)}`);
  for (const proxy of ["a", "b", "c"] as const) await expectServed(proxy, "a", "b", "c");
  printTime("From init to an exposed app", startedMs, "120 s");
  await expectMembers(["a", "b", "c"], []);
  expect((await status()).warnings).toEqual([]);
});

step("doctor finds nothing open, and the daemons reject requests without credentials", async () => {
  await on.laptop.run("mesolite doctor");
  const urls = ["5050/state", "5051/state", "8443/v2/apps", "8444/v2/cluster/status"].map((path) => `https://${on.a.ip}:${path}`);
  const codes = await on.b.run(`for url in ${urls.join(" ")}; do
    curl -sS --cacert ${on.b.dir}/ca.pem -o /dev/null -w '%{http_code} ' $url; done`);
  expect(codes).toBe("401 401 401 401 ");
});

step("a new deployer and a new viewer get their permissions without a restart", async () => {
  for (const [name, role] of Object.entries({ ann: "deployer --group /shop", vera: "viewer" })) {
    const { password } = await on.laptop.json<NewUser>(`mesolite user add ${name} --role ${role} --json --context admin`);
    await eventually(`${name} logs in`, () => logIn(`${welcome.login} --name ${name}`, name, password), 15_000);
  }
  await on.laptop.run("mesolite context use admin");
  const cart = { id: "/shop/cart", cmd: "exec sleep 100000", user: "nobody", cpus: 0.1, mem: 32 };
  await on.laptop.run(applyLines(cart, "--context ann"));
  expect(await on.laptop.run("mesolite versions /shop/cart --context vera")).toMatch(/\bann\b/);
  const denied = { status: 1, output: expect.stringMatching(/not authorized/) };
  expect(await on.laptop.attempt(applyLines({ ...cart, id: "/other" }, "--context ann"))).toEqual(denied);
  expect(await on.laptop.attempt("mesolite scale /shop/cart 2 --context vera")).toEqual(denied);
  await on.laptop.run("mesolite remove /shop/cart --context ann");
});

step("a revoked token is rejected, and an agent machine joins with a valid one", async () => {
  await on.laptop.run(`mesolite join-token revoke ${welcome.agentToken}`);
  await expect(on.worker.setUp(`join ${welcome.agentToken}`)).rejects.toThrow(/Exit status 1 [^]*revoked/);
  expect((await status()).machines).toHaveLength(3);
  await on.worker.setUp(`join ${await on.laptop.run("mesolite join-token agent --quiet")}`.trim());
  await on.laptop.run(applyLines(db));
  await expectMembers(["a", "b", "c"], ["worker"]);
  await expectServed("worker", "a", "b", "c");
});

step("when the leading machine dies under load, its instance is shown as unconfirmed and is then replaced", async () => {
  expect(await status()).toMatchObject({ masterLeader: "a", marathonLeader: "a" });
  const survivors = (await tasksOf("")).filter((task) => isUp(task) && task.host !== on.a.ip).map(({ id }) => id);
  const load = await startLoad(on.laptop, "web.test", ipsOf("b", "c", "worker"));

  const diedMs = Date.now();
  await on.a.powerOff();
  const ps = (): Promise<string> => on.laptop.run("mesolite ps /web");
  await poll(ps).toContain(`Agent ${on.a.ip} has been missing`);
  printTime("From the failure until ps shows the agent as missing", diedMs, "15 s");
  await poll(healthyWebHosts).toEqual(ipsOf("b", "c", "worker"));
  printTime("From the failure until the replacement is healthy", diedMs, "60 s");

  const replacedMs = Date.now();
  const later = (): string[] => requestsOf(load).flatMap(({ startedMs, outcome }) => (startedMs > replacedMs ? [outcome] : []));
  await eventually("the load continues", () => later().length >= 100);
  await load.stop();
  const requests = requestsOf(load);
  const failed = requests.filter(({ outcome }) => outcome !== "200");
  const slowestMs = Math.max(...requests.map(({ durationMs }) => durationMs));
  console.log(`${failed.length} of ${requests.length} requests failed, and the slowest took ${slowestMs} ms`);
  expect(new Set(later())).toEqual(new Set(["200"]));
  // A proxy that kept using the dead instance would fail a third of the requests.
  expect(failed.length).toBeLessThan(requests.length / 20);
  expect(await runningIds()).toEqual(expect.arrayContaining(survivors));
});

step("the dead machine is removed, and a replacement joins as a master", async () => {
  await on.laptop.run("mesolite cluster remove a --yes");
  await on.replacement.setUp(`join ${await on.laptop.run("mesolite join-token master --quiet")}`.trim());
  await expectMembers(["b", "c", "replacement"], ["worker"]);
  await expectServed("replacement", "b", "c", "worker");
});

step("the machines are upgraded one at a time, and every task keeps running", async () => {
  const before = await runningIds();
  expect(before).toHaveLength(4);
  const startedMs = Date.now();
  for (const machine of [on.replacement, on.c, on.b, on.worker]) {
    await machine.install(laterVersion);
    await machine.setUp("join");
  }
  printTime("Upgrade of four machines", startedMs);
  await expectMembers(["b", "c", "replacement"], ["worker"]);
  expect((await status()).machines.map(({ report }) => report?.version)).toEqual(Array(4).fill(laterVersion));
  await poll(runningIds).toEqual(before);
  await expectServed("b", "b", "c", "worker");
});

step("a restore brings back a deleted app, secret and user, and a truncated backup is rejected", async () => {
  const dbTasks = await runningIds("/db");
  await on.laptop.run(`${withPassphrase}; mesolite backup first.backup`);
  await on.laptop.run("mesolite remove /web; mesolite secret remove greeting; mesolite user remove vera");
  const truncated = await on.laptop.attempt("head -c 1000 first.backup > cut.backup; mesolite restore cut.backup --yes");
  expect(truncated).toEqual({ status: 1, output: expect.stringContaining("Nothing was changed") });
  expect(await on.laptop.run("mesolite restore first.backup --dry-run")).toContain("/web");
  expect(await runningIds("/web")).toEqual([]);

  await on.laptop.run("mesolite restore first.backup --yes");
  await poll(healthyWebHosts).toHaveLength(3);
  await poll(() => on.laptop.run(`curl -fsS --max-time 5 -H 'Host: web.test' http://${on.b.ip}`)).toMatch(/ hello$/);
  expect(await on.laptop.run("mesolite user list")).toContain("vera");
  expect(await runningIds("/db")).toEqual(dbTasks);
});

step("cluster recover restores the quorum from one surviving master", async () => {
  const dbTasks = await runningIds("/db");
  await Promise.all([on.c.powerOff(), on.replacement.powerOff()]);
  await poll(() => on.b.attempt("mesolite cluster status --json")).toEqual({
    status: 1,
    output: expect.stringContaining('"hasQuorum":false'),
  });
  const startedMs = Date.now();
  await on.b.run(`mesolite cluster recover --dir ${on.b.dir} --yes`);
  await expectMembers(["b"], ["worker"]);
  await poll(() => on.laptop.attempt("mesolite scale /web 2 --force --no-wait")).toMatchObject({ status: 0 });
  printTime("From cluster recover to the first change", startedMs);
  await poll(healthyWebHosts).toEqual(ipsOf("b", "worker"));
  await poll(() => runningIds("/db")).toEqual(dbTasks);
});

step("after the loss of all masters, init --restore rebuilds the cluster, and the agent returns with its volume", async () => {
  const dbTasks = await runningIds("/db");
  await on.laptop.run(`${withPassphrase}; mesolite backup second.backup`);
  copyFileSync(on.laptop.pathOf(`${on.laptop.home}/second.backup`), on.rescue.pathOf(`${on.rescue.home}/second.backup`));
  await on.b.powerOff();

  const startedMs = Date.now();
  await on.rescue.run(`${withPassphrase}; echo "$MESOLITE_BACKUP_PASSPHRASE" > passphrase`);
  await on.rescue.setUp("init --restore second.backup --passphrase-file passphrase");
  // The CA and the administrator's password are those of the lost cluster.
  await logIn(`${welcome.login.replace(on.a.ip, on.rescue.ip)} --name rescued`, "admin", welcome.password);
  await expectMembers(["rescue"], ["worker"]);
  await poll(() => runningIds("/db")).toEqual(dbTasks);
  printTime("From init --restore until the agent has returned", startedMs);

  await on.laptop.run("mesolite restart /db");
  await poll(() => on.laptop.run("mesolite logs /db")).toMatch(new RegExp(`started ${dbTasks[0]}\\n.*started `));
  await expectServed("worker", "rescue", "worker");
});
