/** Protects the values that services get from variables and env files: they must not vanish, and plans must not show them. */
import type { Difference, Objection, ServiceInput } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { differencesOf } from "../dry-run/differences.ts";
import type { App } from "../runspec/app/app.ts";
import { textsOf } from "../runspec/app/map-texts.ts";
import { parentId } from "../runspec/path-id.ts";
import { currentHistoryOf } from "../secrets/keep-variables.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ReviewedChange, Rule } from "./reviewed-change.ts";

export const unsetVariables: Rule = function* (change) {
  const { state, update, projects } = change;
  const found: Objection[] = [];
  for (const [groupId, { services }] of projects) {
    const stored = currentHistoryOf(state, groupId).variables;
    const missing = { variable: new Set<string>(), file: new Set<string>() };
    const known = state.origins.ofGroup(groupId).flatMap(({ source }) => source?.inputs ?? []);
    const setInProject = new Set(known.flatMap((input) => (input.state === "set" ? input.name : [])));
    for (const [id, { inputs }] of Object.entries(services)) {
      const { before, after } = update.deployment.plan.change.apps[id] ?? {};
      if (!after) continue;
      const recorded = new Map(state.origins.get(id)?.source?.inputs.map((input) => [input.name, input.state]));
      const lost = before ? differencesOf(before, after).filter((one) => one.before !== undefined && one.before !== "") : [];
      // Without a record, the only evidence is that a value changes which depends on the input.
      const losesValue = ({ kind, fields }: ServiceInput): boolean =>
        lost.some(({ path, after: value }) =>
          kind === "file" ? touches(["/env"], path) && value === undefined : touches(fields, path),
        );
      for (const input of inputs.filter((one) => one.state === "unset")) {
        const was = recorded.get(input.name);
        // The stored variables can have taken the place of `.env`.
        const isLost =
          input.name === ".env" && stored.size > 0
            ? removedFromFile(change, id, input.name, stored).length > 0
            : was
              ? was === "set"
              : setInProject.has(input.name) || losesValue(input);
        if (isLost) missing[input.kind].add(input.name);
        yield 0.1 + lost.length / 100;
      }
      yield 1;
    }
    const [first, ...more] = missing.variable;
    const names = [...missing.variable].join(", ");
    const texts = [...missing.file].map(
      (file) =>
        `${groupId} was deployed with the variables of ${file}, which is missing here. Restore the file, or create an empty one to deploy without them.`,
    );
    if (first !== undefined)
      texts.push(
        `${groupId} would lose the ${more.length > 0 ? `values of ${names}, which are` : `value of ${names}, which is`} not set here. Provide the project's .env file, name it with --env-file, or store it with "mesolite env import". To deploy without a value, set the variable to empty, as in "${first}= mesolite apply".`,
      );
    for (const text of texts) found.push({ code: "variableUnset", id: groupId, text });
  }
  return found;
};

/**
 * Returns the environment variables that a service has from a file of `env_file`, and would lose.
 * @param stored includes the deleted variables, which are meant to vanish
 */
export function removedFromFile(
  { state, update }: ReviewedChange,
  id: string,
  file: string,
  stored: ReadonlyMap<string, unknown>,
): readonly string[] {
  const { before, after } = update.deployment.plan.change.apps[id] ?? {};
  if (!before || !after) return [];
  const recorded = state.projects.get(parentId(id))?.suppliers?.values;
  const fields = new Set(
    recorded?.flatMap(({ name, envFile }) => (envFile === file ? `/env/${name}` : [])) ??
      state.origins.get(id)?.source?.maskedFields,
  );
  return Object.keys(before.env).filter(
    (name) => fields.has(`/env/${name}`) && !Object.hasOwn(after.env, name) && !stored.has(name),
  );
}

/** Returns the fields of a service that have, or have had, a value from a variable. */
export function maskedFieldsOf(state: MarathonState, app: App, inputs: readonly ServiceInput[]): readonly string[] {
  // The source of a value that was deployed without a record is unknown.
  const unknown = Object.keys(state.root.apps.get(app.id)?.env ?? {}).flatMap((key) => (key in app.env ? [] : `/env/${key}`));
  const earlier = state.origins.get(app.id)?.source?.maskedFields ?? [...unknown, ...fieldsOfRemoved(state, app)];
  return [...new Set([...inputs.flatMap(({ fields }) => fields), ...earlier])];
}

/** The record of a service ends with its removal, but a rollback can still return to its definitions from before that. */
function fieldsOfRemoved({ root, releases }: MarathonState, app: App): readonly string[] {
  if (root.apps.has(app.id)) return [];
  const texts = textsOf(app);
  return releases
    .of(parentId(app.id))
    .flatMap(({ content }) => content.apps.filter(({ id }) => id === app.id))
    .flatMap((earlier) => [...textsOf(earlier)].flatMap(([path, text]) => (texts.get(path) === text ? [] : path)));
}

export function masked(
  { state, update, projects }: ReviewedChange,
  id: string,
  differences: readonly Difference[],
): readonly Difference[] {
  const app = update.after.apps.get(id);
  if (!app || !isComposeService(app)) return differences;
  const inputs = projects.get(parentId(id))?.services[id]?.inputs ?? [];
  const fields = [...maskedFieldsOf(state, app, inputs), ...(state.origins.get(id)?.source ? [] : ["/env"])];
  const mask = (value: unknown): unknown => (value === undefined || value === "" ? value : "***");
  return differences.map((one) =>
    touches(fields, one.path) ? { ...one, before: mask(one.before), after: mask(one.after), isMasked: true } : one,
  );
}

export function touches(fields: readonly string[], path: string): boolean {
  const contains = (outer: string, inner: string): boolean =>
    inner.startsWith(outer) && /^($|[/(])/.test(inner.slice(outer.length));
  return fields.some((field) => contains(field, path) || contains(path, field));
}
