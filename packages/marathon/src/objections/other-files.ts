/** Protects a group from files that did not deploy it. The name of a project often comes from a directory, and can match by accident. */
import type { Objection, ProjectOrigin } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { dataOf, isShownBy } from "../runspec/app/data-mounts.ts";
import { parentId } from "../runspec/path-id.ts";
import { ownAppsOf, type RootDraft } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { serviceDataOf, type ServiceSource } from "../state/service-origins.ts";
import type { Projects, ReviewedChange, Rule } from "./reviewed-change.ts";

export const foreignMembers: Rule = function* ({ state, projects, canView }) {
  const found: Objection[] = [];
  for (const id of projects.keys()) {
    const [first, ...more] = ownAppsOf(state.root, id).filter((app) => parentId(app.id) !== id || !isComposeService(app));
    yield state.root.apps.size / 100;
    if (!first) continue;
    const others = `${canView(first.id) ? first.id : "an app"}${more.length === 0 ? ", which is" : ` and ${more.length} more, which are`}`;
    const text = `The project would replace or remove ${others} not from this Compose project. Set another "name" in the file, or move the apps out of the group ${id}.`;
    found.push({ code: "notFromProject", id, text });
  }
  return found;
};

export const servicesFromOtherFiles: Rule = function* (change) {
  const { state, update, projects } = change;
  const found: Objection[] = [];
  for (const [groupId, origin] of projects) {
    const deployed = ownAppsOf(state.root, groupId).filter(isComposeService);
    const kinship = kinshipOf(change, deployed, groupId, origin);
    yield deployed.length + state.root.apps.size / 100;
    for (const { id } of deployed) {
      const after = update.deployment.plan.change.apps[id]?.after;
      const file = state.origins.get(id)?.source?.file;
      const isOtherFile = file !== undefined && !origin.files.includes(file);
      if (after === undefined || (after ? kinship !== "other" : kinship === "same" && !isOtherFile)) continue;
      const verb = after ? "replace" : "remove";
      const keep = isOtherFile && !after ? `also name that file with "-f ${file}", or give` : "give";
      const text = `${id} would be ${verb}d, but it was deployed from ${isOtherFile ? file : "another directory or file"}. To keep it, ${keep} this project another name with --project-name. To ${verb} it, use --remove-orphans.`;
      found.push({ code: "serviceFromOtherFiles", id, text, consent: "removal" });
    }
  }
  return found;
};

export function isSameCheckout({ checkouts, repositories }: ServiceSource, { checkout, repository }: ProjectOrigin): boolean {
  return checkout.some((id) => checkouts.includes(id)) || (repository !== undefined && repositories.includes(repository));
}

/** Decides whether a request comes from a checkout of the deployed project. */
function kinshipOf(
  { state, update }: ReviewedChange,
  deployed: readonly App[],
  groupId: string,
  origin: ProjectOrigin,
): "same" | "other" | "unknown" {
  const sources = deployed.flatMap(({ id }) => state.origins.get(id)?.source ?? []);
  if (sources.some((source) => isSameCheckout(source, origin))) return "same";
  const defined = ownAppsOf(update.after, groupId);
  const staying = deployed.filter(({ id }) => update.after.apps.has(id));
  const keepsProgram = staying.some(
    (app) => serviceDataOf(app).program === serviceDataOf(update.after.apps.get(app.id)!).program,
  );
  const isOtherRepository = origin.repository !== undefined && sources.some(({ repositories }) => repositories.length > 0);
  const isNamed = origin.namedBy !== "directory";
  if (isOtherRepository) return isNamed ? "unknown" : "other";
  if (!isNamed && sources.length > 0) {
    if (!keepsProgram) return "other";
    return defined.some(({ id }) => update.deployment.plan.change.apps[id]) ? "unknown" : "same";
  }
  return keepsProgram || deployed.some((app) => sharesData(app, defined)) ? "same" : "unknown";
}

function sharesData(app: App, others: readonly App[]): boolean {
  const written = others.flatMap(dataOf).filter(({ isWritable }) => isWritable);
  return dataOf(app).some((mount) => mount.isWritable && isShownBy(written, mount));
}

/**
 * Leaves the services from other Compose files of the same directory running, as Compose does. A service whose data a new one
 * would write to may have been renamed along with its file, so it becomes an objection instead.
 * @returns their IDs
 */
export function* keepOrphans({ origins, root }: MarathonState, draft: RootDraft, projects: Projects): Sliced<readonly string[]> {
  const kept: string[] = [];
  for (const [groupId, origin] of projects) {
    const added = Object.keys(origin.services).flatMap((id) => (root.apps.has(id) ? [] : (draft.apps.whole.get(id) ?? [])));
    for (const { id, source } of origins.ofGroup(groupId)) {
      const app = root.apps.get(id);
      if (!app || !source || draft.apps.whole.has(id) || origin.files.includes(source.file)) continue;
      yield 1 + added.length / 10;
      if (!isSameCheckout(source, origin) || sharesData(app, added)) continue;
      draft.apps.set(id, app);
      kept.push(id);
    }
  }
  return kept;
}
