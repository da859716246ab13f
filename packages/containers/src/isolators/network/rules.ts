/**
 * Generates the commands that `tc` and `nft` read from stdin.
 *
 * Egress: the link's qdisc is HTB, with one traffic class per container. nftables sets each packet's priority to the class of the
 * sending container, and HTB classifies by that priority. Ingress: nftables tags each packet with the class of the receiving
 * container in the same way, and counts it. If that container is throttled, packets above its rate are dropped.
 *
 * To find a packet's class, nftables looks up the cgroup of the packet's socket in a map. With cgroup v2, the map's key is the
 * cgroup itself. With v1, the key is net_cls.classid. That value already equals the class, but nftables 1.1 treats the two as
 * different types, so the map is still needed.
 *
 * A container with its own network namespace, as on Docker's bridge, is identified by its IP address instead, because the host
 * only forwards its packets.
 */
import { deletionScript, priorities } from "@mesolite/host-network";

/**
 * The handle of our qdisc ("Me" in ASCII), which distinguishes it from an operator's. It is also the major number of all classes.
 */
const handle = "4d65";
const major = 0x4d65;
/** The class for traffic that belongs to no container. */
const machineMinor = 0xffff;
/** The range of minor numbers for containers. Lower numbers are reserved for the qdisc itself. */
export const minors = { first: 0x10, last: 0xfff0 } as const;

/** Returns the class id in the format of net_cls.classid. */
export function classOf(minor: number): number {
  return major * 0x10000 + minor;
}

export function isOurs(queue: { readonly handle: string }): boolean {
  return queue.handle === `${handle}:`;
}

function nameOf(minor: number): string {
  return `${handle}:${minor.toString(16)}`;
}

/**
 * The name of the class for host traffic. The class exists as long as our qdisc does, so it shows whether the qdisc is installed.
 */
export const machineClass = nameOf(machineMinor);

/** Returns the minor number of a class name, or undefined if the class does not belong to a container. */
export function minorOf(name: string): number | undefined {
  const [upper, lower] = name.split(":");
  const minor = Number.parseInt(lower ?? "", 16);
  return upper === handle && minor >= minors.first && minor <= minors.last ? minor : undefined;
}

export interface Link {
  readonly name: string;
  /** In bytes per second. */
  readonly speed: number;
}

/**
 * The names of our nftables tables. `known` classifies and counts packets. `held` contains the ingress limits, and is recreated
 * every time the agent starts.
 */
export interface Tables {
  readonly known: string;
  readonly held: string;
}

/**
 * The fraction of the link speed that HTB may use. The rest is a margin for headers and inter-frame gaps, which HTB does not
 * count. Without the margin, packets would queue in the network card instead of in HTB.
 */
const countedFraction = 0.98;

export function queueText(link: Link): string {
  const whole = Math.floor(link.speed * countedFraction);
  return lines(
    `qdisc add dev ${link.name} root handle ${handle}: htb default ${machineMinor.toString(16)}`,
    `class replace dev ${link.name} parent ${handle}: classid ${handle}:1 htb ${ratesText(whole, whole, whole)}`,
  );
}

export function removeQueueText(link: string): string {
  return lines(`qdisc del dev ${link} root`);
}

/**
 * @param promised the guaranteed rate in bytes per second
 * @param burst the number of bytes that may be sent at the ceiling rate
 */
export function classText(link: Link, minor: number | "machine", promised: number, ceiling: number, burst?: number): string {
  const name = nameOf(minor === "machine" ? machineMinor : minor);
  const whole = Math.floor(link.speed * countedFraction);
  const rates = ratesText(Math.min(promised * countedFraction, whole), Math.min(ceiling, whole), whole, burst);
  return lines(`class replace dev ${link.name} parent ${handle}:1 classid ${name} htb ${rates}`);
}

export function removeClassText(link: Link, minor: number): string {
  return lines(`class del dev ${link.name} classid ${nameOf(minor)}`);
}

