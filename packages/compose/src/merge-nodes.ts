/** Merges an override file into a Compose file, or a service into the service that it extends. */
import type { ExpansionBudget } from "./expansion-budget.ts";
import { hostItemsOf, itemsOf, pairsOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";

/** Lists that are one value, and not a collection. */
const replaced = new Set(["command", "entrypoint", "test"]);
/** Mappings that can also be written as lists. */
const pairs = new Set(["environment", "labels", "annotations", "sysctls", "depends_on", "networks"]);
const buildPairs = new Set(["args", "labels", "additional_contexts", "ssh"]);
/** Lists that can also be written as one string. */
const lists = new Set(["env_file", "label_file", "dns_opt", "dns", "dns_search", "tmpfs"]);

/**
 * Mappings are merged by key, lists are appended, and other values are replaced. Later steps remove repeated ports and mounts.
 * @param keys the keys that lead from the service to the nodes, or undefined outside a service
 * @throws InvalidValue
 */
export function mergeNodes(base: Node | undefined, override: Node, budget: ExpansionBudget, keys?: readonly string[]): Node {
  if (!base || base === override || base.tag === "!reset" || override.tag) return override;
  const key = keys?.at(-1) ?? "";
  const isServiceKey = keys?.length === 1;
  if (override.kind === "null") return base.kind === "scalar" || replaced.has(key) ? override : base;
  const [first, second] = [longFormOf(base, keys), longFormOf(override, keys)];
  for (const node of [first, second])
    budget.spend(override, 10 * (node.kind === "map" ? node.entries.size : node.kind === "list" ? node.items.length : 0), 0);
  if (first.kind === "map" && second.kind === "map") {
    const entries = new Map(first.entries);
    for (const [name, value] of second.entries)
      entries.set(
        name,
        mergeNodes(
          entries.get(name),
          value,
          budget,
          keys ? [...keys, name] : ["services", "jobs"].includes(second.path) ? [] : undefined,
        ),
      );
    return { ...first, entries };
  }
  const isList = (first.kind === "list" && second.kind === "list") || (isServiceKey && lists.has(key));
  if (!isList || replaced.has(key) || second.path.includes("x-mesolite")) return second;
  return { ...second, kind: "list", items: [...itemsOf(first), ...itemsOf(second)] };
}

/** Two files may write the same key in different forms. */
function longFormOf(node: Node, keys: readonly string[] = []): Node {
  const [key = "", inner = ""] = keys;
  if (keys.length === 2 && ["build", "deploy"].includes(key) && buildPairs.has(inner)) return pairsOf(node);
  if (keys.length !== 1) return node;
  if (key === "build" && node.kind === "scalar") return { ...node, kind: "map", entries: new Map([["context", node]]) };
  if (key === "extra_hosts") return { ...node, kind: "list", items: hostItemsOf(node) };
  return pairs.has(key) ? pairsOf(node) : node;
}
