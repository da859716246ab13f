import type { Difference } from "@mesolite/api";
import { isViewPath } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { definitionToJson } from "../runspec/definition-json.ts";

/** Returns the fields that differ between two definitions of an app, ignoring the version fields and the labels that repeat a field. */
export function differencesOf(before: App, after: App): Difference[] {
  const [old, now] = [before, after].map((app) => ({ ...definitionToJson(app), version: undefined, versionInfo: undefined }));
  return differencesBetween(old, now).filter(({ path }) => !isViewPath(path));
}

export function differencesBetween(before: unknown, after: unknown): Difference[] {
  return differences("", before, after);
}

function differences(path: string, before: unknown, after: unknown): Difference[] {
  if (before === after) return [];
  if (isObject(before) && isObject(after)) {
    const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
    return [...keys].flatMap((key) => differences(`${path}/${key}`, before[key], after[key]));
  }
  if (isListOfObjects(before) && isListOfObjects(after) && before.length === after.length)
    return before.flatMap((item, i) => differences(`${path}(${i})`, item, after[i]));
  // A list of scalars, or a list whose length changed, is reported as a single difference.
  return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, before, after }];
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isListOfObjects(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.every(isObject);
}
