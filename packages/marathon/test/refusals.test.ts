/**
 * Tests each validation rule for apps, pods and groups through the API. A violation returns 422 with the path of the invalid
 * field.
 */
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import type { HttpResponse } from "./http-response.ts";
import { refusedApps } from "./refusals/apps.ts";
import { type Bounds, lengths, names, numbersOfApps, numbersOfPods } from "./refusals/bounds.ts";
import { refusedGroups } from "./refusals/groups.ts";
import { database, refusedChanges, refusedDatabases } from "./refusals/persistent-volumes.ts";
import { refusedPods } from "./refusals/pods.ts";

const paths = { apps: "/v2/apps", pods: "/v2/pods", groups: "/v2/groups" };

function post(kind: keyof typeof paths, json: unknown): HttpResponse {
  return cluster(0, { enableFeatures: ["pod_isolation"] }).http("POST", paths[kind], json);
}

interface Detail {
  readonly path: string;
  readonly errors: readonly string[];
}

function errorsAt(path: string, { json }: HttpResponse): readonly string[] {
  const details: readonly Detail[] = json.details ?? [];
  return details.filter((detail) => detail.path === path).flatMap(({ errors }) => errors);
}

describe.each([
  ["apps", refusedApps],
  ["apps", refusedDatabases],
  ["pods", refusedPods],
  ["groups", refusedGroups],
] as const)("validation of %s", (kind, refusals) => {
  it.each(refusals)("rejects %s", (_name, json, path, error = /./) => {
    const answer = post(kind, json);
    expect([answer.status, answer.json.message]).toEqual([422, expect.stringMatching(/^(Invalid JSON|Object is not valid)$/)]);
    expect(errorsAt(path, answer), answer.text).toContainEqual(typeof error === "string" ? error : expect.stringMatching(error));
  });
});

it.each(refusedChanges)("a resident app cannot change %s", (_name, change, path) => {
  const c = cluster(0);
  c.http("POST", "/v2/apps", database);
  const answer = c.http("PUT", "/v2/apps//db?force=true", change);
  expect([answer.status, errorsAt(path, answer)]).toEqual([422, expect.arrayContaining([expect.any(String)])]);
});

/** Builds a document that has only `value`, at a path such as "/a(0)/b". */
function documentWith(path: string, value: unknown): unknown {
  const keys = path.split(/[/()]+/).filter((key) => key !== "");
  return keys.reduceRight((inner, key) => (/^\d+$/.test(key) ? [inner] : { [key]: inner }), value);
}

/** Whether the schema accepts a value at this path, ignoring errors in the rest of the document. */
function isAccepted(kind: keyof typeof paths, path: string, value: unknown): boolean {
  return !errorsAt(path, post(kind, documentWith(path, value))).some((error) => error.startsWith("error."));
}

describe.each([
  ["apps", numbersOfApps],
  ["pods", numbersOfPods],
] as const)("numeric fields of %s", (kind, table) => {
  it.each(Object.entries<Bounds>(table))("%s is within %j", (path, [type, min, max]) => {
    const step = type === "integer" ? 1 : 0.0001;
    const [inside, outside] = [[min], [min - step, "1"]] as [unknown[], unknown[]];
    if (type === "integer") outside.push(min + 0.5);
    if (max !== undefined) {
      inside.push(max);
      outside.push(max + step);
    }
    expect(inside.filter((value) => !isAccepted(kind, path, value))).toEqual([]);
    expect(outside.filter((value) => isAccepted(kind, path, value))).toEqual([]);
  });
});

it.each(Object.entries(lengths))("the string %s has a length within %j", (path, [min, max]) => {
  const text = (length: number): string => "x".repeat(length);
  expect([isAccepted("apps", path, text(min)), isAccepted("apps", path, text(min - 1))]).toEqual([true, false]);
  if (max !== undefined)
    expect([isAccepted("apps", path, text(max)), isAccepted("apps", path, text(max + 1))]).toEqual([true, false]);
});

it.each(Object.entries(names))("%s is one of %j", (path, allowed) => {
  for (const name of [...allowed, ...allowed.map((one) => one.toLowerCase())])
    expect([name, isAccepted("apps", path, name)]).toEqual([name, true]);
  expect(isAccepted("apps", path, "something else")).toBe(false);
});
