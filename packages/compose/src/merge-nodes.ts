/** Merges an override file into a Compose file, or a service into the service that it extends. */
import { itemsOf, pairsOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";

/** Lists that are one value, and not a collection. */
const replaced = new Set(["command", "entrypoint", "test"]);
/** Mappings that can also be written as lists. */
const pairs = new Set(["environment", "labels", "annotations", "sysctls", "depends_on", "networks"]);
/** Lists that can also be written as one string. */
const lists = new Set(["env_file", "dns", "dns_search", "tmpfs"]);

/**
 * Mappings are merged by key, lists are appended, and other values are replaced. Later steps remove repeated ports and mounts.
 * @param keys the keys that lead from the service to the nodes, or undefined outside a service
 * @throws InvalidValue
 */
export function mergeNodes(base: Node | undefined, override: Node, keys?: readonly string[]): Node {
  if (!base || base.tag === "!reset" || override.tag) return override;
  const key = keys?.at(-1) ?? "";
  const isServiceKey = keys?.length === 1;
  if (override.kind === "null") return base.kind === "scalar" || replaced.has(key) ? override : base;
  const [first, second] = isServiceKey && pairs.has(key) ? [pairsOf(base), pairsOf(override)] : [base, override];
  if (first.kind === "map" && second.kind === "map") {
    const entries = new Map(first.entries);
    for (const [name, value] of second.entries)
      entries.set(
        name,
        mergeNodes(entries.get(name), value, keys ? [...keys, name] : second.path === "services" ? [] : undefined),
      );
    return { ...first, entries };
  }
  const isList = (first.kind === "list" && second.kind === "list") || (isServiceKey && lists.has(key));
  if (!isList || replaced.has(key) || second.path.includes("x-mesolite")) return second;
  return { ...second, kind: "list", items: [...itemsOf(first), ...itemsOf(second)] };
}
