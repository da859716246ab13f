import type { MarathonState } from "@mesolite/marathon";

const listFields = ["definitions", "apps", "pods", "groups", "ids", "appIds", "names"];
/** The body has not been validated yet. */
const maxItems = 1_000;

/** Returns the apps, pods, groups, jobs, tasks and earlier values that a change names in its body, or through the ID of a deployment. */
export function auditSubjects(state: MarathonState, path: string, body: unknown): string[] {
  const deployment = state.deployments.get(/\/deployments\/([^/]+)/.exec(path)?.[1] ?? "");
  if (deployment) return [...new Set(deployment.plan.steps.flatMap(({ actions }) => actions.map(({ app }) => app)))];
  if (typeof body !== "object" || /\/secrets\b/.test(path)) return [];
  const items: unknown[] = [body];
  const subjects: unknown[] = [];
  for (const item of items) {
    const fields = Object(item) as Readonly<Record<string, unknown>>;
    const nested: unknown[] = Array.isArray(item) ? item : listFields.map((name) => fields[name]).filter(Boolean);
    items.push(...nested.slice(0, maxItems - items.length));
    subjects.push(item, fields["id"], fields["target"], fields["project"]);
  }
  return [...new Set(subjects.filter((subject) => typeof subject === "string"))];
}
