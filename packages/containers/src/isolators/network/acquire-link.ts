/**
 * Installs and removes the qdisc and the nftables tables for bandwidth isolation. If they cannot be installed, the error explains
 * why.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from "node:fs";
import { err, errorMessage, ok, type Result } from "@mesolite/base";
import { runNft, runTool, tables as tableNames } from "@mesolite/host-network";
import { findLink, type LinkFlags } from "./interfaces.ts";
import { LinkFile, type LinkRecord } from "./link-file.ts";
import { baseText, classText, isOurs, type Link, queueText, removeQueueText, removeTablesText, type Tables } from "./rules.ts";
import { hostFraction } from "./guarantees.ts";

export interface LinkOptions {
  readonly runtimeDir: string;
  /** Distinguishes agents on the same host. */
  readonly tag: string;
  /** `--cgroups_hierarchy` and `--cgroups_root` */
  readonly hierarchy: string;
  readonly root: string;
}

export interface ManagedLink {
  readonly options: LinkOptions;
  readonly link: Link;
  readonly tables: Tables;
  readonly cgroupVersion: 1 | 2;
  /** The traffic class numbers that containers had before the agent restarted, by container id. */
  readonly minors: Readonly<Record<string, number>>;
  readonly file: LinkFile;
}

export async function acquireLink(options: LinkOptions, flags: LinkFlags): Promise<Result<ManagedLink>> {
  if (process.getuid?.() !== 0) return err("bandwidth isolation requires root: run the agent as root, or remove this isolator");
  const file = new LinkFile(options.runtimeDir, options.tag);
  const found = findLink(flags);
  if (!found.ok) return found;
  const link = found.value;
  const before = file.read();
  if (before && before.link !== link.name) await releaseLink(options);
  const own = before?.link === link.name ? before : undefined;
  const missing = (await missingTool()) ?? (await queueProblem(link.name, own !== undefined));
  if (missing !== undefined) return err(missing);
  file.write({ link: link.name, minors: own?.minors ?? {} }); // Write the record first, so that everything installed below can be cleaned up after a crash.
  const cgroupVersion = existsSync(`${options.hierarchy}/cgroup.controllers`) ? 2 : 1;
  const tables = tablesOf(options.tag);
  const made = cgroupVersion === 1 ? mountNetCls(options.hierarchy) : checkHostCgroups(options.hierarchy);
  const taken = made.ok ? await install(link, tables, cgroupVersion) : made;
  if (taken.ok) return ok({ options, link, tables, cgroupVersion, minors: own?.minors ?? {}, file });
  if (own) return taken;
  await releaseLink(options);
  // Remove the record even if the cleanup failed. If the agent cannot remove the rules, it could not have installed them either, so
  // nothing is left behind.
  file.remove();
  return taken;
}

/** Installs the qdisc and the tables again after parts of them have been removed. */
export async function reinstall({ link, tables, cgroupVersion }: ManagedLink): Promise<Result<void>> {
  const problem = await queueProblem(link.name, true);
  return problem === undefined ? install(link, tables, cgroupVersion) : err(problem);
}

/**
 * Removes the bandwidth isolation that an earlier run of the agent installed. Removing our qdisc brings back the kernel's default
 * qdisc. This always restores the original state, because the agent installs its qdisc only in place of the default one.
 */
export async function releaseLink(options: LinkOptions): Promise<Result<string | undefined>> {
  const file = new LinkFile(options.runtimeDir, options.tag);
  const before = file.read();
  if (!before) return ok(undefined);
  const queue = await rootQueue(before.link);
  const removed =
    queue.ok && queue.value && isOurs(queue.value)
      ? await runTool("tc", ["-batch", "-"], [removeQueueText(before.link)])
      : ok("");
  const tables = await runNft([removeTablesText(tablesOf(options.tag))]);
  releaseNetCls(`${options.hierarchy}/net_cls`, options.root, before);
  const failed = [removed, tables].find((one) => !one.ok);
  if (failed?.ok === false) return failed;
  file.remove();
  return ok(before.link);
}

