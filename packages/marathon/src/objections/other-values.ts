/** Objects if variables would get other values than the stored ones, or than those that another checkout has supplied. */
import type { LocalValue, Objection, ProjectOrigin } from "@mesolite/api";
import { differencesOf } from "../dry-run/differences.ts";
import { forbidden } from "../permissions/permissions.ts";
import { currentHistoryOf } from "../secrets/keep-variables.ts";
import { suppliersOf, suppliesVariables, unknownValues } from "../secrets/suppliers.ts";
import type { Sliced } from "../slices.ts";
import type { ReviewedChange, Rule } from "./reviewed-change.ts";
import { removedFromFile, touches } from "./variables.ts";

const consent = "otherValues";

export const otherValues: Rule = function* (change) {
  const { state, update, projects, principal } = change;
  const found: Objection[] = [];
  for (const [id, origin] of projects) {
    const { differingVariables: differing = [], overriddenVariables: overridden = [] } = origin;
    if (differing.length > 0) {
      const text = `${id} has another stored value for ${listOf(differing)} than your shell or --env-file. To deploy the stored values, unset yours. To change a stored value, run "mesolite env set NAME -p ${id}".`;
      found.push({ code: "variableDiffers", id, text });
    }
    // The objection would confirm a guess of a value.
    if (forbidden(state, { principal }, "update_apps", id)) continue;
    const supply = { id, origin, principal };
    const suppliers = suppliersOf(state, supply);
    const stored = currentHistoryOf(state, id).variables;
    // A .env that contradicts the stored variables may be for development, whichever checkout has it.
    const isSupplier = overridden.length === 0 && suppliesVariables(supply, suppliers);
    // A project that has stored variables, but no record, may never have been released with a local .env.
    if (isSupplier && (suppliers.values || stored.size === 0)) continue;
    const names = yield* changedVariables(change, origin, suppliers.values, stored);
    if (names.size === 0) continue;
    const reason =
      overridden.length > 0
        ? `which stores another ${listOf(overridden)} than your .env has`
        : "whose values came from elsewhere";
    const text = `Your env files would change ${listOf([...names])} in ${id}, ${reason}. Store the project's values with "mesolite env import", and ignore a development .env with --env-file /dev/null. To deploy your values, add --accept-other-values.`;
    found.push({ code: "variableDiffers", id, text, consent });
  }
  for (const [id, names] of update.outdatedVariables) {
    const text = `${id} would return to an earlier value of ${listOf(names)}, because the current release lacks the settings that use it. Apply the earlier files instead. To use the earlier value, add --accept-other-values.`;
    found.push({ code: "variableDiffers", id, text, consent });
  }
  return found;
};

/** Returns the variables that the env files of a release add, change or lack. */
function* changedVariables(
  change: ReviewedChange,
  { services, localValues = [] }: ProjectOrigin,
  recorded: readonly LocalValue[] | undefined,
  stored: ReadonlyMap<string, unknown>,
): Sliced<ReadonlySet<string>> {
  const names = new Set(recorded && unknownValues(localValues, recorded).map(({ name }) => name));
  const local = new Set(localValues.flatMap(({ name, isCommitted }) => (isCommitted ? [] : name)));
  for (const [id, { inputs }] of Object.entries(services)) {
    const { before, after } = change.update.deployment.plan.change.apps[id] ?? {};
    if (!before || !after) continue;
    const differences = recorded ? [] : differencesOf(before, after);
    for (const { kind, name, state, fields } of inputs) {
      if (recorded && kind === "file" && state !== "unset")
        for (const one of removedFromFile(change, id, name, stored)) names.add(one);
      // Without a record, the only evidence is that a field changes which depends on a local value.
      for (const { path } of differences) {
        const variable = kind === "file" ? path.slice("/env/".length) : name;
        if (local.has(variable) && touches(fields, path)) names.add(variable);
        yield 0.01 + fields.length / 100;
      }
      yield kind === "file" ? 1 + (recorded?.length ?? 0) / 100 : 0.1;
    }
  }
  return names;
}

function listOf(names: readonly string[]): string {
  return `${names.slice(0, 10).join(", ")}${names.length > 10 ? ` and ${names.length - 10} more` : ""}`;
}
