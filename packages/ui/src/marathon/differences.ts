import type { Difference } from "@mesolite/api";
import { maskKeys } from "./mask-keys.ts";

/** The fields that Marathon itself sets in a definition. */
const ownFields = new Set(["version", "versionInfo"]);

/** Compares two definitions field by field. Paths use Marathon's notation (`/container/docker/image`, `/containers(0)/image`). */
export function differencesOf(before: unknown, after: unknown, path = ""): Difference[] {
  if (Object.is(before, after)) return [];
  if (isListOfObjects(before) && isListOfObjects(after) && before.length === after.length)
    return before.flatMap((item, i) => differencesOf(item, after[i], `${path}(${i})`));
  if (!isObject(before) || !isObject(after)) {
    return JSON.stringify(before) === JSON.stringify(after)
      ? []
      : [{ path, ...(before === undefined ? {} : { before }), ...(after === undefined ? {} : { after }) }];
  }
  return [...new Set([...Object.keys(before), ...Object.keys(after)])]
    .filter((name) => path !== "" || !ownFields.has(name))
    .flatMap((name) => differencesOf(before[name], after[name], `${path}/${name}`));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isListOfObjects(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.every(isObject);
}

export interface DiffLine {
  readonly sign: "+" | "-" | " ";
  readonly text: string;
}

/** Formats differences as diff lines: `- "mem": 4096`, `+ "mem": 3584`. */
export function diffLines(differences: readonly Difference[]): DiffLine[] {
  return differences.flatMap(({ path, before, after }) => [
    ...(before === undefined ? [] : linesOf("-", path, before)),
    ...(after === undefined ? [] : linesOf("+", path, after)),
  ]);
}

function linesOf(sign: "+" | "-", path: string, value: unknown): DiffLine[] {
  const name = path.slice(1).replaceAll("/", ".");
  const text = `${name === "" ? "" : `"${name}": `}${JSON.stringify(maskKeys(value, path), undefined, 2)}`;
  return text.split("\n").map((line) => ({ sign, text: line }));
}
