/** Converts `deploy.placement`, which names the properties of a machine as Docker Swarm does. */
import type { AppInput } from "@mesolite/api";
import { countOf, field, itemsOf, optionalField, refusalText, requiredField, textOf, refuseOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";

export type Placement = Pick<AppInput, "constraints" | "spread">;

/** @throws InvalidValue */
export function placementOf(service: Node, problems: Problems): Placement {
  const placement = field(field(service, "deploy"), "placement");
  refuseOtherKeys(placement, ["constraints", "preferences", "max_replicas_per_node"], problems);
  const max = optionalField(placement, "max_replicas_per_node", countOf);
  const constraints = [
    ...itemsOf(field(placement, "constraints")).flatMap((node) => problems.attempt(() => constraintsOf(node)) ?? []),
    ...(max ? [["hostname", "MAX_PER", String(max)]] : []),
  ];
  const spread = itemsOf(field(placement, "preferences")).map((preference) => {
    const node = requiredField(preference, "spread");
    return constraintFieldOf(textOf(node), node);
  });
  return {
    ...(constraints.length > 0 && { constraints }),
    // Swarm also spreads the replicas over the machines within each value.
    ...(spread.length > 0 && { spread: [...new Set([...spread, "hostname"])] }),
  };
}

function constraintsOf(node: Node): string[][] {
  const [, name = "", operator, value = ""] = /^([\w.@/-]+) *(==?|!=) *([^=\s].*)$/.exec(textOf(node).trim()) ?? [];
  if (!operator) throw new InvalidValue(node, `expected NAME==VALUE or NAME!=VALUE, got "${textOf(node)}"`);
  const isEqual = operator !== "!=";
  // Every agent runs Linux.
  if (name === "node.platform.os" && isEqual === (value.toLowerCase() === "linux")) return [];
  // `IS` accepts fewer characters than a label can have.
  const isPlain = isEqual && /^[\w./-]+$/.test(value);
  return [[constraintFieldOf(name, node), isPlain ? "IS" : isEqual ? "LIKE" : "UNLIKE", isPlain ? value : patternOf(value)]];
}

function patternOf(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}

function constraintFieldOf(name: string, node: Node): string {
  if (name === "node.hostname") return "hostname";
  const attribute = name.replace(/^(node|engine)\.labels\./, "");
  if (attribute !== name || !name.startsWith("node.")) return attribute;
  throw new InvalidValue(
    node,
    refusalText(`machines have no ${name}; select them by node.hostname, or by node.labels.NAME for the agent attribute NAME`),
  );
}
