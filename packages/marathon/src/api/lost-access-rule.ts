/** Finds an access rule that is misspelled, misplaced or without a value. To ignore it like other such fields would publish a private app. */
import { accessRuleNames } from "@mesolite/api";

/** Also matches the names that nginx and Traefik use. */
const accessWord = /auth|atuh|al+ow|deny|(white|black|block)_?list|passw|middleware/i;
const ruleNames: readonly string[] = accessRuleNames;

/** @param body a definition, a group, a release, or a list of those */
export function lostAccessRuleError(body: unknown): string | undefined {
  const pending = [body];
  while (pending.length > 0) {
    const next = pending.pop();
    if (Array.isArray(next)) for (const item of next) pending.push(item);
    else if (isObject(next)) {
      const problem = problemOf(next);
      if (problem !== undefined)
        return `${typeof next["id"] === "string" ? `${next["id"].slice(0, 200)}: ` : ""}${problem}, so the route would be open to everyone`;
      pending.push(next["apps"], next["groups"], next["definitions"]);
    }
  }
  return undefined;
}

function problemOf(definition: Readonly<Record<string, unknown>>): string | undefined {
  if (!definition["expose"]) return undefined;
  const misplaced = ruleNames.find((name) => name in definition);
  if (misplaced) return `"${misplaced}" is outside "expose"`;
  for (const entry of [definition["expose"]].flat().filter(isObject)) {
    const empty = ruleNames.find((name) => entry[name] === null);
    if (empty) return `"${empty}" in "expose" has no value`;
    const unknown = Object.keys(entry).find((name) => name.length < 40 && accessWord.test(name) && !ruleNames.includes(name));
    if (unknown) return `"${unknown}" in "expose" is not one of the access rules (${ruleNames.join(", ")})`;
  }
  return undefined;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
