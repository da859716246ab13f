/** Compares the files and the commit of a release with those that its project records. */
import type { Objection, ProjectSources } from "@mesolite/api";
import { composeFileSpellings, oneLine } from "@mesolite/base";
import { isRemoved } from "../state/project-state.ts";
import type { Rule } from "./reviewed-change.ts";

export const otherSources: Rule = function* ({ state, projects, canView }) {
  const found: Objection[] = [];
  for (const [id, origin] of projects) {
    const project = state.projects.get(id);
    if (!project?.sources || ![id, ...project.services].some(canView)) continue;
    const [before, after] = [project.sources, origin.sources ?? { ...project.sources, files: origin.files }];
    const standard = ({ files }: ProjectSources): string => files.map((file) => composeFileSpellings(file)[0]).join("\n");
    const isMoved = project.revision !== undefined && origin.revision !== undefined && before.directory !== after.directory;
    const differences = [
      isMoved && difference("Directory", [before.directory || "."], [after.directory || "."]),
      standard(before) !== standard(after) && difference("Compose files", before.files, after.files),
      difference("Profiles", before.profiles, after.profiles),
      difference("Env files", before.envFiles, after.envFiles),
    ].filter(Boolean);
    yield 1 + (before.files.length + after.files.length) / 10;
    if (differences.length === 0) continue;
    const text = `${id} is released with other files. ${differences.join(" ")} An apply that names none uses the recorded ones. To change them, use --accept-other-files.`;
    found.push({ code: "otherFiles", id, text, consent: "otherFiles" });
  }
  return found;
};

function difference(subject: string, before: readonly string[], after: readonly string[]): string | undefined {
  if (before.join("\n") === after.join("\n")) return undefined;
  const listed = (names: readonly string[]): string =>
    oneLine(names.map((name) => (name === "-" ? "(outside the checkout)" : name)).join(" + "), 500) || "none";
  return `${subject}: recorded ${listed(before)}, now ${listed(after)}.`;
}

export const outdatedCheckouts: Rule = function* ({ state, projects, canView }) {
  const found: Objection[] = [];
  for (const [id, { revision: own, history = [] }] of projects) {
    const project = state.projects.get(id);
    yield 1;
    // A removed project has no release to undo.
    if (!project || isRemoved(project)) continue;
    const { revision, services } = project;
    if (!revision || ![id, ...services].some(canView) || (own && [own.commit, ...history].includes(revision.commit))) continue;
    const { commit, branch, repository } = revision;
    const place = `${branch ? ` of ${branch}` : ""}${repository && repository !== own?.repository ? ` in ${repository}` : ""}`;
    const remedy = own
      ? "which this checkout lacks, so that release would be undone. Pull or merge the commit"
      : "but Git finds no commit for these files. Apply them from a checkout that Git can read";
    const text = `${id} is at the commit ${oneLine(commit.slice(0, 8) + place, 300)}, ${remedy}, or use --accept-outdated-checkout.`;
    found.push({ code: "outdatedCheckout", id, text, consent: "outdatedCheckout", revision });
  }
  return found;
};
