/** Takes the link's queue and makes the tables beside it, or says in one sentence why that can't be; and gives both back. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from "node:fs";
import { err, ok, type Result } from "@mesolite/base";
import { findLink, type LinkFlags } from "./interfaces.ts";
import { LinkFile, type LinkRecord } from "./link-file.ts";
import { baseText, classText, isOurs, type Link, queueText, removeQueueText, removeTablesText, type Tables } from "./rules.ts";
import { hostFraction } from "./guarantees.ts";
import { run } from "./tools.ts";

export interface LinkPlace {
  readonly runtimeDir: string;
  /** Distinguishes agents on one machine. */
  readonly tag: string;
  /** `--cgroups_hierarchy` and `--cgroups_root` */
  readonly hierarchy: string;
  readonly root: string;
}

export interface TakenLink {
  readonly place: LinkPlace;
  readonly link: Link;
  readonly tables: Tables;
  readonly cgroupVersion: 1 | 2;
  /** By container, from before a restart of the agent. */
  readonly minors: Readonly<Record<string, number>>;
  readonly file: LinkFile;
}

export async function takeLink(place: LinkPlace, flags: LinkFlags): Promise<Result<TakenLink>> {
  if (process.getuid?.() !== 0) return err("bandwidth isolation requires root: run the agent as root, or remove this isolator");
  const file = new LinkFile(place.runtimeDir, place.tag);
  const found = findLink(flags);
  if (!found.ok) return found;
  const link = found.value;
  const before = file.read();
  if (before && before.link !== link.name) await giveBackLink(place);
  const own = before?.link === link.name ? before : undefined;
  const missing = (await missingTool()) ?? (await queueProblem(link.name, own !== undefined));
  if (missing !== undefined) return err(missing);
  file.write({ link: link.name, minors: own?.minors ?? {} }); // First: whatever stands from here on has an owner.
  const cgroupVersion = existsSync(`${place.hierarchy}/cgroup.controllers`) ? 2 : 1;
  const tables = tablesOf(place.tag);
  const made = cgroupVersion === 1 ? mountNetCls(place.hierarchy) : hostGroups(place.hierarchy);
  const taken = made.ok ? await install(link, tables, cgroupVersion) : made;
  if (taken.ok) return ok({ place, link, tables, cgroupVersion, minors: own?.minors ?? {}, file });
  if (own) return taken;
  await giveBackLink(place);
  file.remove(); // Whatever can't be removed could not be made either.
  return taken;
}

/** When parts of it are missing. */
export async function reinstall({ link, tables, cgroupVersion }: TakenLink): Promise<Result<void>> {
  const problem = await queueProblem(link.name, true);
  return problem === undefined ? install(link, tables, cgroupVersion) : err(problem);
}

/**
 * For an agent that doesn't share out its link: what an earlier start took is as it was before. Removing a queue brings the kernel's
 * default back, the only one that is ever replaced.
 */
export async function giveBackLink(place: LinkPlace): Promise<Result<string | undefined>> {
  const file = new LinkFile(place.runtimeDir, place.tag);
  const before = file.read();
  if (!before) return ok(undefined);
  const queue = await rootQueue(before.link);
  const removed =
    queue.ok && queue.value && isOurs(queue.value) ? await run("tc", ["-batch", "-"], removeQueueText(before.link)) : ok("");
  const tables = await run("nft", [], removeTablesText(tablesOf(place.tag)));
  releaseNetCls(`${place.hierarchy}/net_cls`, place.root, before);
  const failed = [removed, tables].find((one) => !one.ok);
  if (failed?.ok === false) return failed;
  file.remove();
  return ok(before.link);
}

function tablesOf(tag: string): Tables {
  return { known: `mesolite_${tag}`, held: `mesolite_${tag}_held` };
}

async function missingTool(): Promise<string | undefined> {
  for (const [tool, flag] of [
    ["tc", "-V"],
    ["nft", "-v"],
  ] as const) {
    const there = await run(tool, [flag]);
    if (!there.ok) return there.error;
  }
  return undefined;
}

interface Queue {
  readonly kind: string;
  /** "0:" of those that the kernel made by itself. */
  readonly handle: string;
  readonly root?: boolean;
  readonly parent?: string;
}

async function rootQueue(link: string): Promise<Result<Queue | undefined>> {
  const listed = await queuesOf(link);
  return listed.ok ? ok(listed.value.find((one) => one.root === true)) : listed;
}

async function queuesOf(link: string): Promise<Result<readonly Queue[]>> {
  const shown = await run("tc", ["-j", "qdisc", "show", "dev", link]);
  return shown.ok ? ok(JSON.parse(shown.value || "[]") as readonly Queue[]) : shown;
}

/** Those for what comes in (ingress, clsact) hang elsewhere and stay. */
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
    return `${link} already has a custom queueing discipline (${configured.kind} ${configured.handle}), which the agent does not replace: ${remove}, or select another interface with --eth0_name`;
  return isOwn
    ? undefined
    : `another agent manages the queueing discipline of ${link}; if that agent no longer exists, ${remove}`;
}

