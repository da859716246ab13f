import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/**
 * Checks that no two apps claim one host or listen port, and that Marathon's index of claims matches the definitions. The claims
 * are read from the `expose` fields, independently of that index.
 */
export function checkExclusiveClaims({ root }: Pick<MarathonState, "root">): void {
  const holders = new Map<string, string>();
  for (const { id, expose = [] } of root.apps.values()) {
    for (const { host, path = "/", listenPort } of [expose].flat()) {
      const key = host === undefined ? `:${listenPort}` : `${host}${path}`;
      const holder = holders.get(key);
      if (holder !== undefined) throw new Violation("claims", `${holder} and ${id} both claim ${key}`);
      holders.set(key, id);
    }
  }
  for (const key of new Set([...holders.keys(), ...root.tally.claims.keys()])) {
    const [indexed = "no app", defined = "no app"] = [root.tally.claims.get(key)?.join(), holders.get(key)];
    if (indexed !== defined) throw new Violation("claims", `the index lists ${key} for ${indexed}, but ${defined} claims it`);
  }
}
