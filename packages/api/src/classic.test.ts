import { expect, test } from "vitest";
import { appFields } from "./app-definition.ts";
import { classicFields } from "./classic-fields.ts";
import { classicFilterOf } from "./classic.ts";
import { openApiDocument } from "./openapi.ts";
import { string } from "./schema.ts";

test("a field that is added to a schema is left out", () => {
  const filter = classicFilterOf(appFields.extend({ timeZone: string() }).named("App"));
  expect(["cmd", "expose", "timeZone"].filter((name) => filter?.has(name))).toEqual(["cmd"]);
  expect([...(filter?.get("upgradeStrategy")?.keys() ?? [])]).toEqual(["minimumHealthCapacity", "maximumOverCapacity"]);
});

test("every listed schema exists, because a renamed one would not be filtered", () => {
  const { schemas } = openApiDocument("1")["components"] as { readonly schemas: object };
  const names = Object.keys(classicFields).map((path) => path.split(".")[0]);
  expect(names.filter((name) => ["", "Input", "AsSent"].every((suffix) => !(`${name}${suffix}` in schemas)))).toEqual([]);
});