function tablesOf(tag: string): Tables {
  return { known: tableNames.trafficClasses(tag).name, held: tableNames.trafficLimits(tag).name };
}

async function missingTool(): Promise<string | undefined> {
  for (const [tool, flag] of [
    ["tc", "-V"],
    ["nft", "-v"],
  ] as const) {
    const probed = await runTool(tool, [flag]);
    if (!probed.ok) return probed.error;
  }
  return undefined;
}

interface Queue {
  readonly kind: string;
  /** "0:" for the kernel's default qdiscs. */
  readonly handle: string;
  readonly root?: boolean;
  readonly parent?: string;
}

async function rootQueue(link: string): Promise<Result<Queue | undefined>> {
  const listed = await queuesOf(link);
  return listed.ok ? ok(listed.value.find((one) => one.root === true)) : listed;
}

async function queuesOf(link: string): Promise<Result<readonly Queue[]>> {
  const shown = await runTool("tc", ["-j", "qdisc", "show", "dev", link]);
  return shown.ok ? ok(JSON.parse(shown.value || "[]") as readonly Queue[]) : shown;
}

/** Ingress and clsact qdiscs are attached separately from the root qdisc, and are left alone. */
function isIncoming({ parent = "" }: Queue): boolean {
  return parent.startsWith("ffff:");
}

async function queueProblem(link: string, isOwn: boolean): Promise<string | undefined> {
  const queues = await queuesOf(link);
  if (!queues.ok) return queues.error;
  const configured = queues.value.find((one) => one.handle !== "0:" && !isIncoming(one));
  if (!configured) return undefined;
  const remove = `remove it with "tc qdisc del dev ${link} root"`;
  if (!isOurs(configured))
    return `${link} already has a custom queueing discipline (${configured.kind} ${configured.handle}). The agent does not replace it. Either ${remove}, or select another interface with --eth0_name`;
  return isOwn
    ? undefined
    : `another agent manages the queueing discipline of ${link}; if that agent no longer exists, ${remove}`;
}

async function install(link: Link, tables: Tables, version: 1 | 2): Promise<Result<void>> {
  const sorted = await runNft([baseText(tables, link, version)]);
  if (!sorted.ok) return err(rulesProblem(sorted.error, version));
  const queue = await rootQueue(link.name);
  if (!queue.ok) return queue;
  if (queue.value && isOurs(queue.value)) return ok(undefined);
  const text = queueText(link) + classText(link, "machine", link.speed * hostFraction, link.speed);
  const queued = await runTool("tc", ["-batch", "-"], [text]);
  if (queued.ok) return ok(undefined);
  return err(
    `cannot add an HTB queueing discipline to ${link.name}; the kernel needs sch_htb, which Debian's kernel includes (${queued.error})`,
  );
}

/**
 * Describes an `nft` failure. The message blames the kernel only if nft reports a kernel error. Other errors come from nft's own
 * parser.
 */
export function rulesProblem(nftError: string, version: 1 | 2): string {
  if (/not permitted/i.test(nftError))
    return `the agent is not permitted to change nftables rules; it needs CAP_NET_ADMIN (${nftError})`;
  if (!/could not process rule|not supported|cache initialization/i.test(nftError))
    return `nft rejected the rules that classify packets by cgroup; the rules are known to work with nftables 1.0.6 and 1.1.3 (${nftError})`;
  const needs = `nf_tables${version === 2 ? " and nft_socket (Linux 5.13)" : ""}`;
  return `this kernel cannot classify packets by cgroup; it needs ${needs}, which Debian's kernel includes (${nftError})`;
}

/** The inode number of the host's root cgroup. Cgroup inode numbers are the same in every cgroup namespace. */
const rootInode = 1;
/** The directory in which nft resolves cgroup paths. */
export const nftRoot = "/sys/fs/cgroup";

