import { Validator } from "@seriousme/openapi-schema-validator";
import { expect, test } from "vitest";
import { clusterOpenApiDocument, openApiDocument } from "./openapi.ts";
import { parameterNamesOf, pathParameters } from "./operation.ts";
import { operations } from "./operations.ts";

type Json = Readonly<Record<string, unknown>>;

const document = JSON.parse(JSON.stringify(openApiDocument("1.11.24"))) as {
  readonly paths: Readonly<Record<string, Json>>;
  readonly components: {
    readonly schemas: Readonly<Record<string, { readonly properties: Json; readonly required?: string[] }>>;
  };
};

const documents = Object.entries({
  Marathon: document,
  cluster: JSON.parse(JSON.stringify(clusterOpenApiDocument("0.1.0"))) as Json,
});

/** Yields every object in a document with its path. */
function* objectsIn(value: unknown, path = ""): Generator<readonly [string, Json]> {
  if (typeof value !== "object" || value === null) return;
  yield [path, value as Json];
  for (const [key, inner] of Object.entries(value)) yield* objectsIn(inner, `${path}/${key}`);
}

test.each(documents)("the %s document is valid OpenAPI 3.1", async (_name, whole) => {
  const validator = new Validator();
  expect(await validator.validate(structuredClone(whole))).toEqual({ valid: true });
  expect(validator.version).toBe("3.1");
});

test("the document has one operation for each route, and each path parameter is defined", () => {
  const routes = Object.values(operations);
  expect(Object.values(document.paths).flatMap((methods) => Object.keys(methods))).toHaveLength(routes.length);
  expect(routes.flatMap(({ path }) => parameterNamesOf(path)).filter((name) => !pathParameters[name])).toEqual([]);
});

test.each(documents)("every field, parameter, body, response and component of the %s API has a description", (_name, whole) => {
  const needsDescription = /\/(properties|responses|components\/schemas)\/[^/]+$|\/parameters\/\d+$|\/requestBody$/;
  const isLiteral = (json: Json): boolean => Array.isArray(json["enum"]) && json["enum"].length === 1;
  const lacking = [...objectsIn(whole)].filter(
    ([path, json]) => needsDescription.test(path) && !json["description"] && !isLiteral(json),
  );
  expect(lacking.map(([path]) => path)).toEqual([]);
});

test("requests have limits, defaults and deprecated fields, and responses have the defaults filled in", () => {
  const { AppInput: request, AppUpdateInput: update, AppDefinition: response } = document.components.schemas;
  expect(request?.properties).toMatchObject({
    cpus: { type: "number", minimum: 0.001, default: 1 },
    killSelection: { enum: ["YOUNGEST_FIRST", "OLDEST_FIRST"] },
    uris: { deprecated: true },
  });
  expect(request?.required).toBeUndefined();
  expect(update?.properties["cpus"]).not.toHaveProperty("default");
  expect(response?.required).toContain("cpus");
  expect(response?.properties).not.toHaveProperty("uris");
});

/** Yields the name that a client generator derives for each object in a schema. */
function* modelNames(schema: Json, name: string): Generator<string> {
  const { type, properties = {}, items, additionalProperties, anyOf = [] } = schema;
  if (type === "object") yield name;
  for (const [key, field] of Object.entries(properties as Json)) yield* modelNames(field as Json, name + key);
  if (items) yield* modelNames(items as Json, `${name}Item`);
  if (additionalProperties) yield* modelNames(additionalProperties as Json, `${name}AdditionalProperty`);
  for (const [i, option] of (anyOf as Json[]).entries()) yield* modelNames(option, `${name}Type${i}`);
}

test.each(documents)("a generator can make a model for every object of the %s API", (_name, whole) => {
  const schemas = Object.entries<Json>((whole as typeof document).components.schemas);
  // openapi-python-client processes such an object twice, and then drops it as a duplicate.
  const inline = schemas.flatMap(([name, schema]) => (schema["type"] === "object" ? [] : [...modelNames(schema, name)]));
  expect(inline).toEqual([]);
  const names = schemas
    .flatMap(([name, schema]) => [...modelNames(schema, name)])
    .map((name) => name.replaceAll("_", "").toLowerCase());
  expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual([]);
});
