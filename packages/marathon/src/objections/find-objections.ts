/** The rules that need only Marathon's state. They run in every dry run, and again when an enforced change commits. */
import type { Objection } from "@mesolite/api";
import type { Query } from "../messages.ts";
import type { Refusal } from "../refusal.ts";
import { addedExpiries } from "./added-expiry.ts";
import { databaseVersions } from "./database-versions.ts";
import { hiddenData } from "./hidden-data.ts";
import { lostFiles } from "./lost-files.ts";
import { openedAccess } from "./opened-access.ts";
import { foreignMembers, servicesFromOtherFiles } from "./other-files.ts";
import { otherSources, outdatedCheckouts } from "./other-sources.ts";
import { otherValues } from "./other-values.ts";
import { renamedProjects } from "./renamed-project.ts";
import type { Rule } from "./reviewed-change.ts";
import { unsetVariables } from "./variables.ts";

const rules: readonly Rule[] = [
  // An old commit, a wrong file or a missing variable often causes the other objections, so these come first.
  outdatedCheckouts,
  otherSources,
  otherValues,
  unsetVariables,
  foreignMembers,
  servicesFromOtherFiles,
  renamedProjects,
  databaseVersions,
  hiddenData,
  lostFiles,
  addedExpiries,
  openedAccess,
];

export const findObjections: Rule = function* (change) {
  const found: (readonly Objection[])[] = [];
  for (const rule of rules) found.push(yield* rule(change));
  const text = "The change would harm an app that is not visible to this caller.";
  const isVisible = (id: string): boolean => change.canView(id) || change.projects.has(id);
  return found.flat().map((objection) => (isVisible(objection.id) ? objection : { ...objection, id: "/", text }));
};

/** Returns the rejection of an enforced change, or undefined if its request accepts all objections. */
export function refusalOf(all: readonly Objection[], query: Query): Refusal | undefined {
  const objections = all.filter(({ consent }) => consent === undefined || !query["accept"]?.includes(consent));
  return objections.length > 0 ? { kind: "changeRefused", objections } : undefined;
}
