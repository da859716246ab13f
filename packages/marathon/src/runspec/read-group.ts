import { appFields, groupShellSchema, type Parsed, unparsedListSchema } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { Sliced } from "../slices.ts";
import type { RawApp } from "./app/app.ts";
import { nested, type Refused, type Violation } from "./failure.ts";
import { type RawPod, readRawPod } from "./pod/read-pod.ts";
import { maxIssues, readDefinition, readJson } from "./read-json.ts";

/** A group or a group update as a client sent it. Nested groups are updates too. */
export interface RawGroup extends Parsed<typeof groupShellSchema> {
  readonly apps?: readonly RawApp[] | undefined;
  readonly pods?: readonly RawPod[] | undefined;
  readonly groups?: readonly RawGroup[] | undefined;
}

/** Parses a group and its contents one app at a time, because a body may contain thousands. */
export function* readGroup(value: unknown): Sliced<Result<RawGroup, Refused>> {
  const shell = readDefinition(groupShellSchema, withoutItems(value));
  if (!shell.ok) return shell;
  const { apps: hasApps, pods: hasPods, groups: hasGroups, ...rest } = shell.value;
  const { apps: rawApps = [], pods: rawPods = [], groups: rawGroups = [] } = value as { readonly [name: string]: unknown[] };
  const apps = hasApps ? yield* readItems("/apps", rawApps, readOneApp) : ok(undefined);
  const pods = hasPods ? yield* readItems("/pods", rawPods, readOnePod) : ok(undefined);
  const groups = hasGroups ? yield* readItems("/groups", rawGroups, readGroup) : ok(undefined);
  if (apps.ok && pods.ok && groups.ok) return ok({ ...rest, apps: apps.value, pods: pods.value, groups: groups.value });
  return err({ kind: "json", violations: [apps, pods, groups].flatMap((list) => (list.ok ? [] : list.error.violations)) });
}

/** Parses a JSON array of apps. */
export function* readApps(value: unknown): Sliced<Result<RawApp[], Refused>> {
  const list = readJson(unparsedListSchema, Array.isArray(value) ? [] : value);
  return list.ok ? yield* readItems("", value as unknown[], readOneApp) : list;
}

/** Returns the group's own fields, with its member lists replaced by empty ones. */
function withoutItems(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const lists = Object.entries(value).filter(([name, list]) => ["apps", "pods", "groups"].includes(name) && Array.isArray(list));
  return { ...value, ...Object.fromEntries(lists.map(([name]) => [name, []])) };
}

function* readOneApp(value: unknown): Sliced<Result<RawApp, Refused>> {
  const app = readDefinition(appFields, value);
  yield 1;
  return app;
}

/** Accepts either a pod definition or a pod status, which is how GET /v2/groups returns pods. */
function* readOnePod(value: unknown): Sliced<Result<RawPod, Refused>> {
  yield 1;
  const { spec, containers } = (value ?? {}) as Record<string, unknown>;
  return readRawPod(spec !== undefined && containers === undefined ? spec : value);
}

function* readItems<T>(
  path: string,
  values: readonly unknown[],
  read: (value: unknown) => Sliced<Result<T, Refused>>,
): Sliced<Result<T[], Refused>> {
  const items: T[] = [];
  const violations: Violation[] = [];
  for (const [i, value] of values.entries()) {
    const item = yield* read(value);
    if (item.ok) items.push(item.value);
    else for (const found of nested(`${path}(${i})`, item.error.violations)) violations.push(found);
    if (violations.length >= maxIssues) break;
  }
  return violations.length > 0 ? err({ kind: "json", violations }) : ok(items);
}
