/** Parses the traffic counters of `nft` and `tc`, keyed by each container's class number. */
import { err, ok, type Result } from "@mesolite/base";
import { runTool } from "@mesolite/host-network";
import { type Link, machineClass, minorOf, type Tables } from "./rules.ts";

export interface Count {
  readonly bytes: number;
  readonly packets: number;
}

interface NftOutput {
  readonly nftables: readonly {
    readonly set?: {
      readonly name: string;
      readonly table: string;
      readonly elem?: readonly { readonly elem?: { readonly val: string | number; readonly counter?: Count } }[];
    };
  }[];
}

/**
 * @param text the output of `nft -j list sets`
 * @returns the counters, keyed by set name
 */
export function readSets(text: string): ReadonlyMap<string, ReadonlyMap<number, Count>> {
  const { nftables } = JSON.parse(text) as NftOutput;
  return new Map(
    nftables.flatMap(({ set }) => {
      if (!set) return [];
      const counts = (set.elem ?? []).flatMap(({ elem }) => {
        const minor = minorOf(String(elem?.val));
        return minor === undefined || !elem?.counter ? [] : [[minor, elem.counter] as const];
      });
      return [[set.name, new Map(counts)] as const];
    }),
  );
}

/** The traffic that a container's class has sent, and its current backlog. */
export interface Sent extends Count {
  readonly drops: number;
  readonly overlimits: number;
  readonly requeues: number;
  readonly backlog: number;
  readonly qlen: number;
}

/** @param text the output of `tc -s class show`, which has no JSON format before iproute2 6.9 */
export function readClasses(text: string): ReadonlyMap<number, Sent> {
  const found = new Map<number, Sent>();
  for (const part of text.split(/^class htb /m)) {
    const minor = minorOf(part.split(" ", 1)[0] ?? "");
    const sent = /Sent (\d+) bytes (\d+) pkt \(dropped (\d+), overlimits (\d+) requeues (\d+)\)/.exec(part);
    const waiting = /backlog (\d+)([KM]?)b (\d+)p/.exec(part);
    if (minor === undefined || !sent) continue;
    const [bytes = 0, packets = 0, drops = 0, overlimits = 0, requeues = 0] = sent.slice(1).map(Number);
    const backlog = Number(waiting?.[1] ?? 0) * (unitOf[waiting?.[2] ?? ""] ?? 1);
    found.set(minor, { bytes, packets, drops, overlimits, requeues, backlog, qlen: Number(waiting?.[3] ?? 0) });
  }
  return found;
}

const unitOf: Readonly<Record<string, number>> = { K: 1024, M: 1024 ** 2 };

export interface Counters {
  readonly classes: ReadonlyMap<number, Sent>;
  /** Inbound traffic per class. `arrivals` is counted before drops, and `receipts` after them. */
  readonly arrivals: ReadonlyMap<number, Count>;
  readonly receipts: ReadonlyMap<number, Count>;
  /** Monotonic time. */
  readonly atMs: number;
}

/** @returns an error if the qdisc or a table is missing */
export async function readCounters({ name }: Link, { known }: Tables): Promise<Result<Counters>> {
  const [sent, counted] = await Promise.all([
    runTool("tc", ["-s", "class", "show", "dev", name]),
    runTool("nft", ["-j", "list", "sets", "table", "inet", known]),
  ]);
  if (!sent.ok) return sent;
  if (!counted.ok) return counted;
  if (!sent.value.includes(`class htb ${machineClass}`)) return err(`the queueing discipline of ${name} was removed`);
  const read = readSets(counted.value);
  const none = new Map<number, Count>();
  const [arrivals = none, receipts = none] = [read.get("arrivals"), read.get("receipts")];
  return ok({ classes: readClasses(sent.value), arrivals, receipts, atMs: performance.now() });
}