/**
 * The bounds of a class's HTB quantum, which is the number of bytes that the class may borrow at a time from spare bandwidth. The
 * quantum is proportional to the class's share. The minimum fits one packet, and the maximum is the largest value that HTB
 * accepts without a warning.
 */
const quantum = { min: 3000, max: 200_000 } as const;
/**
 * The burst size of a traffic class, expressed as seconds of sending at its ceiling rate. With much smaller bursts, a class
 * cannot saturate a fast link.
 */
const burstSecs = 0.001;
const minBurst = 20_000;

/** In tc, "bps" means bytes per second. */
function ratesText(rate: number, ceiling: number, whole: number, burst = 0): string {
  const turn = Math.round(Math.min(quantum.max, Math.max(quantum.min, (quantum.max * rate) / whole)));
  const ceilingBurst = Math.round(Math.max(minBurst, ceiling * burstSecs));
  const rates = `rate ${Math.max(1000, Math.floor(rate))}bps ceil ${Math.max(1000, Math.floor(ceiling))}bps`;
  return `${rates} quantum ${turn} burst ${Math.max(ceilingBurst, Math.round(burst))} cburst ${ceilingBurst}`;
}

/**
 * The depths in the cgroup v2 tree at which a container's cgroup is looked up. Depth 2 covers `mesos/ID`, `docker/ID` and
 * `system.slice/docker-ID.scope`. Depths 3 and 4 cover more deeply nested layouts.
 */
const levels = [2, 3, 4] as const;

/**
 * Returns all rules that are not specific to one container. They can be applied again at any time: existing classes and counters
 * are kept, and the rules of an older release are replaced atomically.
 */
export function baseText(tables: Tables, { name }: Link, version: 1 | 2): string {
  const { known, held } = tables;
  const hooks = [
    ["sent", "output", priorities.trafficClass],
    ["arrived", "input", priorities.trafficClass],
    ["passing", "forward", priorities.trafficClass],
    ["received", "input", priorities.trafficCount],
    ["passed", "forward", priorities.trafficCount],
  ] as const;
  const [out, into] = [`oifname "${name}"`, `iifname "${name}"`];
  const set = "meta priority set";
  const byGroup =
    version === 1
      ? [`${set} meta cgroup map @classids`]
      : levels.map((level) => `${set} socket cgroupv2 level ${level} map @groups`);
  const count = (counters: string) => `${into} update @${counters} { meta priority counter }`;
  return lines(
    `add table inet ${known}`,
    version === 1
      ? `add map inet ${known} classids { typeof meta cgroup : meta priority; }`
      : `add map inet ${known} groups { type cgroupsv2 : classid; }`,
    `add map inet ${known} addresses4 { type ipv4_addr : classid; }`,
    `add map inet ${known} addresses6 { type ipv6_addr : classid; }`,
    ...["arrivals", "receipts"].map((one) => `add set inet ${known} ${one} { type classid; flags dynamic; size 65535; }`),
    ...hooks.flatMap(([chain, hook, priority]) => [
      `add chain inet ${known} ${chain} { type filter hook ${hook} priority ${priority}; policy accept; }`,
      `flush chain inet ${known} ${chain}`,
    ]),
    ...byGroup.map((rule) => `add rule inet ${known} sent ${out} ${rule}`),
    ...byGroup.map((rule) => `add rule inet ${known} arrived ${into} ${rule}`),
    ...(["ip", "ip6"] as const).flatMap((family) => {
      const addresses = family === "ip" ? "@addresses4" : "@addresses6";
      return [
        `add rule inet ${known} passing ${out} ${set} ${family} saddr map ${addresses}`,
        `add rule inet ${known} passing ${into} ${set} ${family} daddr map ${addresses}`,
      ];
    }),
    ...["arrived", "passing"].map((chain) => `add rule inet ${known} ${chain} ${count("arrivals")}`),
    ...["received", "passed"].map((chain) => `add rule inet ${known} ${chain} ${count("receipts")}`),
    `add table inet ${held}`,
    `delete table inet ${held}`,
    `add table inet ${held}`,
    `add map inet ${held} rates { type classid : verdict; }`,
    ...["input", "forward"].flatMap((hook) => [
      `add chain inet ${held} ${hook} { type filter hook ${hook} priority ${priorities.trafficLimit}; policy accept; }`,
      `add rule inet ${held} ${hook} ${into} meta priority vmap @rates`,
    ]),
  );
}