async function install(link: Link, tables: Tables, version: 1 | 2): Promise<Result<void>> {
  const sorted = await run("nft", [], baseText(tables, link, version));
  if (!sorted.ok) return err(rulesProblem(sorted.error, version));
  const queue = await rootQueue(link.name);
  if (!queue.ok) return queue;
  if (queue.value && isOurs(queue.value)) return ok(undefined);
  const text = queueText(link) + classText(link, "machine", link.speed * hostFraction, link.speed);
  const queued = await run("tc", ["-batch", "-"], text);
  if (queued.ok) return ok(undefined);
  return err(
    `cannot add an HTB queueing discipline to ${link.name}; the kernel needs sch_htb, which Debian's kernel includes (tc: ${queued.error})`,
  );
}

/** The kernel is named only if nft reports one of its error codes. Other errors come from nft's own parser. */
export function rulesProblem(nftError: string, version: 1 | 2): string {
  if (/not permitted/i.test(nftError))
    return `the agent may not change nftables rules; it needs CAP_NET_ADMIN (nft: ${nftError})`;
  if (!/could not process rule|not supported|cache initialization/i.test(nftError))
    return `nft rejected the rules that classify packets by cgroup; they are tested with nftables 1.0.6 and 1.1.3 (nft: ${nftError})`;
  const needs = `nf_tables${version === 2 ? " and nft_socket (Linux 5.13)" : ""}`;
  return `this kernel cannot classify packets by cgroup; it needs ${needs}, which Debian's kernel includes (nft: ${nftError})`;
}

/** Cgroups are numbered from the machine's root on, whatever part of the tree somebody sees. */
const rootInode = 1;
/** Where nft looks for cgroups. */
export const nftRoot = "/sys/fs/cgroup";

function hostGroups(hierarchy: string): Result<undefined> {
  if (!`${hierarchy}/`.startsWith(`${nftRoot}/`)) return err(`nft supports only cgroups below ${nftRoot}, not in ${hierarchy}`);
  if (statSync(hierarchy).ino === rootInode) return ok(undefined);
  return err(
    "the agent sees only a part of the machine's cgroups, as in a container: start it on the host, or with --cgroupns=host",
  );
}

/** How nft names a cgroup of version 2. */
export function groupName(hierarchy: string, path: string): string {
  return `${hierarchy}/${path}`.replaceAll(/\/+/g, "/").slice(nftRoot.length + 1);
}

/**
 * As the original mounts hierarchies that it needs. It stays mounted: Docker puts its containers into groups there, too, and can neither
 * measure nor limit any when the hierarchy lives on and is mounted nowhere.
 */
function mountNetCls(hierarchy: string): Result<void> {
  const directory = `${hierarchy}/net_cls`;
  if (existsSync(`${directory}/cgroup.procs`)) return ok(undefined);
  if (!/^net_cls\t/m.test(readFileSync("/proc/cgroups", "utf8")))
    return err("this kernel has no net_cls cgroup controller (CONFIG_CGROUP_NET_CLASSID), which Debian's kernel includes");
  try {
    mkdirSync(directory, { recursive: true });
    execFileSync("mount", ["-t", "cgroup", "-o", "net_cls", "net_cls", directory], { stdio: ["ignore", "ignore", "pipe"] });
    return ok(undefined);
  } catch (error) {
    return err(
      `cannot mount the net_cls cgroup controller at ${directory}: ${(error as Error).message.trim().split("\n").at(-1)}`,
    );
  }
}

/** Containers may run on: their processes go back to the root of the hierarchy. Best effort: an unused mount harms nobody. */
function releaseNetCls(directory: string, root: string, { minors }: LinkRecord): void {
  try {
    for (const id of Object.keys(minors)) emptyGroup(`${directory}/${root}/${id}`, `${directory}/cgroup.procs`);
    if (existsSync(`${directory}/${root}`)) rmdirSync(`${directory}/${root}`);
  } catch {
    // Somebody else uses it by now.
  }
}

function emptyGroup(group: string, target: string): void {
  if (!existsSync(group)) return;
  for (const entry of readdirSync(group, { withFileTypes: true }))
    if (entry.isDirectory()) emptyGroup(`${group}/${entry.name}`, target);
  for (const pid of readFileSync(`${group}/cgroup.procs`, "utf8").split("\n")) if (pid !== "") moveTo(target, pid);
  rmdirSync(group);
}

/** What one that is being moved starts meanwhile stays behind: a few rounds find it. */
const mostRounds = 5;

/** Puts processes that run already into a group of net_cls, which is made if need be. Their open connections come along. */
export function joinNetCls(group: string, classid: number, pids: () => readonly (number | string)[]): void {
  mkdirSync(group, { recursive: true });
  writeFileSync(`${group}/net_cls.classid`, String(classid));
  const moved = new Set<number | string>();
  for (let round = 0; round < mostRounds; round++) {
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
    // It has ended.
  }
}
