import { err, ok, parseJsonText, type Result } from "@mesolite/base";
import type { Resource, Resources } from "./types.ts";
import { normalize } from "./algebra.ts";
import { isDynamicallyReserved, isPersistentVolume, isRevocable } from "./predicates.ts";
import { resourceToPostRefinement } from "./refinement.ts";
import { resourcesFromJson } from "./resources-json.ts";
import { validateResource } from "./validate.ts";
import { parseValue, type ParsedValue } from "./value-text.ts";

/**
 * Parses `--resources`: either text such as `cpus:4;ports:[31000-32000];disk(role):10`, or a JSON array of resource objects.
 * Entries without a role get `defaultRole`. Volumes, revocable resources and dynamic reservations are rejected, because they are
 * created through the API.
 */
export function parseResources(text: string, defaultRole = "*"): Result<Resources> {
  const listed = parseResourceList(text, defaultRole);
  if (!listed.ok) return listed;
  for (const resource of listed.value) {
    const problem = validateResource(resource) ?? refuseOnCommandLine(resource);
    if (problem !== undefined) return err(problem);
  }
  const conflict = conflictingType(listed.value);
  if (conflict !== undefined) return err(`the resource '${conflict}' is given with two different types`);
  return ok(normalize(listed.value));
}

/** Parses without validating or merging, so that `cpus:0` can be distinguished from no cpus. Returns the post-refinement form. */
export function parseResourceList(text: string, defaultRole: string): Result<Resources> {
  const plain = text.trim(); // This also removes a byte-order mark.
  if (!/^[[{]/.test(plain)) return parseText(plain, defaultRole);
  const json = parseJsonText(plain);
  if (!json.ok) return err(`invalid JSON: ${json.error}`);
  if (Array.isArray(json.value)) return resourcesFromJson(json.value, defaultRole);
  return err("expected a JSON array of resources: put [ and ] around the object");
}

function parseText(text: string, defaultRole: string): Result<Resources> {
  const resources: Resource[] = [];
  for (const token of text.split(";")) {
    if (token.trim() === "") continue;
    const parsed = parseToken(token, defaultRole);
    if (!parsed.ok) return parsed;
    resources.push(parsed.value);
  }
  return ok(resources);
}

const HEAD = /^\s*([^()]*?)\s*(?:\(([^()]*)\)\s*)?$/;

function parseToken(token: string, defaultRole: string): Result<Resource> {
  const parts = token.split(":").filter((part) => part !== "");
  if (parts.length !== 2) return err(`expected name:value or name(role):value in resources, found '${token.trim()}'`);
  const head = HEAD.exec(parts[0] as string);
  if (head === null) return err(`mismatched parentheses in '${token.trim()}'`);
  const name = head[1] as string;
  const value = parseValue(parts[1] as string);
  if (!value.ok) return err(`resource '${name}': ${value.error}`);
  return toResource(name, head[2]?.trim() ?? defaultRole, value.value);
}

function toResource(name: string, role: string, value: ParsedValue): Result<Resource> {
  const base = { name, role };
  switch (value.type) {
    case "SCALAR":
      return ok(resourceToPostRefinement({ ...base, type: "SCALAR", scalar: { value: value.value } }));
    case "RANGES":
      return ok(resourceToPostRefinement({ ...base, type: "RANGES", ranges: { range: value.ranges } }));
    case "SET":
      return ok(resourceToPostRefinement({ ...base, type: "SET", set: { item: value.items } }));
    default:
      return err(`resource '${name}': expected a number >= 0, [ranges] or {a set}, found '${value.text}'`);
  }
}

function refuseOnCommandLine(resource: Resource): string | undefined {
  const what = isPersistentVolume(resource)
    ? "a persistent volume"
    : isRevocable(resource)
      ? "revocable"
      : isDynamicallyReserved(resource)
        ? "dynamically reserved"
        : undefined;
  return what === undefined ? undefined : `resource '${resource.name}' is ${what}, which is not allowed in an agent's flags`;
}

function conflictingType(resources: Resources): string | undefined {
  const types = new Map<string, string>();
  for (const { name, type } of resources) {
    const known = types.get(name);
    if (known !== undefined && known !== type) return name;
    types.set(name, type);
  }
  return undefined;
}