function checkHostCgroups(hierarchy: string): Result<undefined> {
  if (!`${hierarchy}/`.startsWith(`${nftRoot}/`)) return err(`nft supports only cgroups below ${nftRoot}, not in ${hierarchy}`);
  if (statSync(hierarchy).ino === rootInode) return ok(undefined);
  return err(
    "the agent sees only a part of the machine's cgroups, so it probably runs in a container. Start the agent on the host, or start its container with --cgroupns=host",
  );
}

/** Returns a cgroup v2 path in the form that nft expects. */
export function groupName(hierarchy: string, path: string): string {
  return `${hierarchy}/${path}`.replaceAll(/\/+/g, "/").slice(nftRoot.length + 1);
}

/**
 * Mounts the net_cls cgroup hierarchy if it is not mounted yet, as Mesos does with the hierarchies that it needs. The agent never
 * unmounts it, because Docker starts placing its own containers in it too. After an unmount, the hierarchy would still exist, and
 * Docker could no longer measure or limit any container.
 */
function mountNetCls(hierarchy: string): Result<void> {
  const directory = `${hierarchy}/net_cls`;
  if (existsSync(`${directory}/cgroup.procs`)) return ok(undefined);
  if (!/^net_cls\t/m.test(readFileSync("/proc/cgroups", "utf8")))
    return err(
      "this kernel has no net_cls cgroup controller (CONFIG_CGROUP_NET_CLASSID). Use a kernel that has it, such as Debian's",
    );
  try {
    mkdirSync(directory, { recursive: true });
    execFileSync("mount", ["-t", "cgroup", "-o", "net_cls", "net_cls", directory], { stdio: ["ignore", "ignore", "pipe"] });
    return ok(undefined);
  } catch (error) {
    return err(`cannot mount the net_cls cgroup controller at ${directory}: ${errorMessage(error).trim().split("\n").at(-1)}`);
  }
}

/**
 * Removes the agent's net_cls cgroups. Containers may still be running, so their processes are first moved to the root of the
 * hierarchy. Errors are ignored, because leftover cgroups are harmless.
 */
function releaseNetCls(directory: string, root: string, { minors }: LinkRecord): void {
  try {
    for (const id of Object.keys(minors)) emptyGroup(`${directory}/${root}/${id}`, `${directory}/cgroup.procs`);
    if (existsSync(`${directory}/${root}`)) rmdirSync(`${directory}/${root}`);
  } catch {
    // The cgroup is still in use by something else.
  }
}

function emptyGroup(group: string, target: string): void {
  if (!existsSync(group)) return;
  for (const entry of readdirSync(group, { withFileTypes: true }))
    if (entry.isDirectory()) emptyGroup(`${group}/${entry.name}`, target);
  for (const pid of readFileSync(`${group}/cgroup.procs`, "utf8").split("\n")) if (pid !== "") moveTo(target, pid);
  rmdirSync(group);
}

/**
 * The maximum number of passes for moving a container's processes into a cgroup. One pass is not enough: if a process forks while
 * it is being moved, its child stays in the old cgroup.
 */
const maxRounds = 5;

/** Moves running processes into a net_cls cgroup, creating it if necessary. Their open connections get the new class too. */
export function joinNetCls(group: string, classid: number, pids: () => readonly (number | string)[]): void {
  mkdirSync(group, { recursive: true });
  writeFileSync(`${group}/net_cls.classid`, String(classid));
  const moved = new Set<number | string>();
  for (let round = 0; round < maxRounds; round++) {
    const left = pids().filter((pid) => !moved.has(pid));
    if (left.length === 0) return;
    for (const pid of left) {
      moveTo(`${group}/cgroup.procs`, pid);
      moved.add(pid);
    }
  }
}

function moveTo(procs: string, pid: number | string): void {
  try {
    writeFileSync(procs, String(pid));
  } catch {
    // The process has exited.
  }
}
