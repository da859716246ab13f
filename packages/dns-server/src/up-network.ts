/**
 * Gives each cluster of `mesolite up` its own VIP range and bridge, so that several can share a machine. A running cluster holds a lock
 * on its range. As root it also leaves a claim, a symlink to its directory, because the range stays in use after `up` has exited
 * for as long as tasks are running. The next `up` removes the ranges of clusters that were killed and have no tasks.
 */
import { createHash } from "node:crypto";
import { existsSync, readlinkSync, rmSync, statSync, symlinkSync } from "node:fs";
import { errorMessage, type Ipv4Range, must, ok, parseRange, rangesOverlap, type Result } from "@mesolite/base";
import { addRoutes, type Lock, readRoutes, removeRange, tryLock } from "@mesolite/host-network/vips";
import { makeDirectory } from "@mesolite/runtime";
import {
  claimUpBridge,
  hasUpBridge,
  publishUpBridge,
  removeUpBridge,
  type UpBridgeOptions,
  upNetworkFile,
  type UpSlot,
} from "./network/up-bridge.ts";
import { publishedRange, publishResolver, suspendResolver, unpublishResolver } from "./resolver/resolver-files.ts";

export { type UpBridgeOptions, upNetworkFile };

const claimsDir = "/run/mesolite/up-ranges";

/** 64 ranges of 1,024 addresses, next to the default `--vip_range`. */
const ranges = Array.from({ length: 64 }, (_, index) => must(parseRange(`198.19.${index * 4}.0/22`), "a valid range"));

export interface UpNetwork {
  /** The settings of the DNS server, as environment variables. */
  readonly dnsEnv: Readonly<Record<string, string>>;
  /** Lines for the terminal, about features that are unavailable. */
  readonly notes: readonly string[];
  /** Call it after the DNS server has stopped. The range is removed from the machine unless tasks are still running. */
  release(): Promise<void>;
}

/** Whether a stopped cluster may still have running tasks. */
export type HasTasks = (clusterDir: string) => boolean | Promise<boolean>;

/** The `--resolver_dir` of a cluster's DNS server and agents. */
export function upResolverDir(clusterDir: string): string {
  return `${clusterDir}/run/dns`;
}

/** Gives tasks the machine's name servers and no cluster network, for a cluster whose DNS server has failed to start. */
export function withdrawUpResolver(clusterDir: string): void {
  suspendResolver(upResolverDir(clusterDir));
  if (existsSync(upNetworkFile(clusterDir))) publishUpBridge(clusterDir, undefined);
}

/** @param clusterDir an absolute path */
export async function claimUpNetwork(clusterDir: string, hasTasks: HasTasks, bridge?: UpBridgeOptions): Promise<UpNetwork> {
  const isRoot = process.getuid?.() === 0;
  if (isRoot) await reclaimUpNetworks(async (dir) => dir === clusterDir || hasTasks(dir));
  const routes = isRoot ? await readRoutes() : ok([]);
  const claims = isRoot ? readClaims() : [];
  const own = claims.find(({ dir }) => dir === clusterDir)?.range;
  // Without a claim, a published resolver is from before a reboot. Its address is unreachable, or belongs to another cluster now.
  if (isRoot && !own) unpublishResolver(upResolverDir(clusterDir));
  if (!own) rmSync(upNetworkFile(clusterDir), { force: true });
  const taken = [...claims.map(({ range }) => range), ...(routes.ok ? routes.value.map(({ destination }) => destination) : [])];
  const start = createHash("sha256").update(clusterDir).digest().readUInt8(0) % ranges.length;
  const free = [...ranges.slice(start), ...ranges.slice(0, start)].filter(
    (range) => !taken.some((one) => rangesOverlap(one, range)),
  );
  for (const range of own ? [own] : free) {
    const lock = await tryLock("up", range);
    if (!lock) continue;
    const dnsEnv = { MESOS_VIP_RANGE: range.text, MESOS_RESOLVER_DIR: upResolverDir(clusterDir) };
    const release = (): Promise<void> => lock.release();
    if (!isRoot) return { dnsEnv, notes: [], release };
    if (own || routes.ok) {
      const claim = { dir: clusterDir, range };
      const claimed = await claimAsRoot(claim, lock, dnsEnv, hasTasks);
      return claimed.notes.length > 0 ? claimed : { ...claimed, notes: await addBridge(claim, bridge, taken) };
    }
    // Without a working `ip` program, the cluster adds nothing to the machine, and `mesolite down` could not remove a claim.
    return { dnsEnv, notes: [`Tasks cannot resolve cluster names: ${routes.error}`], release };
  }
  const note = "Virtual IPs and cluster names in tasks are disabled, because no range in 198.19.0.0/16 is free.";
  return { dnsEnv: disabledEnv, notes: [note], release: async () => {} };
}

