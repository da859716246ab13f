/** Finds a new project that is a deployed or removed one under another name, and would start without its data. */
import type { Objection, ProjectOrigin } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { type DataMount, isShownBy } from "../runspec/app/data-mounts.ts";
import { parentId } from "../runspec/path-id.ts";
import { appsWithin, byParent } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import { type ServiceData, serviceDataOf, type ServiceSource } from "../state/service-origins.ts";
import { holdsData, likenessOf, volumesOf } from "./hidden-data.ts";
import { isSameCheckout } from "./other-files.ts";
import { lastSegmentOf, type ReviewedChange, type Rule } from "./reviewed-change.ts";

export const renamedProjects: Rule = function* (change) {
  const { state, update, projects } = change;
  const found: Objection[] = [];
  for (const [id, origin] of projects) {
    if (origin.expiresInSeconds || appsWithin(state.root, id).length > 0) continue;
    const services = appsWithin(update.after, id).map(serviceDataOf);
    const mounts = services.flatMap((service) => service.mounts);
    const empty = mounts.filter(
      (mount) => (mount.kind === "named" || mount.kind === "instance") && volumesOf(state, mount).length === 0,
    );
    if (empty.length === 0) continue;
    const isLeft = (mount: DataMount): boolean =>
      volumesOf(state, mount).length > 0 && holdsData(state, mount) && !isShownBy(mounts, mount);
    for (const [otherId, others] of yield* neighbours(change, id)) {
      yield others.length;
      const left = others.filter((other) => other.mounts.some(isLeft));
      // Staging runs the same services beside production. Another project's services probably mean to share the volume.
      const isCopied = (other: ServiceData): boolean =>
        state.root.apps.has(other.id) && update.after.apps.has(`${id}/${lastSegmentOf(other.id)}`);
      if (origin.namedBy === "command" && left.some(isCopied)) continue;
      const fixed = origin.fixedVolumes.find(
        (name) =>
          empty.some(({ source }) => source === `${id}/${name}`) &&
          left.some((other) => other.mounts.some(({ source }) => source === `${otherId}/${name}`)),
      );
      const isRenamed = left.some((other) => {
        const source = state.origins.get(other.id)?.source;
        const isSameProject = source ? isSameSource(source, origin) : shapeOf(others) === shapeOf(services);
        return origin.namedBy !== "command" && isSameProject && services.some((service) => likenessOf(service, other) > 0);
      });
      if (!isRenamed && fixed === undefined) continue;
      const separate = fixed === undefined ? `name it with "--project-name ${lastSegmentOf(id)}"` : "use --accept-data-loss";
      const share = fixed === undefined ? "" : ` To share the volume ${fixed}, give it "name: ${otherId}/${fixed}".`;
      const text = `${id} would start with empty volumes, because its data belongs to the project ${otherId}. To update that project, set "name: ${lastSegmentOf(otherId)}" in the file.${share} To create a separate project, ${separate}.`;
      found.push({ code: "projectRenamed", id, text, consent: "dataLoss" });
      break;
    }
  }
  return found;
};

/** Returns the visible services of the projects beside a group, except for those that the request also applies. */
function* neighbours(
  { state, projects, canView }: ReviewedChange,
  groupId: string,
): Sliced<ReadonlyMap<string, readonly ServiceData[]>> {
  const isNeighbour = (id: string): boolean =>
    parentId(parentId(id)) === parentId(groupId) && !projects.has(parentId(id)) && canView(id);
  const services: ServiceData[] = [];
  for (const app of state.root.apps.values()) {
    if (isComposeService(app) && isNeighbour(app.id)) services.push(serviceDataOf(app));
    yield 0.05;
  }
  for (const { id, removed } of state.origins.all()) {
    if (removed && !state.root.apps.has(id) && isNeighbour(id)) services.push(removed);
    yield 0.05;
  }
  return byParent(services, ({ id }) => id);
}

/** A project whose name was on the command line is one of several deliberate copies. */
function isSameSource(source: ServiceSource, origin: ProjectOrigin): boolean {
  return source.namedBy !== "command" && origin.files.includes(source.file) && isSameCheckout(source, origin);
}

/** Identifies a project whose source is unknown. */
function shapeOf(services: readonly ServiceData[]): string {
  return services
    .flatMap(({ id, program, mounts }) => mounts.map(({ path }) => `${lastSegmentOf(id)} ${program} ${path}`))
    .sort()
    .join();
}
