/** Detects unknown fields in a definition, such as `instance` or `memory`. Apache Marathon ignores them silently. */
import {
  type AnySchema,
  appFields,
  appStatusSchema,
  groupShellSchema,
  jobEmbeds,
  jobFields,
  podFields,
  scheduleFields,
  secretValueSchema,
} from "@mesolite/api";
import { nearestNames } from "@mesolite/base";
import { definitionKind } from "../runspec/definition-kind.ts";
import { accessWord } from "./lost-access-rule.ts";

/**
 * The fields that are allowed at one position in a document. If neither `fields` nor `items` is set, anything is allowed. This is
 * the case for scalar values and for objects with user-defined keys.
 */
interface KnownFields {
  readonly fields?: ReadonlyMap<string, KnownFields>;
  readonly items?: KnownFields;
}

const anything: KnownFields = {};

/**
 * Fields that appear only in Marathon's responses, and fields that only older versions accepted. They are treated as known
 * fields, so that a user can export an app and submit it again without warnings.
 */
const responseOnlyFields = [...Object.keys(appStatusSchema.fields), "storeUrls"].sort();

function knownOf({ shape }: AnySchema): KnownFields {
  if (shape.type === "array") return { items: knownOf(shape.items) };
  if (shape.type === "union") {
    const options = shape.options.map(knownOf);
    return { fields: options.find(({ fields }) => fields)?.fields, items: options.find(({ items }) => items)?.items };
  }
  if (shape.type !== "object") return anything;
  return { fields: new Map(Object.entries(shape.fields).map(([name, field]) => [name, knownOf(field)])) };
}

/** Adds response-only fields to the known fields, so that clients may send them back. */
function withExtraFields(
  { fields = new Map<string, KnownFields>() }: KnownFields,
  names: readonly string[],
): { readonly fields: Map<string, KnownFields> } {
  return { fields: new Map([...fields, ...names.map((name) => [name, anything] as const)]) };
}

const app: KnownFields = withExtraFields(knownOf(appFields), responseOnlyFields);
const pod = knownOf(podFields);
const groupFields = new Map([...(knownOf(groupShellSchema).fields ?? []), ["apps", { items: app }], ["pods", anything]]);
const group: KnownFields = { fields: groupFields };
groupFields.set("groups", { items: group });

const secret = knownOf(secretValueSchema);

const schedule = withExtraFields(knownOf(scheduleFields), ["nextRunAt"]);
const job = withExtraFields(knownOf(jobFields), [...jobEmbeds, "lastSkipped", "isOneOff", "managedBy"]);
job.fields.set("schedules", { items: schedule });

/** Returns the expected structure of a request body, or undefined if the route does not take a definition. */
function documentAt(method: string, path: string): KnownFields | undefined {
  if (method === "DELETE" || /\/(?:restart|delay|delete)$/.test(path)) return undefined;
  if (method === "POST" && /^\/v2\/(?:apps|pods)\/.+\/rollback$/.test(path)) return undefined;
  if (/^\/v2\/pods(?:\/|$)/.test(path)) return pod;
  if (path === "/v2/apps") return method === "POST" ? app : { items: app };
  if (path.startsWith("/v2/apps/")) return app;
  if (path.startsWith("/v2/secrets/")) return secret;
  if (/^\/v1\/jobs(?:\/[^/]+)?$|^\/v1\/runs$|^\/v0\/scheduled-jobs/.test(path)) return job;
  if (/^\/v1\/jobs\/[^/]+\/schedules/.test(path)) return schedule;
  return /^\/v2\/groups(?:\/|$)/.test(path) ? group : undefined;
}

/**
 * Returns true if the route requires a body. An empty body is then a mistake, such as `curl -d @FILE` with a file that does not
 * exist.
 */
export function needsBody(method: string, path: string): boolean {
  return documentAt(method, path) !== undefined;
}

/** The maximum number of unknown fields to report, so that the header stays readable. */
const maxReported = 5;

/**
 * Returns a warning for each of the first few unknown fields in a body. The warnings are safe to use in a header.
 * @param path a path that `normalizePath` has normalized
 */
