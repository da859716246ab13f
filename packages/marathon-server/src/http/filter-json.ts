import type { FieldFilter } from "@mesolite/api/classic";

/** An object or array that has been opened. */
interface Level {
  readonly filter: FieldFilter | undefined;
  /** Whether this is an object from which fields may be removed. */
  readonly isFiltered: boolean;
  hasField: boolean;
}

/** Matches a string, a structural character, or a run of other text. It does not match a string that is still open. */
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],]|[^"{}[\],]+/y;

/**
 * Removes fields from valid JSON that arrives in arbitrary pieces. Parsing a list of thousands of apps as a whole would block the
 * event loop.
 */
export function* filterJson(pieces: Iterable<string>, root: FieldFilter | undefined): Generator<string> {
  const outer: Level[] = [];
  let level: Level = { filter: root, isFiltered: false, hasField: false };
  let valueFilter = root;
  /** The object whose current field is being removed. */
  let removing: Level | undefined;
  let expectsKey = false;
  const convert = (text: string): string => {
    if (text === "{" || text === "[") {
      outer.push(level);
      const filter = level.isFiltered ? valueFilter : level.filter;
      expectsKey = text === "{" && filter !== undefined;
      level = { filter, isFiltered: expectsKey, hasField: false };
    } else if (text === "}" || text === "]") {
      if (removing === level) removing = undefined;
      level = outer.pop() ?? level;
      expectsKey = false;
    } else if (text === "," && level.isFiltered) {
      expectsKey = true;
      return "";
    } else if (expectsKey && text.startsWith('"')) {
      const key = text.slice(1, -1);
      expectsKey = false;
      valueFilter = level.filter?.get(key);
      removing = level.filter?.has(key) ? undefined : level;
      if (!removing && level.hasField) return `,${text}`;
      level.hasField ||= !removing;
    }
    return removing ? "" : text;
  };
  let rest = "";
  for (const piece of pieces) {
    const text = rest + piece;
    let [at, output] = [0, ""];
    for (token.lastIndex = 0; token.test(text); at = token.lastIndex) output += convert(text.slice(at, token.lastIndex));
    rest = text.slice(at);
    yield output;
  }
}
