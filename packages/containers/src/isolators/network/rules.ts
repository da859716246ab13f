/**
 * What `tc` and `nft` are told, as text for their standard input.
 *
 * Sending: the link's queue is HTB with a class for each container. nftables gives every packet the class of its sender as priority,
 * by which HTB finds it. Receiving: nftables gives the packet the class of its receiver in the same way, counts it, and drops what
 * exceeds the rate of a container that is held back.
 *
 * A container's packets are known by its sockets' cgroup, through a map to classes: of net_cls.classid in version 1, of cgroups in version 2.
 * In version 1 the key equals the class, but nftables 1.1 refuses to assign it directly, because the types differ. Those of a network namespace of its own, as on Docker's bridge, are forwarded, and known by its addresses.
 */

/** "Me": the handle of our queue, by which it is told from an operator's, and the upper half of all classes. */
const handle = "4d65";
const major = 0x4d65;
/** Of everything that belongs to no container. */
const machineMinor = 0xffff;
/** The numbers for containers; below it are those of the queue itself. */
export const minors = { first: 0x10, last: 0xfff0 } as const;

/** As net_cls.classid has it. */
export function classOf(minor: number): number {
  return major * 0x10000 + minor;
}

export function isOurs(queue: { readonly handle: string }): boolean {
  return queue.handle === `${handle}:`;
}

function nameOf(minor: number): string {
  return `${handle}:${minor.toString(16)}`;
}

/** There as long as the queue is. */
export const machineClass = nameOf(machineMinor);

/** Of a packet or element: undefined when it belongs to no container. */
export function minorOf(name: string): number | undefined {
  const [upper, lower] = name.split(":");
  const minor = Number.parseInt(lower ?? "", 16);
  return upper === handle && minor >= minors.first && minor <= minors.last ? minor : undefined;
}

export interface Link {
  readonly name: string;
  /** Bytes a second. */
  readonly speed: number;
}

/** Which of the tables that are named so are ours; the second one is made anew whenever the agent starts. */
export interface Tables {
  readonly known: string;
  readonly held: string;
}

/** Headers and gaps between frames, which HTB doesn't count: the queue must build up here, not in the network card. */
const countedPart = 0.98;

export function queueText(link: Link): string {
  const whole = Math.floor(link.speed * countedPart);
  return lines(
    `qdisc add dev ${link.name} root handle ${handle}: htb default ${machineMinor.toString(16)}`,
    `class replace dev ${link.name} parent ${handle}: classid ${handle}:1 htb ${ratesText(whole, whole, whole)}`,
  );
}

export function removeQueueText(link: string): string {
  return lines(`qdisc del dev ${link} root`);
}

/** @param promised bytes a second; @param burst bytes that may go at the ceiling's rate */
export function classText(link: Link, minor: number | "machine", promised: number, ceiling: number, burst?: number): string {
  const name = nameOf(minor === "machine" ? machineMinor : minor);
  const whole = Math.floor(link.speed * countedPart);
  const rates = ratesText(Math.min(promised * countedPart, whole), Math.min(ceiling, whole), whole, burst);
  return lines(`class replace dev ${link.name} parent ${handle}:1 classid ${name} htb ${rates}`);
}

export function removeClassText(link: Link, minor: number): string {
  return lines(`class del dev ${link.name} classid ${nameOf(minor)}`);
}

/** What is left over is lent in turns of a quantum each: by shares as well, but at least a packet, and at most what HTB calls sane. */
const quantum = { least: 3000, most: 200_000 } as const;
/** A class is served this long at a time: much shorter, and a fast link is not filled. */
const burstSecs = 0.001;
const leastBurst = 20_000;

