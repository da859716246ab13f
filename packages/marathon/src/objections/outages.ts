/** The objections that need facts from outside the core: the master's free capacity, and the content of the artifact store. */
import type { AppPlan, MasterProblem, Objection } from "@mesolite/api";
import { isComposeService, type StoredImageName } from "@mesolite/base";
import { isHealthy } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { dataOf } from "../runspec/app/data-mounts.ts";
import { fileBlobsOf } from "../runspec/app/file-blobs.ts";
import { parentId } from "../runspec/path-id.ts";
import { byParent } from "../runspec/root.ts";
import { storedImagesOf } from "../runspec/stored-images.ts";
import type { Sliced } from "../slices.ts";
import type { ReviewedChange } from "./reviewed-change.ts";

export function* outages(
  { state }: ReviewedChange,
  apps: readonly AppPlan[],
  problem: MasterProblem | undefined,
): Sliced<Objection[]> {
  const created = byParent(
    apps.filter(({ change, start }) => change === "create" && start > 0),
    ({ id }) => id,
  );
  const found: Objection[] = [];
  for (const { id, change, start, stop, stopsFirst, outage } of apps) {
    yield 0.1;
    const app = state.root.apps.get(id);
    if (!app || (stop === 0 && !outage)) continue;
    const working = state.instances.countWhere(id, (instance) => isHealthy(instance, false));
    // A plan shows a rename as one app that is removed, and another that is created.
    const mayBeRenamed = change === "remove" && (isComposeService(app) || dataOf(app).length > 0);
    const successors = (mayBeRenamed && created.get(parentId(id))) || [];
    const count = successors.some((one) => one.waiting === one.start) ? working : outage?.instances;
    if (count) {
      const harm = `${count} running ${count === 1 ? "instance" : "instances"}, and the new version cannot run in ${count === 1 ? "its" : "their"} place`;
      const text = `${id}: this would stop ${harm}. Fix the cause that the plan shows, or use --force to accept the downtime.`;
      found.push({ code: "outage", id, text, consent: "downtime" });
    } else if (problem && isTemporary(problem) && working > 0 && ((stopsFirst && start > 0) || successors.length > 0)) {
      const text = `${id} would stop first, and it is unknown whether the new version can run: ${problem.problem}. Try again, or use --force to accept the risk of downtime.`;
      found.push({ code: "placementUnknown", id, text, consent: "downtime" });
    }
  }
  return found;
}

/** Apache Mesos never reports its capacity, and a change that is too large to simulate stays so. */
function isTemporary(problem: MasterProblem): boolean {
  if (problem.code === "badStatus") return problem.status !== 404;
  return problem.code !== "searchLimitReached" && problem.code !== "tooManyRoles";
}

/** Whether the artifact store has an image, or the blob with a path. */
export type HasContent = (content: StoredImageName | string) => boolean;

/** Only a rollback is checked, because the plan of a new release precedes its uploads. */
export function* missingContent({ update, canView }: ReviewedChange, hasContent: HasContent | undefined): Sliced<Objection[]> {
  const { change, isReturn } = update.deployment.plan;
  const found: Objection[] = [];
  if (!isReturn || !hasContent) return found;
  const contentOf = (app: App | null): (StoredImageName | string)[] => (app ? [...storedImagesOf(app), ...fileBlobsOf(app)] : []);
  for (const [id, { before, after }] of Object.entries(change.apps)) {
    yield 0.2;
    const current = new Set(contentOf(before).map((one) => JSON.stringify(one)));
    const missing = contentOf(after).find((one) => !current.has(JSON.stringify(one)) && !hasContent(one));
    if (missing === undefined || !canView(id)) continue;
    const text = `${id}: the cluster no longer has the ${typeof missing === "string" ? "files" : "image"} of that version. Run "mesolite apply" with its source, or use --force to accept the downtime.`;
    found.push({ code: "contentMissing", id, text, consent: "downtime" });
  }
  return found;
}
