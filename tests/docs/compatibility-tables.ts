/**
 * Parses the compatibility tables in docs/reference. `compatibility-tests.json` names the test behind each row, by page, heading and the
 * names in the row's first cell.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { repository } from "../support/program.ts";

export interface Row {
  /** The endpoints, calls, fields or flags in the first cell. */
  readonly names: readonly string[];
  readonly state: string;
}

interface TestReference {
  readonly file: string;
  /** The whole title of the test, or of the `describe` around it. */
  readonly title: string;
}

type TestsByRow = Readonly<Record<string, TestReference>>;

const read = (path: string): string => readFileSync(join(repository, path), "utf8");

/** Returns the rows below each heading that has a table. */
export function compatibilityTables(page: string): ReadonlyMap<string, readonly Row[]> {
  const sections = read(`docs/reference/${page}`).split("\n## ").slice(1);
  return new Map(sections.map((text) => [text.split("\n", 1)[0] ?? "", rowsOf(text)]));
}

function rowsOf(text: string): readonly Row[] {
  const lines = text.split("\n").filter((line) => line.startsWith("| `"));
  return lines.map((line) => {
    const [, first = "", state = ""] = line.split(/(?<!\\)\|/);
    return { names: [...first.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name), state: state.trim() };
  });
}

/** Returns the names that occur more than once. */
export function repeated(names: readonly string[]): readonly string[] {
  return names.filter((name, i) => names.indexOf(name) !== i);
}

/** Checks that every row has a valid status and an existing test, and that every entry of the data file has a row. */
export function testRows(page: string): void {
  const tables = compatibilityTables(page);
  const pages = JSON.parse(read("tests/docs/compatibility-tests.json")) as Record<string, Record<string, TestsByRow>>;
  const tests = pages[page] ?? {};
  const keyOf = (row: Row): string => row.names.join(", ");

  test("compatibility-tests.json has no entry without a row", () => {
    const stale = Object.entries(tests).flatMap(([heading, entries]) =>
      Object.keys(entries).filter((key) => !tables.get(heading)?.some((row) => keyOf(row) === key)),
    );
    expect(stale).toEqual([]);
  });

  describe.each([...tables])("%s", (heading, rows) => {
    test.each(rows.map((row) => [keyOf(row), row.state] as const))("%s", (key, state) => {
      expect(["works", "differs", "unsupported"]).toContain(state);
      const reference = tests[heading]?.[key];
      if (reference === undefined) expect.fail("add the test for this row to tests/docs/compatibility-tests.json");
      const source = read(reference.file).replaceAll("\\'", "'");
      const hasTitle = ['"', "'", "`"].some((quote) => source.includes(quote + reference.title + quote));
      expect(hasTitle, `${reference.file} has no test with the title "${reference.title}"`).toBe(true);
    });
  });
}