/** In tc's words "bps" is bytes a second. */
function ratesText(rate: number, ceiling: number, whole: number, burst = 0): string {
  const turn = Math.round(Math.min(quantum.most, Math.max(quantum.least, (quantum.most * rate) / whole)));
  const spurt = Math.round(Math.max(leastBurst, ceiling * burstSecs));
  const rates = `rate ${Math.max(1000, Math.floor(rate))}bps ceil ${Math.max(1000, Math.floor(ceiling))}bps`;
  return `${rates} quantum ${turn} burst ${Math.max(spurt, Math.round(burst))} cburst ${spurt}`;
}

/** Beside those in which operators filter (0): what they drop is neither counted nor held against anyone. */
const priorities = { classify: 10, hold: 11, count: 12 } as const;
/** Of containers in cgroup v2's tree: `mesos/ID`, `docker/ID`, `system.slice/docker-ID.scope`, and two deeper ones. */
const levels = [2, 3, 4] as const;

/**
 * Everything but what belongs to single containers. It may be said again at any time: classes and counters that exist stay, and rules
 * of an older release are replaced, in one step.
 */
export function baseText(tables: Tables, { name }: Link, version: 1 | 2): string {
  const { known, held } = tables;
  const hooks = [
    ["sent", "output", priorities.classify],
    ["arrived", "input", priorities.classify],
    ["passing", "forward", priorities.classify],
    ["received", "input", priorities.count],
    ["passed", "forward", priorities.count],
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
      `add chain inet ${held} ${hook} { type filter hook ${hook} priority ${priorities.hold}; policy accept; }`,
      `add rule inet ${held} ${hook} ${into} meta priority vmap @rates`,
    ]),
  );
}

export function removeTablesText({ known, held }: Tables): string {
  return lines(...[known, held].flatMap((table) => [`add table inet ${table}`, `delete table inet ${table}`]));
}

/** By what a container's packets are known. `group`: as nft names it, below /sys/fs/cgroup. `classid`: its net_cls.classid. */
export type Mark = { readonly kind: "group" | "address" | "classid"; readonly value: string };

export function classidMark(minor: number): Mark {
  return { kind: "classid", value: String(classOf(minor)) };
}

export function markText({ known }: Tables, { kind, value }: Mark, minor: number): string {
  if (kind === "classid") return lines(`add element inet ${known} classids { ${value} : ${nameOf(minor)} }`);
  if (kind === "group") return lines(`add element inet ${known} groups { "${value}" : ${nameOf(minor)} }`);
  return lines(`add element inet ${known} ${addressMap(value)} { ${value} : ${nameOf(minor)} }`);
}

/** An address goes to the next container soon. */
export function removeAddressText({ known }: Tables, address: string): string {
  return lines(`delete element inet ${known} ${addressMap(address)} { ${address} }`);
}

/** Before all marks are said again. Those of cgroups that are gone can't be named any more. */
export function forgetMarksText({ known }: Tables, version: 1 | 2): string {
  const maps = [version === 1 ? "classids" : "groups", "addresses4", "addresses6"];
  return lines(...maps.map((map) => `flush map inet ${known} ${map}`));
}

/** Adding first: what isn't there can't be deleted. */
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

/** Room for two of the largest packets that the kernel puts together from what arrives. */
const heldBurst = 131_072;

/** @param isNew nobody has held it back before. @param rate bytes a second; undefined: no longer */
export function holdText({ held }: Tables, minor: number, isNew: boolean, rate: number | undefined): string {
  const chain = `c${minor.toString(16)}`;
  const element = `inet ${held} rates { ${nameOf(minor)}`;
  if (rate === undefined) return lines(`delete element ${element} }`, `delete chain inet ${held} ${chain}`);
  return lines(
    isNew ? `add chain inet ${held} ${chain}` : `flush chain inet ${held} ${chain}`,
    `add rule inet ${held} ${chain} limit rate over ${Math.max(1000, Math.floor(rate))} bytes/second burst ${heldBurst} bytes drop`,
    ...(isNew ? [`add element ${element} : jump ${chain} }`] : []),
  );
}

function lines(...all: readonly string[]): string {
  return all.map((line) => `${line}\n`).join("");
}
