/** Finds an access rule that is misspelled, misplaced or without a value. To ignore it like other such fields would publish a private app. */
import { accessRuleNames } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { readRawApp } from "../runspec/app/read-app.ts";
import { absoluteId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Also matches the names that nginx and Traefik use. */
export const accessWord = /auth|atuh|al+ow|deny|(white|black|block)_?list|passw|middleware/i;
const ruleNames: readonly string[] = accessRuleNames;

/** Limits the recursion that resolves an ID. */
const maxDepth = 100;

interface LostRule {
  /** The name of the field. */
  readonly name: string;
  readonly problem: string;
  /** A field without a value gets no warning, so it is never accepted. */
  readonly isEmpty?: true;
}

/**
 * @param body a definition, a group, a release, or a list of those
 * @param pathId the ID in the request's path
 */
export function lostAccessRuleError(state: MarathonState, body: unknown, pathId = ""): string | undefined {
  const pending = [{ value: body, base: (): string => "/", depth: 0 }];
  for (let next = pending.pop(); next; next = pending.pop()) {
    const { value, base, depth } = next;
    if (Array.isArray(value)) for (const item of value) pending.push({ value: item, base, depth });
    else if (isObject(value)) {
      const given = typeof value["id"] === "string" ? value["id"] : "";
      const id = (): string => absoluteId((value === body && pathId) || given, base());
      const rules = lostRulesOf(value);
      const lost =
        rules.length === 0 || depth > maxDepth ? rules[0] : firstNewUse(state, id(), rules, value["expose"], base() !== "/");
      if (lost) return `${given && `${given.slice(0, 200)}: `}${lost.problem}, so the route would be open to everyone`;
      for (const key of ["apps", "groups", "definitions"]) pending.push({ value: value[key], base: id, depth: depth + 1 });
    }
  }
  return undefined;
}

function lostRulesOf(definition: Readonly<Record<string, unknown>>): readonly LostRule[] {
  if (!definition["expose"]) return [];
  const found: LostRule[] = ruleNames
    .filter((name) => name in definition)
    .map((name) => ({ name, problem: `"${name}" is outside "expose"` }));
  for (const entry of [definition["expose"]].flat().filter(isObject))
    for (const [name, value] of Object.entries(entry))
      if (ruleNames.includes(name)) {
        if (value === null) found.push({ name, problem: `"${name}" in "expose" has no value`, isEmpty: true });
      } else if (name.length < 40 && accessWord.test(name))
        found.push({ name, problem: `"${name}" in "expose" is not one of the access rules (${ruleNames.join(", ")})` });
  return found;
}

/** A definition that was accepted with a warning about such a field stays valid while it opens nothing more. */
function firstNewUse(
  state: MarathonState,
  id: string,
  rules: readonly LostRule[],
  expose: unknown,
  isInGroup: boolean,
): LostRule | undefined {
  const [app, sent] = [state.root.apps.get(id), readRawApp({ expose })];
  if (!app || !sent.ok || !isSameJson(sent.value.expose, (app.pod ?? app).expose)) return rules[0];
  // Until `accessRulesCheckedAfter`, no warning was kept for the apps of a group, or after an app was scaled.
  const { lastConfigChangeAt, lastScalingAt } = app.versionInfo;
  if (lastConfigChangeAt <= state.accessRulesCheckedAfter && (isInGroup || lastScalingAt > lastConfigChangeAt))
    return rules.find(({ isEmpty }) => isEmpty);
  const warnings = state.unknownFields.get(id)?.texts ?? [];
  return rules.find(({ name }) => !warnings.some((text) => text.includes(`/${name} is ignored`)));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
