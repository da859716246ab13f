/** Reads the value types of the Compose specification from tree nodes. Each function throws `InvalidValue` for another type. */
import type { MapNode, Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";

/** Returns undefined for a key that is missing, null or reset. */
export function field(node: Node | undefined, key: string): Node | undefined {
  const value = node && mapOf(node).entries.get(key);
  return value?.kind === "null" || value?.tag === "!reset" ? undefined : value;
}

export function requiredField(node: Node, key: string): Node {
  const value = field(node, key);
  if (!value) throw new InvalidValue(node, `"${key}" is missing`);
  return value;
}

/** Returns the converted value of a key, or undefined if the key is absent. */
export function optionalField<T>(node: Node | undefined, key: string, convert: (value: Node) => T): T | undefined {
  const value = field(node, key);
  return value && convert(value);
}

function mapOf(node: Node): MapNode {
  if (node.kind === "null") return { ...node, kind: "map", entries: new Map() };
  if (node.kind !== "map") throw new InvalidValue(node, "expected a mapping");
  return node;
}

export function entriesOf(node: Node | undefined): readonly (readonly [string, Node])[] {
  return node ? [...mapOf(node).entries].filter(([, value]) => value.tag !== "!reset") : [];
}

/** Converts a list of `KEY=VALUE` or `KEY` items to the equivalent mapping. */
export function pairsOf(node: Node): MapNode {
  if (node.kind !== "list") return mapOf(node);
  const entries = node.items.map((item): [string, Node] => {
    if (item.kind === "map") throw new InvalidValue(item, 'expected KEY=VALUE; quote the item if it contains ": "');
    const [key = "", ...value] = textOf(item).split("=");
    return [
      key,
      value.length === 0 ? { ...item, kind: "null" } : { ...item, kind: "scalar", text: value.join("="), isPlain: false },
    ];
  });
  return { ...node, kind: "map", entries: new Map(entries) };
}

/** A single string counts as a list of one item. */
export function itemsOf(node: Node | undefined): readonly Node[] {
  if (node?.kind === "map") throw new InvalidValue(node, "expected a list");
  return node?.kind === "list" ? node.items : node?.kind === "scalar" ? [node] : [];
}

/** Converts a mapping of host names to one or more addresses to the equivalent list of `NAME=ADDRESS`. */
export function hostItemsOf(node: Node): readonly Node[] {
  if (node.kind !== "map") return itemsOf(node);
  return entriesOf(node).flatMap(([name, addresses]) =>
    itemsOf(addresses).map((item): Node => ({ ...item, kind: "scalar", text: `${name}=${textOf(item)}`, isPlain: false })),
  );
}

export function textOf(node: Node): string {
  if (node.kind !== "scalar")
    throw new InvalidValue(node, `expected a string, got ${node.kind === "null" ? "nothing" : `a ${node.kind}`}`);
  return node.text;
}

function matching(node: Node, pattern: RegExp, expected: string): RegExpExecArray {
  const match = pattern.exec(textOf(node));
  if (!match) throw new InvalidValue(node, `expected ${expected}, got ${JSON.stringify(textOf(node))}`);
  return match;
}

export function booleanOf(node: Node): boolean {
  return matching(node, /^(?:(true|yes|y|on)|false|no|n|off)$/i, "true or false")[1] !== undefined;
}

export function countOf(node: Node): number {
  return Number(matching(node, /^\d{1,9}$/, "a whole number")[0]);
}

export function numberOf(node: Node): number {
  return Number(matching(node, /^(\d{1,9}(\.\d*)?|\.\d+)$/, "a number")[0]);
}

/** Reads permission bits. As in Compose, only a number with a leading 0 is octal. */
export function modeOf(node: Node): number {
  const [, octal] = /^0o?([0-7]{1,4})$/i.exec(textOf(node)) ?? [];
  return (octal === undefined ? countOf(node) : Number.parseInt(octal, 8)) & 0o1777;
}

/** Rounds up to whole MiB. */
export function mibOf(node: Node): number {
  const [, amount, unit] = matching(node, /^(\d{1,15}(?:\.\d+)?) ?(?:([kmgt])i?)?b?$/i, "a size such as 512m or 2g");
  return Math.ceil(Number(amount) * 1024 ** (" kmgt".indexOf(unit?.toLowerCase() ?? " ") - 2));
}

const microsecondsPer: Readonly<Record<string, number>> = { us: 1, ms: 1e3, s: 1e6, m: 60e6, h: 3600e6 };

/** Rounds up to whole seconds. */
export function secondsOf(node: Node): number {
  const [text] = matching(node, /^(0|(\d{1,9}(\.\d+)?(us|ms|s|m|h))+)$/, "a duration such as 30s or 1m30s");
  const parts = [...text.matchAll(/([\d.]+)([a-z]+)/g)];
  return Math.ceil(parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (microsecondsPer[unit] ?? 0), 0) / 1e6);
}

/** Returns the arguments of a command. A string is split as in Compose: no shell runs it, and it ends at a shell operator. */
export function wordsOf(node: Node, problems?: Problems): readonly string[] {
  if (node.kind === "list") return node.items.map(textOf);
  const text = textOf(node);
  const words: string[] = [];
  let word: string | undefined;
  let quote: string | undefined;
  for (let i = 0; i < text.length; i++) {
    const [character, next] = [text.charAt(i), text.charAt(i + 1)];
    if (quote === undefined && ";&|<>".includes(character)) {
      problems?.warn(node, `as in Compose, the command ends before "${character}", because no shell runs it; use sh -c '…'`);
      if (character === ">" && /^\d+$/.test(word ?? "")) word = undefined;
      break;
    }
    if (character === "\\" && next !== "" && quote !== "'") {
      if (next !== "\n") word = (word ?? "") + (next === "n" ? "\n" : next === "t" ? "\t" : next);
      i++;
    } else if (character === quote) quote = undefined;
    else if (quote === undefined && (character === '"' || character === "'")) [quote, word] = [character, word ?? ""];
    else if (quote !== undefined || !/\s/.test(character)) word = (word ?? "") + character;
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  if (quote !== undefined) throw new InvalidValue(node, `the quote ${quote} is not closed`);
  return word === undefined ? words : [...words, word];
}

/** Returns the JSON value of a node. An unquoted scalar can be a number or a boolean, also after interpolation. */
export function jsonOf(node: Node): unknown {
  if (node.kind === "null") return null;
  if (node.kind === "list") return node.items.map(jsonOf);
  if (node.kind === "map") return Object.fromEntries(entriesOf(node).map(([key, value]) => [key, jsonOf(value)]));
  return node.isPlain && /^(true|false|-?(0|[1-9]\d{0,14})(\.\d+)?)$/.test(node.text) ? JSON.parse(node.text) : node.text;
}

export function isMapping(json: unknown): json is Readonly<Record<string, unknown>> {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

export const needsNetworkText = "ignored without the cluster network";

/** No release has applied a key that is refused, so its removal leaves a deployed service as it is. */
export function refusalText(reason = "not supported"): string {
  return `${reason}. Remove it, which changes nothing in a deployed service`;
}

/** Refuses each key of a mapping that is neither supported nor an extension. */
export function refuseOtherKeys(node: Node | undefined, supported: readonly string[], problems: Problems): void {
  for (const [key, value] of entriesOf(node))
    if (value.kind !== "null" && !supported.includes(key) && (!key.startsWith("x-") || key === "x-mesolite"))
      problems.error(value, refusalText());
}