export function removeTablesText({ known, held }: Tables): string {
  return [known, held].map((name) => deletionScript({ name, families: ["inet"] })).join("");
}

/**
 * Identifies a container's packets. A `group` is a cgroup path relative to /sys/fs/cgroup, as nft expects it. A `classid` is a
 * net_cls.classid.
 */
export type Mark = { readonly kind: "group" | "address" | "classid"; readonly value: string };

export function classidMark(minor: number): Mark {
  return { kind: "classid", value: String(classOf(minor)) };
}

export function markText({ known }: Tables, { kind, value }: Mark, minor: number): string {
  if (kind === "classid") return lines(`add element inet ${known} classids { ${value} : ${nameOf(minor)} }`);
  if (kind === "group") return lines(`add element inet ${known} groups { "${value}" : ${nameOf(minor)} }`);
  return lines(`add element inet ${known} ${addressMap(value)} { ${value} : ${nameOf(minor)} }`);
}

/**
 * Returns the command that removes a container's address from its map. This is necessary because addresses are soon reassigned to
 * other containers.
 */
export function removeAddressText({ known }: Tables, address: string): string {
  return lines(`delete element inet ${known} ${addressMap(address)} { ${address} }`);
}

/**
 * Returns the commands that remove all marks, after which the current marks must be added again. The mark of a deleted cgroup
 * cannot be removed individually, because nft can no longer resolve the cgroup's path.
 */
export function forgetMarksText({ known }: Tables, version: 1 | 2): string {
  const maps = [version === 1 ? "classids" : "groups", "addresses4", "addresses6"];
  return lines(...maps.map((map) => `flush map inet ${known} ${map}`));
}

/** Returns the commands that delete a class's counters. Each element is added first, because deleting a missing element fails. */
export function forgetCountersText({ known }: Tables, minor: number): string {
  const element = `{ ${nameOf(minor)} }`;
  return lines(
    ...["arrivals", "receipts"].flatMap((set) => [
      `add element inet ${known} ${set} ${element}`,
      `delete element inet ${known} ${set} ${element}`,
    ]),
  );
}

function addressMap(address: string): string {
  return address.includes(":") ? "addresses6" : "addresses4";
}

/**
 * The burst size of an ingress limit, in bytes. It fits two of the largest packets that the kernel creates by coalescing inbound
 * traffic.
 */
const ingressBurst = 131_072;

/**
 * @param isNew true if the container has no ingress limit yet
 * @param rate the limit in bytes per second, or undefined to remove the limit
 */
export function ingressLimitText({ held }: Tables, minor: number, isNew: boolean, rate: number | undefined): string {
  const chain = `c${minor.toString(16)}`;
  const element = `inet ${held} rates { ${nameOf(minor)}`;
  if (rate === undefined) return lines(`delete element ${element} }`, `delete chain inet ${held} ${chain}`);
  return lines(
    isNew ? `add chain inet ${held} ${chain}` : `flush chain inet ${held} ${chain}`,
    `add rule inet ${held} ${chain} limit rate over ${Math.max(1000, Math.floor(rate))} bytes/second burst ${ingressBurst} bytes drop`,
    ...(isNew ? [`add element ${element} : jump ${chain} }`] : []),
  );
}

function lines(...all: readonly string[]): string {
  return all.map((line) => `${line}\n`).join("");
}
