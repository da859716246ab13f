import type { AppPlan, Plan } from "@mesolite/api";

/**
 * Returns the lines of an error message if a change would stop working instances that it cannot replace, and otherwise none.
 * @param newSecrets the names of the secrets that are stored before the change is made
 */
export function outageErrors({ apps }: Pick<Plan, "apps">, newSecrets: ReadonlySet<string> = new Set()): readonly string[] {
  const blockedGroups = new Set(apps.filter(isNewAndBlocked).map(groupOf));
  const lines = apps.flatMap((app) => {
    // The plan shows a renamed service as one app that is removed, and another that is created.
    const mayBeRenamed = app.change === "remove" && app.stop > 0 && app.volumes?.length && blockedGroups.has(groupOf(app));
    const { id } = app;
    const outage: AppPlan["outage"] = mayBeRenamed ? { instances: app.stop } : app.outage;
    if (!outage || outage.secrets?.every((name) => newSecrets.has(name))) return [];
    const instances = `${outage.instances} running ${outage.instances === 1 ? "instance" : "instances"}`;
    return `${id}: this would stop ${instances}, and the new version cannot run in ${outage.instances === 1 ? "its" : "their"} place.`;
  });
  return lines.length === 0
    ? []
    : [...lines, "Nothing was changed. Fix the cause that the plan shows, or use --force to accept the downtime."];
}

/** Missing secrets do not count, because `apply` may be about to store them. */
function isNewAndBlocked({ change, start, waiting, causes = [] }: AppPlan): boolean {
  return change === "create" && start > 0 && waiting === start && !causes.some(({ kind }) => kind === "waitsForSecrets");
}

function groupOf({ id }: AppPlan): string {
  return id.slice(0, id.lastIndexOf("/"));
}
