import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/**
 * Checks that no two apps claim one host or listen port in one proxy group, and that Marathon's index of claims matches the definitions.
 * The claims are read from the `expose` fields, independently of that index.
 */
export function checkExclusiveClaims({ root }: Pick<MarathonState, "root">): void {
  const holders = new Map<string, string>();
  const claimants = new Map<string, Set<string>>();
  for (const { id, expose = [] } of root.apps.values()) {
    for (const { host, path = "/", listenPort, listen = String(listenPort), group = "external" } of [expose].flat()) {
      const key = host === undefined ? `:${listen}` : `${host}${path}`;
      for (const part of host === undefined ? portsIn(listen) : [key]) {
        const holder = holders.get(`${part} ${group}`);
        if (holder !== undefined) throw new Violation("claims", `${holder} and ${id} both claim ${part}`);
        holders.set(`${part} ${group}`, id);
      }
      claimants.set(key, (claimants.get(key) ?? new Set<string>()).add(id));
    }
  }
  for (const key of new Set([...claimants.keys(), ...root.tally.claims.keys()])) {
    const indexed = root.tally.claims.get(key)?.join() ?? "no app";
    const defined = [...(claimants.get(key) ?? ["no app"])].sort().join();
    if (indexed !== defined) throw new Violation("claims", `the index lists ${key} for ${indexed}, but ${defined} claims it`);
  }
}

/** Expands `[ADDRESS:]PORT[-PORT][/udp]`. The workloads use only one address, so all entries for a port overlap. */
function portsIn(listen: string): string[] {
  const [range = "", protocol = "tcp"] = listen.replace(/^.*:/, "").split("/");
  const [first = 0, last = first] = range.split("-").map(Number);
  return Array.from({ length: last - first + 1 }, (_, i) => `:${first + i}/${protocol}`);
}
