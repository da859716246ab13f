// The machines that the scenarios of one test file share. Every server has its own disk, Docker Engine and default-deny firewall.
// The laptop is not a member. It has the contexts `admin`, which is current, and `ann`, a deployer.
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
import { type Need, onMachineWith } from "../support/needs.ts";
import { startS3Server } from "../support/s3-server.ts";
import { scratchDir } from "../support/scratch.ts";
import { importImages } from "./images.ts";

export type Name = "a" | "b" | "c" | "worker" | "vault" | "replacement" | "rescue" | "solo" | "partner" | "laptop";

export interface Task {
  readonly id: string;
  readonly host: string;
  readonly state: string;
  readonly health?: string;
  readonly unconfirmedSinceMs?: number;
}

/** The release that creates the upgraded cluster. */
export const release = "4ebc1bbc";
/** Far below the ten minutes after which a master with the default flags removes an agent. */
export const waitMs = 150_000;

export const on = {} as Record<Name, TestMachine>;
/** What the first `init` printed. */
export const welcome = { masterToken: "", agentToken: "", login: "", password: "" };

let machines: TestMachines<Name> | undefined;
let s3: Awaited<ReturnType<typeof startS3Server>> | undefined;
let failedStep: string | undefined;

/**
 * Boots the servers and the laptop for a test file.
 * @param needs the prerequisites of its scenarios, beyond those of `provision`
 * @param releases the released commits that the machines can install
 */
export function useMachines(servers: readonly Name[], needs: readonly Need[], releases: readonly string[] = []): void {
  const names = [...servers, "laptop"] as const;
  const programs = ["docker", "zookeeper", "curlAndJq", "postgresql", "redis", "nginx", "ufw", "wireguard"] as const;
  const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroupV1", ...programs, ...needs);
  let scratch: ReturnType<typeof scratchDir> | undefined;
  beforeAll(async () => {
    scratch = scratchDir("acceptance");
    const mounts = { laptop: downloadsOn("laptop") };
    machines = await openTestMachines({ directory: scratch.path, names, mounts, releases, diskGiB: 8 });
    Object.assign(on, machines.byName);
    await on.laptop.powerOff();
    await on.laptop.boot(`${testNetwork}.100`); // Outside the range that the firewalls open to machines.
  }, 900_000);
  afterAll(async () => {
    await s3?.stop();
    await machines?.close();
    scratch?.remove();
  });
}

/** Declares a test that changes the cluster. After a failure, the remaining steps of the file fail immediately. */
export function step(title: string, run: () => Promise<void>): void {
  test(title, async ({ onTestFailed }) => {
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
  await enableFirewall(machine, on.laptop.ip);
  await startServices(machine);
  importImages(machine.pathOf("/run/docker.sock"));
}

/** Runs `init` on machine a, joins the other provisioned machines, and logs the laptop in as the administrator. */
export async function createCluster(role: "master" | "agent", ...others: readonly Name[]): Promise<void> {
  Object.assign(welcome, parseInitOutput(await on.a.setUp("init")));
  await Promise.all(others.map((name) => on[name].setUp(`join ${welcome[`${role}Token`]}`)));
  await logIn(`${welcome.login} --name admin`, "admin", welcome.password);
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

/** Starts an S3 server outside the cluster, and returns the settings for it. */
export async function startRepository(): Promise<readonly string[]> {
  s3 = await startS3Server(`${on.laptop.root}/s3`, { host: on.laptop.host });
  return s3.settings;
}

/** Scenarios print times instead of asserting targets, which a busy machine would miss. */
export function printTime(what: string, sinceMs: number, target = ""): void {
  const notes = [target && `target ${target}`, `load average ${loadavg()[0]?.toFixed(1)}`].filter(Boolean);
  console.log(`${what}: ${((Date.now() - sinceMs) / 1_000).toFixed(1)} s (${notes.join(", ")})`);
}

export const poll = <T>(read: () => Promise<T>) => expect.poll(read, { interval: 1_000, timeout: waitMs });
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

export function logIn(command: string, principal: string, password: string): Promise<string> {
  return on.laptop.run(`echo ${password} | ${command} --principal ${principal} --password-stdin`);
}

/** Adds a user, and a context of the same name on the laptop. */
export async function addUser(name: string, options: string, login = welcome.login, adminContext = "admin"): Promise<void> {
  const { password } = await on.laptop.json<{ password: string }>(`mesolite user add ${name} ${options} --json`);
  await eventually(`${name} logs in`, () => logIn(`${login} --name ${name}`, name, password));
  await asAdmin(`context use ${adminContext}`);
}
