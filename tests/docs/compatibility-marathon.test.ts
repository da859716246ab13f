/**
 * Checks that docs/reference/compatibility-marathon.md lists every Marathon endpoint, parameter, event, field and flag once, and
 * that each row has a test.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { appFields, coreOperations, groupShellSchema, podFields, toJsonSchema } from "../../packages/api/src/index.ts";
import { findRoute, normalizePath } from "../../packages/marathon/src/api/find-route.ts";
import { eventTypes } from "../../packages/marathon/src/index.ts";
import { marathonFlags } from "../../packages/marathon-server/src/flags.ts";
import { repository } from "../support/program.ts";
import { compatibilityTables, repeated, type Row, testRows } from "./compatibility-tables.ts";

const routes = Object.values(coreOperations);
const tables = compatibilityTables("compatibility-marathon.md");

function rowsBelow(start: string): readonly Row[] {
  return [...tables].flatMap(([heading, rows]) => (heading.startsWith(start) ? rows : []));
}

/** Path parameters are in capitals on the page, and in braces in the route table. */
function maskParameters(name: string): string {
  return name.replace(/(?<=\/)[A-Z]+/g, "?").replace(/\{\w+\}/g, "?");
}

/** Returns the full names of a row's fields. A name such as `.x` is relative to the last name without a leading dot. */
function fieldsOf({ names }: Row): readonly string[] {
  let object = "";
  return names.map((name) => (name.startsWith(".") ? object + name : (object = name)));
}

interface JsonSchema {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
}

/** Returns the full names of all leaf fields. */
function leavesOf({ properties = {}, items, anyOf = [] }: JsonSchema, path: string): readonly string[] {
  const inner = [
    ...Object.entries(properties).flatMap(([name, schema]) => leavesOf(schema, path === "" ? name : `${path}.${name}`)),
    ...[...anyOf, ...(items ? [items] : [])].flatMap((schema) => leavesOf(schema, path)),
  ];
  const below = [...new Set(inner)].filter((name) => name !== path);
  return below.length > 0 ? below : [path];
}

test("every endpoint has one row, and unsupported endpoints have no route", () => {
  const rows = rowsBelow("Endpoints");
  const names = rows.flatMap((row) => row.names).map(maskParameters);
  expect(repeated(names)).toEqual([]);
  expect(routes.map(({ method, path }) => `${method} ${path}`).filter((name) => !names.includes(maskParameters(name)))).toEqual(
    [],
  );
  for (const name of rows.filter(({ state }) => state === "unsupported").flatMap((row) => row.names)) {
    const [method = "", path = ""] = name.split(" ");
    expect([name, findRoute(method, normalizePath(path)).kind]).toEqual([name, "notFound"]);
  }
});

test.each([
  ["Parameters of requests", routes.flatMap(({ query = {} }) => Object.keys(query))],
  ["Events", eventTypes],
  ["Flags", marathonFlags.map(({ name }) => name)],
] as const)("every name has one row: %s", (heading, names) => {
  const listed = rowsBelow(heading).flatMap((row) => row.names);
  expect(repeated(listed)).toEqual([]);
  expect(names.filter((name) => !listed.includes(name))).toEqual([]);
});

test.each([
  ["Fields of an app", appFields],
  ["Fields of a pod", podFields],
  ["Fields of a group", groupShellSchema],
])("every field has a row, and no row has an unknown field: %s", (heading, schema) => {
  const leaves = leavesOf(toJsonSchema(schema, "request"), "");
  const rows = rowsBelow(heading).flatMap(fieldsOf);
  const isOf = (leaf: string, row: string): boolean => leaf === row || (row.endsWith(".*") && leaf.startsWith(row.slice(0, -1)));
  expect(leaves.filter((leaf) => !rows.some((row) => isOf(leaf, row)))).toEqual([]);
  expect(rows.filter((row) => !leaves.some((leaf) => isOf(leaf, row) || leaf.startsWith(`${row}.`)))).toEqual([]);
});

test("the unsupported flags are exactly those that document a replacement behaviour", () => {
  const withoutEffect = marathonFlags.filter(({ instead }) => instead !== undefined).map(({ name }) => name);
  const rows = rowsBelow("Flags").filter(({ state }) => state === "unsupported");
  expect(rows.flatMap((row) => row.names).toSorted()).toEqual(withoutEffect.toSorted());
});

test("the flag reference says what happens instead of each unsupported flag", () => {
  const reference = readFileSync(join(repository, "docs/reference/marathon-flags.md"), "utf8").replaceAll("`", "");
  expect(marathonFlags.filter(({ instead }) => instead !== undefined && !reference.includes(instead))).toEqual([]);
});

testRows("compatibility-marathon.md");