export function findUnknownFields(method: string, path: string, body: unknown): readonly string[] {
  if (path === "/v2/releases") return findUnknownFields(method, "/v2/apply", (body as { definitions?: unknown }).definitions);
  if (path === "/v2/apply" && Array.isArray(body)) return [...firstOf(unknownInDefinitions(body), maxReported)];
  const known = documentAt(method, path);
  return known ? [...firstOf(unknownFields(known, body, "", path.startsWith("/v2/") ? app : known), maxReported)] : [];
}

function* unknownInDefinitions(definitions: readonly unknown[]): Generator<string> {
  for (const [i, definition] of definitions.entries()) {
    const known = Array.isArray(definition) ? { items: app } : { app, pod, group }[definitionKind(definition)];
    yield* unknownFields(known, definition, `/(${i})`, app);
  }
}

function* firstOf<T>(items: Iterable<T>, count: number): Generator<T> {
  let left = count;
  for (const item of items) {
    yield item;
    if (--left === 0) return;
  }
}

/** @param whole the structure of the whole document. It is searched to suggest where a misplaced field belongs. */
function* unknownFields(known: KnownFields, value: unknown, path: string, whole: KnownFields): Generator<string> {
  if (typeof value !== "object" || value === null) return;
  if (Array.isArray(value)) {
    if (known.items) for (const [i, item] of value.entries()) yield* unknownFields(known.items, item, `${path}(${i})`, whole);
    return;
  }
  if (!known.fields) return;
  for (const [name, field] of Object.entries(value)) {
    const inner = known.fields.get(name);
    if (inner) yield* unknownFields(inner, field, `${path}/${name}`, whole);
    else if (field !== null && /\/expose[^/]*$/.test(path) && name.length < maxNameLength && accessWord.test(name))
      yield `unknown field ${path}/${headerSafeName(name)} is ignored, and does not protect the route`;
    else if (field !== null) yield `unknown field ${path}/${headerSafeName(name)} is ignored${advice(known.fields, name, whole)}`;
  }
}

/**
 * The maximum length of a field name to compare with the known names. Longer names are unlikely to be typos, and would be slow to
 * compare.
 */
const maxNameLength = 40;

/**
 * Maps field names from Docker Compose and Kubernetes to their Marathon equivalents. `cmd` and `command` map to each other,
 * because apps use `cmd` and health checks use `command`.
 */
const synonyms = new Map([
  ["command", "cmd"],
  ["cmd", "command"],
  ["replicas", "instances"],
  ["redirectTo", "redirectFrom"],
]);

function advice(fields: ReadonlyMap<string, KnownFields>, name: string, whole: KnownFields): string {
  if (name.length > maxNameLength) return "";
  const same = synonyms.get(name);
  if (same !== undefined && fields.has(same)) return `: did you mean ${same}?`;
  const place = parentOfField(name, whole);
  if (place !== undefined) return `: it belongs in ${place}`;
  const [near] = nearestNames(name, [...fields.keys()]);
  return near === undefined ? "" : `: did you mean ${near}?`;
}

/**
 * Finds where a misplaced field belongs, such as `image` at the top level of an app. Returns the path of the object that has a
 * field of that name, or undefined unless there is exactly one such object.
 */
function parentOfField(name: string, whole: KnownFields): string | undefined {
  const places = [...parentsOfField(name, whole, "")];
  return places.length === 1 ? places[0] : undefined;
}

function* parentsOfField(name: string, { fields }: KnownFields, path: string): Generator<string> {
  for (const [key, inner] of fields ?? []) {
    if (inner.fields?.has(name)) yield `${path}${key}`;
    yield* parentsOfField(name, inner, `${path}${key}.`);
  }
}

/** Replaces quotes and non-ASCII characters, which the header cannot contain. */
function headerSafeName(name: string): string {
  const plain = name.replace(/[^\w .:/-]/g, "?");
  return plain.length > maxNameLength ? `${plain.slice(0, maxNameLength)}...` : plain;
}
