import { appFields } from "../../packages/api/src/app-definition.ts";
import { type ClusterErrorCode, clusterErrorMeanings, clusterErrorStatuses } from "../../packages/api/src/cluster-errors.ts";
import { clusterAccess, clusterApiOperations } from "../../packages/api/src/cluster-operations.ts";
import { constraintFieldDescription, constraintOperatorDescriptions } from "../../packages/api/src/definition-parts.ts";
import { errorCodes } from "../../packages/api/src/errors.ts";
import { jobFields } from "../../packages/api/src/job-definition.ts";
import { isRequired } from "../../packages/api/src/json-schema.ts";
import { operations } from "../../packages/api/src/operations.ts";
import { podFields } from "../../packages/api/src/pod-definition.ts";
import type { AnySchema, Fields } from "../../packages/api/src/schema.ts";
import { blocks, code, table } from "./markdown.ts";

const conventions =
  "A field that is `null` counts as absent. Unknown fields are ignored and listed in the `Warning` header of the response. " +
  "In the headings, `[]` stands for each element of a list, and `.*` for each value of a map. " +
  "Fields marked Mesolite only do not exist in Apache Marathon.";

export function appFieldsPage(): string {
  return blocks(
    "# App fields",
    "The fields of an app in `mesolite apply`, `/v2/apps` and `/v2/groups`. For examples, see [Deploy apps](../guides/deploy-apps.md).",
    `${conventions} Enumerations accept any case, except for constraint operators.`,
    "`PUT` and `PATCH` keep the value of an omitted top-level field. `mesolite apply` and `PUT` with `partialUpdate=false` reset it to its default.",
    ...fieldSections(appFields.fields, ""),
    constraintSection(Object.keys(constraintOperatorDescriptions), (example) => example),
  );
}

export function podFieldsPage(): string {
  return blocks(
    "# Pod fields",
    "The fields of a pod in `mesolite apply` and `/v2/pods`. For examples, see [Pods](../guides/pods.md).",
    `${conventions} Enumerations accept any case. An update replaces the whole definition.`,
    ...fieldSections(podFields.fields, ""),
    constraintSection(Object.keys(constraintOperatorDescriptions), ([fieldName, operator, value]) => ({
      fieldName,
      operator,
      value,
    })),
  );
}

export function jobFieldsPage(): string {
  return blocks(
    "# Job fields",
    "The fields of a job in `mesolite apply`, `/v1/jobs` and `/v0/scheduled-jobs`. For examples, see [Jobs](../guides/jobs.md).",
    `${conventions} Enumerations are case-sensitive. An update replaces the whole definition.`,
    ...fieldSections(jobFields.fields, ""),
    constraintSection(["IS", "LIKE", "UNLIKE"], ([attribute, operator, value]) => ({ attribute, operator, value })),
  );
}

export function apiRoutesPage(): string {
  return blocks(
    "# API routes and error codes",
    "Marathon's [REST API](rest-api.md) has these routes. `GET /v2/openapi.json` returns an OpenAPI 3.1 document with their parameters, statuses and schemas, " +
      "from which you can generate a client. The request bodies are described in [App fields](app-fields.md), [Pod fields](pod-fields.md) and [Job fields](job-fields.md).",
    "## Routes",
    table(
      ["Route", "Operation ID", "Description"],
      Object.entries(operations)
        .toSorted(([, a], [, b]) => Number(a.path > b.path) - Number(a.path < b.path))
        .map(([id, { method, path, summary }]) => [code(`${method} ${path}`), code(id), summary]),
    ),
    "## Error codes",
    'An error response is a JSON object such as `{"message": "App \'/web\' does not exist", "code": "appNotFound"}`. Programs should branch on `code`, ' +
      "because messages may change. Later releases may add codes. Failed logins (401, 429), requests from foreign web pages (403) and errors that an agent " +
      "returns for a sandbox request are plain text, so only their status identifies them.",
    table(
      ["Code", "Meaning"],
      Object.entries(errorCodes).map(([name, meaning]) => [code(name), meaning.replace(/--\w+/g, code)]),
    ),
    "## Cluster API",
    "A [cluster from `mesolite init`](../operations/cluster-membership.md) also has these routes. The member daemon of every master machine serves them on port 8444, " +
      "and Marathon forwards them to it. `GET /v2/cluster/openapi.json` returns their parameters, statuses and schemas.",
    table(
      ["Route", "Operation ID", "Access", "Description"],
      Object.entries(clusterApiOperations).map(([id, { method, path, access, summary }]) => [
        code(`${method} /v2/cluster${path}`),
        code(id),
        clusterAccess[access],
        summary,
      ]),
    ),
    "## Error codes of the cluster API",
    table(
      ["Code", "Status", "Meaning"],
      Object.entries(clusterErrorStatuses).map(([name, status]) => [
        code(name),
        String(status),
        clusterErrorMeanings[name as ClusterErrorCode],
      ]),
    ),
  );
}

