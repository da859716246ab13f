/** A client of `/classic` does not see Mesolite's fields, so the definitions that it writes keep their stored values. */
import { appDefinitionSchema, jobFields, podFields } from "@mesolite/api";
import { classicFilterOf, classicParameter, type FieldFilter } from "@mesolite/api/classic";
import type { ApiRequestEvent } from "../messages.ts";
import { forbidden } from "../permissions/permissions.ts";
import { appToJson } from "../runspec/app/app-json.ts";
import { isPod } from "../runspec/kinds.ts";
import { absoluteId } from "../runspec/path-id.ts";
import type { Sliced } from "../slices.ts";
import { podJson } from "./pods-read.ts";
import type { Change } from "./request.ts";
import { flag } from "./responses.ts";

type Json = Readonly<Record<string, unknown>>;
type Complete = (sent: unknown, id: string) => unknown;

/** Wraps a handler that replaces or updates definitions. @param kind what the body contains */
export function keepingExtensions(kind: "app" | "apps" | "pod" | "group", change: Change): Change {
  return function* (now, params, request) {
    const { query, body: sent } = request;
    if (!flag(query, classicParameter)) return yield* change(now, params, request);
    const isPartial = (kind === "app" || kind === "apps") && flag(query, "partialUpdate", true);
    const complete: Complete = (definition, id) => {
      const stored = now.state.root.apps.get(id);
      // A validation error could reveal the fields to a caller who is rejected later.
      if (!stored || forbidden(now.state, request, "update_apps", id)) return definition;
      if (!isPod(stored)) return withStored(definition, appToJson(stored), classicFilterOf(appDefinitionSchema), isPartial);
      // A group lists its pods as statuses.
      const pod = isObject(definition) && kind === "group" && !definition["containers"] ? definition["spec"] : undefined;
      return withStored(pod ?? definition, podJson(stored), classicFilterOf(podFields));
    };
    const id = absoluteId(params[0] ?? "/");
    const body =
      kind === "group"
        ? yield* completeGroup(sent, id, complete)
        : kind === "apps"
          ? yield* completeList(sent, id, complete)
          : complete(sent, id);
    return yield* change(now, params, { ...request, body });
  };
}

/** Returns the body of a request that replaces a job. */
export function jobWithExtensions({ body, query }: ApiRequestEvent, stored: unknown): unknown {
  return flag(query, classicParameter) ? withStored(body, stored, classicFilterOf(jobFields)) : body;
}

function* completeGroup(group: unknown, base: string, complete: Complete): Sliced<unknown> {
  if (!isObject(group)) return group;
  const id = idOf(group, base);
  const result: Record<string, unknown> = { ...group };
  for (const key of ["apps", "pods"]) if (key in group) result[key] = yield* completeList(group[key], id, complete);
  yield 0.1;
  if (!Array.isArray(group["groups"])) return result;
  const groups: unknown[] = [];
  for (const child of group["groups"]) groups.push(yield* completeGroup(child, id, complete));
  return { ...result, groups };
}

function* completeList(list: unknown, base: string, complete: Complete): Sliced<unknown> {
  if (!Array.isArray(list)) return list;
  const result: unknown[] = [];
  for (const item of list) {
    result.push(complete(item, idOf(item, base)));
    yield 1;
  }
  return result;
}

function idOf(definition: unknown, base: string): string {
  return isObject(definition) && typeof definition["id"] === "string" ? absoluteId(definition["id"], base) : base;
}

/**
 * Adds the stored fields that the filter hides, unless the request sets them.
 * @param isPartial whether omitted top-level fields keep their values anyway. Adding `autoscale` would disable manual scaling.
 */
function withStored(sent: unknown, stored: unknown, filter: FieldFilter | undefined, isPartial = false): unknown {
  if (!filter) return sent;
  if (Array.isArray(sent) && Array.isArray(stored)) {
    const byKey = new Map(stored.map((item, i) => [keyOf(item, i), item]));
    const keys = new Set(sent.map(keyOf));
    // An item that was renamed in place is still the same item.
    const renamed = (i: number): unknown => (keys.has(keyOf(stored[i], i)) ? undefined : stored[i]);
    return sent.map((item, i) => withStored(item, byKey.get(keyOf(item, i)) ?? renamed(i), filter));
  }
  if (!isObject(sent) || !isObject(stored)) return sent;
  const result: Record<string, unknown> = { ...sent };
  for (const [key, value] of Object.entries(stored)) {
    if (key in sent) result[key] = withStored(sent[key], value, filter.get(key));
    else if (!isPartial && !filter.has(key) && value !== undefined) result[key] = value;
  }
  return result;
}

/** Identifies a port or a container in a list that the client may have reordered. */
function keyOf(item: unknown, index: number): string {
  const { name, containerPort, port, protocol = "tcp" } = isObject(item) ? item : ({} as Json);
  return JSON.stringify(name ?? (containerPort || port ? [containerPort, port, protocol] : index));
}

function isObject(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
