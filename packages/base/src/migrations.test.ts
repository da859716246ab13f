import { expect, test } from "vitest";
import { formatOf, migrateStore, Migrations, type StoreMigration } from "./migrations.ts";
import { oldestVersion } from "./versions.ts";

const storeOf = (records: Record<string, string>): Map<string, Uint8Array> =>
  new Map(Object.entries(records).map(([key, text]) => [key, new TextEncoder().encode(text)]));
const rename =
  (from: string, to: string): StoreMigration =>
  (store) =>
    store.has(from)
      ? [
          { key: from, value: undefined },
          { key: to, value: store.get(from) },
        ]
      : [];
const migrations = new Migrations("The store", [
  { format: 2, after: "0.1.0", apply: rename("a", "b") },
  { format: 3, after: oldestVersion, apply: rename("b", "c") },
]);

test.each([{}, { format: "" }, { format: "-3" }])("a store without a valid number runs all migrations in order: %j", (format) => {
  const store = storeOf({ a: "x", ...format });
  const { contents, puts } = migrateStore(migrations, store);
  expect([contents.get("c"), contents.has("a"), contents.has("b"), store.has("a")]).toEqual([store.get("a"), false, false, true]);
  const written = new Map(puts.flatMap(({ key, value }) => (value ? [[key, value] as const] : [])));
  expect([puts.length, [...written.keys()], formatOf(written)]).toEqual([4, ["c", "format"], 2]);
});

test("only a migration that a rollback can undo runs again", () => {
  const { contents, puts } = migrateStore(migrations, storeOf({ format: "2", a: "x", b: "written after a rollback" }));
  expect([[...contents.keys()], puts.map(({ key }) => key)]).toEqual([
    ["format", "a", "c"],
    ["b", "c"],
  ]);
});

test.each(["2", "3"])("a current store of format %s is neither copied nor written", (format) => {
  const store = storeOf({ format, c: "x" });
  const { contents, puts } = migrateStore(migrations, store);
  expect([contents === store, puts]).toEqual([true, []]);
});

test("a later format is refused", () => {
  expect(() => migrateStore(migrations, storeOf({ format: "14" }))).toThrow(
    "The store has format 14, but this version of Mesolite reads formats up to 3",
  );
});

test("a list with a gap is a bug", () => {
  expect(() => new Migrations("The store", [{ format: 3, after: "0.1.0", apply: rename("a", "b") }])).toThrow("numbered");
});
