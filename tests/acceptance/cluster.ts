// The machines that the scenarios of one test file share. Every server has its own disk, Docker Engine and default-deny firewall.
// The laptop is behind NAT. It has the contexts `admin`, which is current, and `ann`, a deployer. The neighbour is not a member either,
// but is in the servers' network. It probes their ports, and hosts the servers that they call.
import { loadavg } from "node:os";
import type { ClusterStatus } from "@mesolite/api";
import { expect, test } from "vitest";
import { downloadsOn } from "../examples/readme.ts";
import { eventually } from "../support/eventually.ts";
import {
  openTestMachines,
  parseInitOutput,
  type TestMachine,
  type TestMachines,
  testNetwork,
} from "../support/machines/cluster-machines.ts";
import { enableFirewall } from "../support/machines/firewall.ts";
import { publicAddressOf } from "../support/machines/hosts.ts";
import { type Need, onMachineWith } from "../support/needs.ts";
import { startS3Server } from "../support/s3-server.ts";
import { scratchDir } from "../support/scratch.ts";
import { importImages } from "./images.ts";

export type Name = "a" | "b" | "c" | "worker" | "vault" | "replacement" | "rescue" | "solo" | "partner" | "laptop" | "neighbour";

export interface Task {
  readonly id: string;
  readonly host: string;
  readonly state: string;
  readonly health?: string;
  readonly unconfirmedSinceMs?: number;
}

/** The release that creates the upgraded cluster: 0.5.0, the oldest from which a rolling upgrade starts. */
export const release = "6dfa721d8";
/** Far below the ten minutes after which a master with the default flags removes an agent. */
export const waitMs = 150_000;

export const on = {} as Record<Name, TestMachine>;
/** What the first `init` printed. */
export const welcome = { masterToken: "", agentToken: "", login: "", password: "" };

/** The laptop's router and the neighbour, which are outside the range that the firewalls open to machines. */
export const userRange = `${testNetwork}.100/31`;

export const passwords = new Map<string, string>();
let isBehindNat = false;
let machines: TestMachines<Name> | undefined;
let s3: Awaited<ReturnType<typeof startS3Server>> | undefined;
let laptopEngine: Promise<string> | undefined;
let failedStep: string | undefined;

/**
 * Boots the servers, the laptop and the neighbour for a test file.
 * @param needs the prerequisites of its scenarios, beyond those of `provision`
 * @param releases the released commits that the machines can install. With any, the file calls `moveLaptopBehindNat` later
 */
export function useMachines(servers: readonly Name[], needs: readonly Need[], releases: readonly string[] = []): void {
  const names = [...servers, "laptop", "neighbour"] as const;
  const programs = ["docker", "zookeeper", "curlAndJq", "postgresql", "redis", "nginx", "ufw", "wireguard"] as const;
  const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", ...programs, ...needs);
  let scratch: ReturnType<typeof scratchDir> | undefined;
  beforeAll(async () => {
    scratch = scratchDir("acceptance");
    const mounts = { laptop: downloadsOn("laptop") };
    machines = await openTestMachines({ directory: scratch.path, names, mounts, releases, diskGiB: 8 });
    Object.assign(on, machines.byName);
    for (const [index, machine] of [on.laptop, on.neighbour].entries()) {
      await machine.powerOff();
      await machine.boot(`${testNetwork}.${100 + index}`);
    }
    if (releases.length === 0) moveLaptopBehindNat();
  }, 900_000);
  afterAll(async () => {
    await s3?.stop();
    await machines?.close();
    scratch?.remove();
  });
}

export function moveLaptopBehindNat(): void {
  on.laptop.host.moveBehindNat([80, 8443]);
  isBehindNat = true;
}

/** Returns the address at which the laptop reaches a server. */
export const addressOf = (name: Name): string => (isBehindNat ? publicAddressOf(on[name].ip) : on[name].ip);
/** Returns the login command that `init` printed, with another host. */
export const loginAt = (host: string): string => welcome.login.replace(/(?<=https:\/\/)[^:]+/, host);
/** Runs `init` or `join` with the server's public address, if it has one yet. */
export const setUpPublic = (name: Name, words: string): Promise<string> =>
  on[name].setUp(isBehindNat ? `${words} --public-address ${addressOf(name)}` : words);

/** Declares a test that changes the cluster. After a failure, the remaining steps of the file fail immediately. */
export function step(title: string, run: () => Promise<void>, timeout?: number): void {
  test(title, timeout ? { timeout } : {}, async ({ onTestFailed }) => {
    if (failedStep !== undefined) throw new Error(`Not run, because this step failed: ${failedStep}`);
    onTestFailed(async () => {
      console.log(machines?.logTails());
      console.log((await on.laptop.attempt("mesolite cluster status || true; mesolite ps")).output);
    });
    failedStep = title;
    await run();
    failedStep = undefined;
  });
}

