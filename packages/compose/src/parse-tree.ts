/**
 * Parses a Compose file into a tree in which every value has its line. Definitions use `read-yaml.ts` instead, which returns plain
 * values and rejects YAML that is common in Compose files, such as `mode: 0440` and the tag `!reset`.
 */
import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isScalar,
  LineCounter,
  parseAllDocuments,
  type ParsedNode,
  visit,
  type YAMLMap,
} from "yaml";
import type { ExpansionBudget } from "./expansion-budget.ts";
import { InvalidValue, type Position } from "./problems.ts";

/** The surroundings of a value. They differ from those of the project in an included or extended file. */
export interface Scope {
  /** The directory that relative paths start from. */
  readonly directory: string;
  readonly variables: (name: string) => string | undefined;
}

interface Located extends Position {
  /** Set by interpolation. */
  readonly scope?: Scope;
  /** The names of the variables that interpolation has read. */
  readonly variables?: readonly string[];
  /** How the value is merged with that of an earlier file. Both replace it, and a reset value counts as absent. */
  readonly tag?: "!reset" | "!override" | undefined;
}

export interface ScalarNode extends Located {
  readonly kind: "scalar";
  /** The value as it is written, so `1.10` and `022` keep their digits. */
  readonly text: string;
  /** Whether the value is unquoted, and can therefore be a number or a boolean. */
  readonly isPlain: boolean;
}

export interface MapNode extends Located {
  readonly kind: "map";
  readonly entries: ReadonlyMap<string, Node>;
}

export type Node =
  | ScalarNode
  | MapNode
  | (Located & { readonly kind: "null" })
  | (Located & { readonly kind: "list"; readonly items: readonly Node[] });

/** An alias inside its own anchor would otherwise exhaust the stack. */
const maxDepth = 100;

const standardTag = /^(!|tag:yaml\.org,2002:(str|int|float|bool|null|map|seq))$/;

/** Returns at least one document. Each overrides the previous ones. @throws InvalidValue */
export function parseDocuments(file: string, text: string, budget: ExpansionBudget): readonly MapNode[] {
  // The parser needs far more memory for a token than for a character, so its cost is estimated beforehand.
  budget.spend({ file, line: 1 }, 0, text.length - text.replace(/[\n,:[{]/g, "").length);
  const lineCounter = new LineCounter();
  const at = (offset: number, path = ""): Position => ({ file, line: Math.max(lineCounter.linePos(offset).line, 1), path });
  const documents = parseAllDocuments(text, { prettyErrors: false, uniqueKeys: false, lineCounter });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) throw new InvalidValue(at(error.pos[0]), `invalid YAML: ${error.message}`);
  const used = documents.filter(({ contents }) => contents && !(isScalar(contents) && contents.value === null));
  if (used.length === 0) return [{ ...at(0), kind: "map", entries: new Map() }];
  return used.map((document) => treeOf(document, at, budget));
}

function treeOf(document: Document.Parsed, at: (offset: number, path?: string) => Position, budget: ExpansionBudget): MapNode {
  if (!isMap(document.contents)) throw new InvalidValue(at(document.range[0]), 'expected a mapping with the key "services"');
  const anchors = new Map<string, ParsedNode>();
  const targets = new Map<Alias, ParsedNode | undefined>();
  visit(document, {
    Node: (_, node) => {
      if (isAlias(node)) targets.set(node, anchors.get(node.source));
      else if (node.anchor !== undefined) anchors.set(node.anchor, node as ParsedNode);
    },
  });

  function convert(node: ParsedNode | null, position: Position, depth: number): Node {
    budget.spend(position, position.path.length + (isScalar(node) ? node.source.length : 0), 2);
    if (depth > maxDepth)
      throw new InvalidValue({ ...position, path: "" }, "the file is too deeply nested when its aliases are expanded");
    if (node === null) return { ...position, kind: "null" };
    if (isAlias(node)) {
      const target = targets.get(node);
      if (!target) throw new InvalidValue(position, `*${node.source} has no anchor; define &${node.source} earlier in the file`);
      return convert(target, position, depth + 1);
    }
    const tag = node.tag === "!reset" || node.tag === "!override" ? node.tag : undefined;
    if (node.tag !== undefined && !tag && !standardTag.test(node.tag))
      throw new InvalidValue(position, `unsupported tag ${node.tag}; remove it, or quote the value if it is text`);
    const located: Located = { ...position, tag };
    if (isMap(node)) return { ...located, kind: "map", entries: entriesOf(node, position.path, depth + 1) };
    if (!isScalar(node))
      return {
        ...located,
        kind: "list",
        items: node.items.map((item) => convert(item, at(item.range[0], position.path), depth + 1)),
      };
    if (node.value === null) return { ...located, kind: "null" };
    return {
      ...located,
      kind: "scalar",
      text: typeof node.value === "boolean" ? String(node.value) : node.source,
      isPlain: node.type === "PLAIN" && node.tag?.endsWith("str") !== true,
    };
  }

  function entriesOf({ items }: YAMLMap.Parsed, path: string, depth: number): ReadonlyMap<string, Node> {
    const [own, merged] = [new Map<string, Node>(), new Map<string, Node>()];
    for (const { key, value } of items) {
      const position = at(key.range[0], path);
      if (!isScalar(key)) throw new InvalidValue(position, "a key must be a string; quote it");
      const name = key.source;
      if (name === "<<" && key.type === "PLAIN") {
        const sources = convert(value, position, depth);
        for (const source of sources.kind === "list" ? sources.items : [sources]) {
          if (source.kind !== "map") throw new InvalidValue(position, "<< needs a mapping or a list of mappings");
          budget.spend(position, source.entries.size * 10);
          for (const [mergedName, node] of source.entries) if (!merged.has(mergedName)) merged.set(mergedName, node);
        }
      } else if (own.has(name)) throw new InvalidValue(position, `duplicate key ${JSON.stringify(name)}; remove one of them`);
      else own.set(name, convert(value, { ...position, path: path === "" ? name : `${path}.${name}` }, depth));
    }
    return new Map([...merged, ...own]);
  }

  return convert(document.contents, at(0), 0) as MapNode;
}
