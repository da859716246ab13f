/** Names the fields of a definition that nobody knows: `instance` or `memory`, which Marathon has always passed over in silence. */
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

/** What may stand somewhere in a document. Without `fields` and `items` anything may: values, and objects with names of the user's. */
interface Known {
  readonly fields?: ReadonlyMap<string, Known>;
  readonly items?: Known;
}

const anything: Known = {};

/** Marathon has written these beside a definition, or once had them: whoever saved an app and sends it back has done nothing wrong. */
const written = [...Object.keys(appStatusSchema.fields), "storeUrls"].sort();

function knownOf({ shape }: AnySchema): Known {
  if (shape.type === "array") return { items: knownOf(shape.items) };
  if (shape.type === "union") return shape.options.map(knownOf).find(({ fields }) => fields) ?? anything;
  if (shape.type !== "object") return anything;
  return { fields: new Map(Object.entries(shape.fields).map(([name, field]) => [name, knownOf(field)])) };
}

/** Fields that only answers have: they may be sent back. */
function withMore(
  { fields = new Map<string, Known>() }: Known,
  names: readonly string[],
): { readonly fields: Map<string, Known> } {
  return { fields: new Map([...fields, ...names.map((name) => [name, anything] as const)]) };
}

const app: Known = withMore(knownOf(appFields), written);
const pod = knownOf(podFields);
const groupFields = new Map([...(knownOf(groupShellSchema).fields ?? []), ["apps", { items: app }], ["pods", anything]]);
const group: Known = { fields: groupFields };
groupFields.set("groups", { items: group });

const secret = knownOf(secretValueSchema);

const schedule = withMore(knownOf(scheduleFields), ["nextRunAt"]);
const job = withMore(knownOf(jobFields), [...jobEmbeds, "lastSkipped"]);
job.fields.set("schedules", { items: schedule });

/** What a request's body should be: undefined where it is no definition. */
function documentAt(method: string, path: string): Known | undefined {
  if (method === "DELETE" || /\/(?:restart|delay|delete)$/.test(path)) return undefined;
  if (method === "POST" && /^\/v2\/(?:apps|pods)\/.+\/rollback$/.test(path)) return undefined;
  if (/^\/v2\/pods(?:\/|$)/.test(path)) return pod;
  if (path === "/v2/apps") return method === "POST" ? app : { items: app };
  if (path.startsWith("/v2/apps/")) return app;
  if (path.startsWith("/v2/secrets/")) return secret;
  if (/^\/v1\/jobs(?:\/[^/]+)?$|^\/v0\/scheduled-jobs/.test(path)) return job;
  if (/^\/v1\/jobs\/[^/]+\/schedules/.test(path)) return schedule;
  return /^\/v2\/groups(?:\/|$)/.test(path) ? group : undefined;
}

/** True where an empty body can only be a mistake, such as `curl -d @FILE` with a name that is none. */
export function needsBody(method: string, path: string): boolean {
  return documentAt(method, path) !== undefined;
}

/** Whether a body is one app, pod or job: groups and lists may have thousands, and secrets have a bound of their own. */
export function isOneDefinition(method: string, path: string): boolean {
  const document = documentAt(method, path);
  return document === app || document === pod || document === job;
}

/** A header is to be read: of a document full of unknown names these are enough. */
const mostNamed = 5;

/**
 * A sentence for each of the first few fields of a body that nobody knows; fit for a header.
 * @param path as `plainPath` makes it
 */
export function findUnknownFields(method: string, path: string, body: unknown): readonly string[] {
  if (path === "/v2/apply" && Array.isArray(body)) return [...firstOf(unknownInDefinitions(body), mostNamed)];
  const known = documentAt(method, path);
  return known ? [...firstOf(unknownFields(known, body, "", path.startsWith("/v2/") ? app : known), mostNamed)] : [];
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

/** @param whole where a field that stands in the wrong place may belong */
function* unknownFields(known: Known, value: unknown, path: string, whole: Known): Generator<string> {
  if (typeof value !== "object" || value === null) return;
  if (Array.isArray(value)) {
    if (known.items) for (const [i, item] of value.entries()) yield* unknownFields(known.items, item, `${path}(${i})`, whole);
    return;
  }
  if (!known.fields) return;
  for (const [name, field] of Object.entries(value)) {
    const inner = known.fields.get(name);
    if (inner) yield* unknownFields(inner, field, `${path}/${name}`, whole);
    else if (field !== null) yield `unknown field ${path}/${plainName(name)} is ignored${advice(known.fields, name, whole)}`;
  }
}

/** Longer names are no misspelt ones, and would take long to compare. */
const longestName = 40;

/** What Compose and Kubernetes call it, and what a health check and an app call the same thing. */
const otherNames = new Map([
  ["command", "cmd"],
  ["cmd", "command"],
  ["replicas", "instances"],
]);

function advice(fields: ReadonlyMap<string, Known>, name: string, whole: Known): string {
  if (name.length > longestName) return "";
  const same = otherNames.get(name);
  if (same !== undefined && fields.has(same)) return `: did you mean ${same}?`;
  const place = placeOf(name, whole);
  if (place !== undefined) return `: it belongs in ${place}`;
  const [near] = nearestNames(name, [...fields.keys()]);
  return near === undefined ? "" : `: did you mean ${near}?`;
}

/** `image` at the top of an app: the object that has a field of this name, when it is the only one. */
function placeOf(name: string, whole: Known): string | undefined {
  const places = [...placesOf(name, whole, "")];
  return places.length === 1 ? places[0] : undefined;
}

function* placesOf(name: string, { fields }: Known, path: string): Generator<string> {
  for (const [key, inner] of fields ?? []) {
    if (inner.fields?.has(name)) yield `${path}${key}`;
    yield* placesOf(name, inner, `${path}${key}.`);
  }
}

/** A header takes neither quotes nor letters outside of ASCII. */
function plainName(name: string): string {
  const plain = name.replace(/[^\w .:/-]/g, "?");
  return plain.length > longestName ? `${plain.slice(0, longestName)}...` : plain;
}
