/**
 * Parses a Compose file into a tree in which every value has its line. Definitions use `read-yaml.ts` instead, which returns plain
 * values and rejects YAML that is common in Compose files, such as `mode: 0440` and the tag `!reset`.
 */
import { type Alias, isAlias, isMap, isScalar, LineCounter, parseAllDocuments, type ParsedNode, visit, type YAMLMap } from "yaml";
import { InvalidValue, type Position } from "./problems.ts";

interface Located extends Position {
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

/** Limits on a file with its aliases expanded. A few nested aliases could otherwise exhaust the memory or the stack. */
const [maxNodes, maxCharacters, maxDepth] = [200_000, 16_000_000, 100];

const standardTag = /^(!|tag:yaml\.org,2002:(str|int|float|bool|null|map|seq))$/;

/** @throws InvalidValue */
export function parseTree(file: string, text: string): MapNode {
  const lineCounter = new LineCounter();
  const at = (offset: number, path = ""): Position => ({ file, line: Math.max(lineCounter.linePos(offset).line, 1), path });
  const documents = parseAllDocuments(text, { prettyErrors: false, uniqueKeys: false, lineCounter });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) throw new InvalidValue(at(error.pos[0]), `invalid YAML: ${error.message}`);
  const [document, second] = documents.filter(({ contents }) => contents && !(isScalar(contents) && contents.value === null));
  if (second) throw new InvalidValue(at(second.range[0]), "a Compose file must have one YAML document; move this one to a file");
  if (!document || !isMap(document.contents)) throw new InvalidValue(at(0), 'expected a mapping with the key "services"');

  const anchors = new Map<string, ParsedNode>();
  const targets = new Map<Alias, ParsedNode | undefined>();
  visit(document, {
    Node: (_, node) => {
      if (isAlias(node)) targets.set(node, anchors.get(node.source));
      else if (node.anchor !== undefined) anchors.set(node.anchor, node as ParsedNode);
    },
  });
  let [nodes, characters] = [0, 0];

  function convert(node: ParsedNode | null, position: Position, depth: number): Node {
    if (++nodes > maxNodes || characters > maxCharacters || depth > maxDepth)
      throw new InvalidValue(
        { ...position, path: "" },
        "the file is too large or too deeply nested when its aliases are expanded",
      );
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
    characters += node.source.length;
    return {
      ...located,
      kind: "scalar",
      text: node.source,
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
          for (const [mergedName, node] of source.entries) if (!merged.has(mergedName)) merged.set(mergedName, node);
        }
      } else if (own.has(name)) throw new InvalidValue(position, `duplicate key ${JSON.stringify(name)}; remove one of them`);
      else own.set(name, convert(value, { ...position, path: path === "" ? name : `${path}.${name}` }, depth));
    }
    return new Map([...merged, ...own]);
  }

  return convert(document.contents, at(0), 0) as MapNode;
}