/** Returns a table of the fields of one object, followed by the sections of the objects inside it. */
function fieldSections(fields: Fields, path: string, description?: string): readonly string[] {
  const entries = Object.entries(fields).map(([name, field]) => {
    const inner = innerObject(field, path === "" ? name : `${path}.${name}`);
    return { name, field, inner };
  });
  const rows = entries.map(({ name, field, inner }) => [
    inner ? `[${code(name)}](#${inner.path.replace(/\W/g, "").toLowerCase()})` : code(name),
    typeOf(field),
    defaultOf(field),
    `${field.annotations.presence === "deprecated" ? "Deprecated. " : ""}${field.annotations.description}`,
  ]);
  return [
    blocks(
      path === "" ? "## Top-level fields" : `## ${code(path)}`,
      description,
      table(["Field", "Type", "Default", "Description"], rows),
    ),
    ...entries.flatMap(({ inner }) => (inner ? fieldSections(inner.fields, inner.path, inner.description) : [])),
  ];
}

/** Finds the object in a field, which may be inside a list, a map or a union. */
function innerObject(
  { shape, annotations }: AnySchema,
  path: string,
): { fields: Fields; path: string; description?: string } | undefined {
  if (shape.type === "object") return { fields: shape.fields, path, description: annotations.description };
  if (shape.type === "array") return innerObject(shape.items, `${path}[]`);
  if (shape.type === "record") return innerObject(shape.values, `${path}.*`);
  return shape.type === "union" ? shape.options.map((option) => innerObject(option, path)).find(Boolean) : undefined;
}

function typeOf({ shape, annotations: { min, max } }: AnySchema): string {
  const range =
    min === undefined ? (max === undefined ? "" : `at most ${max}`) : max === undefined ? `at least ${min}` : `${min} to ${max}`;
  const limited = (name: string, unit: string): string => (range === "" ? name : `${name} (${range}${unit})`);
  switch (shape.type) {
    case "enum":
      return shape.values.map((value) => code(JSON.stringify(value))).join(", ");
    case "string":
      return max === undefined ? "string" : limited("string", " characters");
    case "array":
      return `${limited("list", "")} of ${typeOf(shape.items)}`;
    case "record":
      return `map of ${typeOf(shape.values)}`;
    case "union":
      return shape.options.map(typeOf).join(" or ");
    default:
      return limited(shape.type, "");
  }
}

function defaultOf(field: AnySchema): string {
  const { default: value, defaultText } = field.annotations;
  if (isRequired(field, "request")) return "required";
  return defaultText ?? (value === undefined ? "not set" : code(JSON.stringify(value)));
}

function constraintSection(operators: readonly string[], format: (example: readonly string[]) => unknown): string {
  const rows = Object.entries(constraintOperatorDescriptions)
    .filter(([name]) => operators.includes(name))
    .map(([name, { description, example }]) => [code(name), description, code(JSON.stringify(format(example)))]);
  return blocks(
    "## Constraint operators",
    `A constraint tests one field of an agent: ${constraintFieldDescription}. An agent must satisfy all constraints. Regular expressions use RE2 syntax.`,
    table(["Operator", "Meaning", "Example"], rows),
  );
}