const disabledEnv = { MESOS_VIP_MODE: "off", MESOS_RESOLVER_DIR: "" };

async function claimAsRoot(claim: Claim, lock: Lock, dnsEnv: UpNetwork["dnsEnv"], hasTasks: HasTasks): Promise<UpNetwork> {
  const { dir, range } = claim;
  const notes: string[] = [];
  try {
    if (!readClaims().some((one) => one.dir === dir)) {
      makeDirectory(claimsDir);
      symlinkSync(dir, claimPath(range));
    }
    // Publish the resolver now, because an agent may launch a task before the DNS server has started.
    const routed = await addRoutes(range, "resolver");
    if (!routed.ok) throw new Error(routed.error);
    if (!publishedRange(upResolverDir(dir))) publishResolver(upResolverDir(dir), range);
  } catch (error) {
    notes.push(`Tasks cannot resolve cluster names: ${errorMessage(error)}`);
  }
  const release = async (): Promise<void> => {
    if (!(await hasTasks(dir))) await removeClaim(claim);
    await lock.release();
  };
  return { dnsEnv, notes, release };
}

/** @returns notes for the terminal */
async function addBridge(
  { dir, range }: Claim,
  options: UpBridgeOptions | undefined,
  routes: readonly Ipv4Range[],
): Promise<string[]> {
  const slot = slotOf(range);
  const isWanted = options !== undefined && (existsSync(options.dockerSocket) || hasUpBridge(slot));
  try {
    const claimed = isWanted ? await claimUpBridge(slot, options, routes) : ok(undefined);
    if (claimed.ok && claimed.value) publishUpBridge(dir, claimed.value);
    else rmSync(upNetworkFile(dir), { force: true });
    if (!claimed.ok) throw new Error(claimed.error);
    const isRangeIgnored = options?.range && claimed.value && options.range.text !== claimed.value.range;
    return isRangeIgnored ? ['--network-range takes effect after "mesolite down", because tasks use the previous range.'] : [];
  } catch (error) {
    return [`Containers get no networks of their own: ${errorMessage(error)}`];
  }
}

function slotOf(range: Ipv4Range): UpSlot {
  return { index: ranges.indexOf(range), path: claimPath(range) };
}

/** Removes the bridge, the nftables tables, the routes and the resolver of a stopped cluster. A running cluster is left alone. */
export async function removeUpNetwork(clusterDir: string): Promise<Result<void>> {
  const claim = readClaims().find(({ dir }) => dir === clusterDir);
  return claim ? removeIfStopped(claim, () => false) : ok(undefined);
}

/** Removes the ranges of all stopped clusters whose directory is gone or that have no tasks. */
export async function reclaimUpNetworks(hasTasks: HasTasks): Promise<void> {
  if (process.getuid?.() !== 0) return;
  for (const claim of readClaims()) await removeIfStopped(claim, (dir) => existsSync(dir) && hasTasks(dir));
}

interface Claim {
  readonly range: Ipv4Range;
  readonly dir: string;
}

async function removeIfStopped(claim: Claim, hasTasks: HasTasks): Promise<Result<void>> {
  // Check the tasks first, so that the lock is not taken from a cluster with tasks that is just starting again.
  if (await hasTasks(claim.dir)) return ok(undefined);
  const lock = await tryLock("up", claim.range);
  if (!lock) return ok(undefined);
  try {
    return claimedDir(claim.range) === claim.dir ? await removeClaim(claim) : ok(undefined);
  } finally {
    await lock.release();
  }
}

/** After a failure the claim is kept, so that the next `up` tries again. */
async function removeClaim({ range, dir }: Claim): Promise<Result<void>> {
  const withoutBridge = await removeUpBridge(slotOf(range));
  if (!withoutBridge.ok) return withoutBridge;
  const overridden = publishedRange(upResolverDir(dir)); // The user may have set --dns.vip_range.
  for (const one of overridden && overridden.text !== range.text ? [overridden, range] : [range]) {
    const removed = await removeRange(one);
    if (!removed.ok) return removed;
  }
  unpublishResolver(upResolverDir(dir));
  rmSync(claimPath(range), { force: true });
  return ok(undefined);
}

function readClaims(): readonly Claim[] {
  if (!existsSync(claimsDir)) return [];
  return ranges.flatMap((range) => {
    const dir = claimedDir(range);
    return dir === undefined ? [] : [{ range, dir }];
  });
}

function claimedDir(range: Ipv4Range): string | undefined {
  try {
    return readlinkSync(claimPath(range));
  } catch {
    return undefined;
  }
}

/** Network namespaces share /run but not their routes, so the name contains the namespace. */
function claimPath(range: Ipv4Range): string {
  return `${claimsDir}/${statSync("/proc/self/ns/net").ino}-${range.text.replace("/", "_")}`;
}
