/**
 * The state of a VIP range in the kernel: its routes, its table, and the lock of the daemon that manages it.
 *
 * Local routes make the range reachable without a default route. They are used instead of an address on `lo`, because programs
 * that list or watch the machine's addresses would notice an address.
 */
import { createServer } from "node:net";
import { err, type Ipv4Range, ok, parseRange, rangesOverlap, type Result } from "@mesolite/base";
import { NftTable } from "../nft-table.ts";
import { tables } from "../rule-set.ts";
import { runTool } from "../run-tool.ts";
import { allowInDockerFirewall, routeToLoopback } from "./container-networks.ts";
import { resolverAddress } from "./vip-addresses.ts";

/** An unassigned routing protocol number, which marks Mesolite's routes. */
const routeProtocol = "77";
const routeOptions = `dev lo table local proto ${routeProtocol}`;

/** @param scope `resolver` adds only the resolver's address */
export function addRoutes(range: Ipv4Range, scope: "resolver" | "range"): Promise<Result<unknown>> {
  const resolver = resolverAddress(range);
  const commands = [`route replace local ${resolver} ${routeOptions}\n`];
  if (scope === "range") commands.push(`route replace local ${range.text} ${routeOptions} src ${resolver}\n`);
  return runTool("ip", ["-batch", "-"], commands);
}

export interface Route {
  readonly destination: Ipv4Range;
  readonly isOwn: boolean;
}

/** Returns the machine's routes, except default routes and the halves of the address space that VPN clients use instead. */
export async function readRoutes(): Promise<Result<readonly Route[]>> {
  const listed = await runTool("ip", ["-4", "-o", "-N", "route", "show", "table", "all"]);
  if (!listed.ok) return listed;
  const matches = [...listed.value.matchAll(/^(?:\w+ )?(\d+\.[\d.]+)(\/\d+)? (.*)$/gm)];
  return ok(
    matches.flatMap(([, address = "", length = "/32", options = ""]) => {
      const destination = parseRange(address + length);
      return destination && destination.size <= 2 ** 24
        ? [{ destination, isOwn: options.includes(`proto ${routeProtocol} `) }]
        : [];
    }),
  );
}

function belongsTo(range: Ipv4Range, { destination, isOwn }: Route): boolean {
  return isOwn && [range.text, `${resolverAddress(range)}/32`].includes(destination.text);
}

export function hasRangeRoutes(range: Ipv4Range, routes: readonly Route[]): boolean {
  return routes.filter((route) => belongsTo(range, route)).length === 2;
}

/** Fails if the machine uses addresses of the range for something else, because the range's routes would hide them. */
export async function checkRangeIsFree(range: Ipv4Range): Promise<Result<void>> {
  const routes = await readRoutes();
  if (!routes.ok) return routes;
  const conflict = routes.value.find((route) => rangesOverlap(route.destination, range) && !belongsTo(range, route));
  if (!conflict) return ok(undefined);
  return err(`--vip_range=${range.text} overlaps this machine's route to ${conflict.destination.text}: choose another range`);
}

export interface Lock {
  release(): Promise<void>;
}

/**
 * Takes a lock that the kernel releases when the process exits. Like routes and tables, it is private to the network namespace.
 * @returns undefined if another process holds the lock
 */
export function tryLock(purpose: "daemon" | "resolver" | "up", range: Ipv4Range): Promise<Lock | undefined> {
  const server = createServer((socket) => socket.destroy()).unref();
  const release = (): Promise<void> => new Promise((resolve) => server.close(() => resolve()));
  return new Promise((resolve) => {
    server.on("error", () => resolve(undefined));
    server.listen(`\0mesolite-${purpose}-${range.text}`, () => resolve({ release }));
  });
}

/** Removes the table, the routes and the firewall settings of a range. Connections through its VIPs break. */
export async function removeRange(range: Ipv4Range): Promise<Result<void>> {
  const lock = await tryLock("daemon", range);
  if (!lock) return err(`a DNS server is still using the range ${range.text}: stop it first`);
  try {
    const routes = await readRoutes();
    if (!routes.ok) return routes;
    const own = routes.value.filter((route) => belongsTo(range, route));
    // The range's route is added before the table, so it shows that firewall settings may exist even if the table was flushed.
    if (own.length === 2 || (await new NftTable(tables.virtualIps(range)).exists())) {
      const removed = await removeFirewallState(range, routes.value);
      if (!removed.ok) return removed;
    }
    await new NftTable(tables.resolver(range)).remove();
    // The range's route goes first, because its source address is the resolver's.
    const ordered = own.toSorted((a, b) => b.destination.size - a.destination.size);
    const commands = ordered.map(({ destination }) => `route delete local ${destination.text} ${routeOptions}\n`);
    const deleted = own.length === 0 ? ok("") : await runTool("ip", ["-batch", "-"], commands);
    return deleted.ok ? ok(undefined) : deleted;
  } finally {
    await lock.release();
  }
}

async function removeFirewallState(range: Ipv4Range, routes: readonly Route[]): Promise<Result<unknown>> {
  // Another cluster on this machine may still need `route_localnet`. The last one resets it.
  const isShared = routes.some((route) => route.isOwn && route.destination.size > 1 && !belongsTo(range, route));
  if (!isShared) await routeToLoopback(false);
  const closed = await allowInDockerFirewall(range, []);
  return closed.ok ? new NftTable(tables.virtualIps(range)).remove() : closed;
}
