/**
 * Converts YAML 1.2 with merge keys to JSON values. A value without an exact JSON equivalent is an error that names its line. The
 * library's own conversion is not used: it drops or coerces such values, and its errors have no position.
 */
import { type Alias, isAlias, isMap, isScalar, parseAllDocuments, type ParsedNode, type Scalar, type YAMLMap } from "yaml";
import type { CommandError } from "../report.ts";
import { errorAt, numberProblem } from "./check-json.ts";

const standardPrefix = "tag:yaml.org,2002:";
const mergeTag = `${standardPrefix}merge`;
const jsonTags = new Set(["!", ...["str", "int", "float", "bool", "null", "map", "seq"].map((name) => standardPrefix + name)]);

/**
 * Maximum number of characters that the aliases of a document may expand to. A few nested aliases could otherwise exhaust memory.
 */
const maxAliasedLength = 64_000_000;

type Fail = (offset: number, message: string) => CommandError;

/**
 * Returns the value of each document; an empty one is null.
 * @throws CommandError with the file and line
 */
export function readYaml(file: string, text: string): readonly unknown[] {
  const fail: Fail = (offset, message) => errorAt(file, text, offset, message);
  return parseAllDocuments(text, { prettyErrors: false, uniqueKeys: false }).map((document) => {
    const { errors, warnings, directives, contents } = document;
    if (directives.yaml.version !== "1.2")
      throw fail(text.search(/^%YAML\s+1\.1/m), "only YAML 1.2 is supported; remove the %YAML directive");
    // Convert before reporting warnings, because the conversion has better messages for unknown tags.
    const value = errors.length === 0 ? new Conversion(fail).convert(contents) : undefined;
    const [problem] = [...errors, ...warnings];
    if (problem) throw fail(problem.pos[0], `invalid YAML: ${problem.message}`);
    return value;
  });
}

/** Converts the nodes of one document, in the order of the text. */
class Conversion {
  readonly #fail: Fail;
  /** `length` is the length of the anchored text with its aliases expanded. */
  readonly #anchors = new Map<string, { readonly value: unknown; readonly length: number }>();
  #aliasedLength = 0;

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  convert(node: ParsedNode | null): unknown {
    if (node === null) return null;
    if (isAlias(node)) return this.#aliased(node);
    const { anchor, range } = node;
    this.#checkTag(node);
    if (anchor !== undefined) this.#anchors.delete(anchor); // An alias inside the node must not resolve to an earlier anchor of the same name.
    const aliasedBefore = this.#aliasedLength;
    const value = isScalar(node)
      ? this.#scalar(node)
      : isMap(node)
        ? this.#mapping(node)
        : node.items.map((item) => this.convert(item));
    if (anchor !== undefined)
      this.#anchors.set(anchor, { value, length: range[1] - range[0] + this.#aliasedLength - aliasedBefore });
    return value;
  }

  #checkTag({ tag, range }: ParsedNode): void {
    if (tag !== undefined && !jsonTags.has(tag))
      throw this.#fail(
        range[0],
        `unsupported tag ${tag.replace(standardPrefix, "!!")}; remove it, or quote the value if it is text`,
      );
  }

  #aliased({ source, range }: Alias.Parsed): unknown {
    const anchored = this.#anchors.get(source);
    if (!anchored)
      throw this.#fail(
        range[0],
        `*${source} has no anchor; define &${source} earlier in the same document. An alias cannot be inside the value that it refers to`,
      );
    this.#aliasedLength += anchored.length;
    if (this.#aliasedLength > maxAliasedLength)
      throw this.#fail(range[0], `aliases expand to more than ${maxAliasedLength / 1e6} MB`);
    return anchored.value;
  }

  #scalar({ value, source, range }: Scalar.Parsed): unknown {
    if (typeof value !== "number") return value;
    // YAML 1.1 reads a number with a leading zero as octal, and YAML 1.2 reads it as decimal, so the author's intent is unknown.
    const problem = /^[-+]?0\d+$/.test(source)
      ? `${source} has a leading zero; remove it, write 0o for an octal number, or quote it if it is text`
      : numberProblem(source, value);
    if (problem !== undefined) throw this.#fail(range[0], problem);
    return value;
  }

  #mapping({ items }: YAMLMap.Parsed): object {
    const own = new Map<string, unknown>();
    let merged: readonly object[] | undefined;
    for (const { key, value } of items) {
      const [offset] = key.range;
      if (isMergeKey(key)) {
        if (merged) throw this.#fail(offset, "duplicate merge key; write <<: [*first, *second]");
        const sources = [this.convert(value)].flat();
        if (!sources.every(isMapping)) throw this.#fail(offset, "<< needs a mapping or a list of mappings");
        merged = sources;
      } else {
        const name = this.#key(key);
        if (own.has(name)) throw this.#fail(offset, `duplicate key ${JSON.stringify(name)}; remove one of them`);
        own.set(name, this.convert(value));
      }
    }
    // In `Object.fromEntries`, the last entry for a key wins. This order gives the highest precedence to the mapping's own keys,
    // then to the first merged mapping, then to the second, and so on.
    return Object.fromEntries([...(merged ?? []).toReversed().flatMap((source) => Object.entries(source)), ...own]);
  }

  #key(node: ParsedNode): string {
    // A key such as 8080 or 1.10 keeps its source text.
    const isLiteral = isScalar(node) && node.value !== null && node.tag === undefined && node.anchor === undefined;
    const key = isLiteral ? node.source : this.convert(node);
    if (typeof key !== "string") throw this.#fail(node.range[0], "a key must be a string; quote it");
    return key;
  }
}

function isMergeKey(node: ParsedNode): boolean {
  return isScalar(node) && node.source === "<<" && (node.tag === mergeTag || (node.tag === undefined && node.type === "PLAIN"));
}

function isMapping(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