/** Installs the package, the firewall of the production guide, a Docker Engine and the images. */
export async function provision(machine: TestMachine, commit?: string): Promise<void> {
  await machine.install(commit);
  await enableFirewall(machine, userRange);
  await startServices(machine);
  importImages(machine.pathOf("/run/docker.sock"));
}

/** Runs `init` on machine a, joins the other provisioned machines, and logs the laptop in as the administrator. */
export async function createCluster(role: "master" | "agent", ...others: readonly Name[]): Promise<void> {
  Object.assign(welcome, parseInitOutput(await setUpPublic("a", "init")));
  await Promise.all(others.map((name) => setUpPublic(name, `join ${welcome[`${role}Token`]}`)));
  await logIn("admin");
}

/** Boots a server that is powered off, but does not start Mesolite. */
export async function powerOn(machine: TestMachine, ip?: string): Promise<void> {
  await machine.boot(ip);
  await machine.run("/lib/ufw/ufw-init start");
  await startServices(machine);
}

async function startServices(machine: TestMachine): Promise<void> {
  expect(await machine.run("ip route add default dev eth0; iptables -S INPUT")).toContain("-P INPUT DROP");
  await machine.startEngine();
}

/** Starts the laptop's Docker Engine unless an earlier scenario has, and returns its socket. */
export const engineOfLaptop = (): Promise<string> => (laptopEngine ??= on.laptop.startEngine());

/** Starts an S3 server outside the cluster, and returns the settings for it. */
export async function startRepository(): Promise<readonly string[]> {
  s3 = await startS3Server(`${on.neighbour.root}/s3`, { host: on.neighbour.host });
  return s3.settings;
}

/** Scenarios print times instead of asserting targets, which a busy machine would miss. */
export function printTime(what: string, sinceMs: number, target = ""): void {
  const notes = [target && `target ${target}`, `load average ${loadavg()[0]?.toFixed(1)}`].filter(Boolean);
  console.log(`${what}: ${((Date.now() - sinceMs) / 1_000).toFixed(1)} s (${notes.join(", ")})`);
}

export const poll = <T>(read: () => Promise<T>) => expect.poll(() => read(), { interval: 1_000, timeout: waitMs });
export const asAdmin = (words: string): Promise<string> => on.laptop.run(`mesolite ${words}`);
export const asDeployer = (words: string): Promise<string> => on.laptop.run(`MESOLITE_CONTEXT=ann mesolite ${words}`);
export const applyLines = (app: object, options = ""): string =>
  `mesolite apply - ${options} <<'JSON'\n${JSON.stringify(app)}\nJSON`;
export const status = (): Promise<ClusterStatus> => on.laptop.json("mesolite cluster status --json");
export const warnings = async (): Promise<string> => (await status()).warnings.map(({ text }) => text).join("\n");
export const ipsOf = (...wanted: readonly Name[]): string[] => wanted.map((name) => on[name].ip).sort();
export const joinToken = async (role: string): Promise<string> => (await asAdmin(`join-token ${role} --quiet`)).trim();

export async function runningTasks(app = ""): Promise<Task[]> {
  const tasks = await on.laptop.json<Task[]>(`mesolite ps ${app} --json`);
  return tasks.filter((task) => task.state === "running" && task.unconfirmedSinceMs === undefined);
}

export const runningIds = async (app = ""): Promise<string[]> => (await runningTasks(app)).map(({ id }) => id).sort();

export async function healthyHosts(app: string): Promise<string[]> {
  return (await runningTasks(app)).flatMap(({ health, host }) => (health === "healthy" ? [host] : [])).sort();
}

/** Waits until exactly these machines respond, and all masters among them are in ZooKeeper's quorum. */
export async function expectMembers(masters: readonly Name[], agents: readonly Name[] = []): Promise<void> {
  const summary = async (): Promise<object> => {
    const { machines: listed, quorum } = await status();
    const roles = listed.map(({ name, role, state, report }) => [name, report && state === "member" ? role : "not ready"]);
    return { roles: Object.fromEntries(roles), voters: quorum.voters, available: quorum.available };
  };
  const roles = Object.fromEntries([...masters.map((name) => [name, "master"]), ...agents.map((name) => [name, "agent"])]);
  await poll(summary).toEqual({ roles, voters: masters.length, available: masters.length });
}

/** Creates a context with the name of the user, and makes it current. */
export function logIn(principal: string, command = welcome.login, client = on.laptop): Promise<string> {
  const password = passwords.get(principal) ?? welcome.password;
  return client.run(`echo ${password} | ${command} --name ${principal} --principal ${principal} --password-stdin`);
}

/** Adds a user, and a context of the same name on the laptop. */
export async function addUser(name: string, options: string): Promise<void> {
  const { password } = await on.laptop.json<{ password: string }>(`mesolite user add ${name} ${options} --json`);
  passwords.set(name, password);
  await eventually(`${name} logs in`, () => logIn(name));
  await asAdmin("context use admin");
}
