import { validateApp } from "../runspec/app/validate-app.ts";
import { validatePod } from "../runspec/pod/validate-pod.ts";
import { namedSecrets } from "../runspec/secret-uses.ts";
import type { App } from "../runspec/app/app.ts";
import type { OldApps } from "./old-apps.ts";
import type { OldRoot } from "./old-roots.ts";
import type { OldNode } from "./old-storage.ts";
import type { ImportWarning } from "./import-warning.ts";

/** Warns about current apps that cannot be read, or that would fail validation if a client submitted them. */
export function warnAboutApps(present: OldRoot, apps: OldApps, warnings: ImportWarning[]): void {
  for (const reference of present.apps) {
    const app = apps.at(reference);
    if (typeof app === "string")
      warnings.push({ kind: "lost", about: reference.id, text: `cannot read the app definition: ${app}` });
    else warnings.push(...warningsFor(app));
  }
}

/**
 * Matches the paths of the fields that affect tasks. If such a field fails validation, new tasks would be launched without that
 * setting. Validation errors in other fields matter only when a client submits the definition.
 */
const partsOfTasks = /^\/(env|environment|container|containers|linuxInfo|networks|volumes)\b/;

function warningsFor(app: App): ImportWarning[] {
  const names = namedSecrets(app);
  const secrets: ImportWarning[] = names.map((name) => ({
    kind: "differs",
    about: app.id,
    text: `new tasks will not launch until the secret ${name} is set: mesolite secret set ${name}`,
  }));
  const rules = { enableFeatures: ["gpu_resources"], defaultRole: app.role };
  const violations = app.pod ? validatePod(app, app.pod, rules) : validateApp(app, rules);
  const problems = violations.map(({ path, errors }): ImportWarning => ({
    kind: partsOfTasks.test(path) ? "lacks" : "differs",
    about: app.id,
    text: `${path}: ${errors.join("; ")}`,
  }));
  return [...secrets, ...problems];
}

const known: ReadonlySet<string> = new Set([
  "apps",
  "deployment",
  "framework-id",
  "group",
  "instance",
  "pods",
  "runtime-configuration", // A pending backup or restore for the next leader.
  "task", // A leftover from before Marathon 1.4, which replaced tasks with instances.
  "taskFailures",
]);

/** Warns about unrecognized ZooKeeper nodes, so that the operator knows that they are not imported. */
export function warnAboutCategories(nodes: readonly OldNode[], warnings: ImportWarning[]): void {
  const others = new Set(nodes.filter(({ category }) => !known.has(category)).map(({ category }) => category));
  for (const category of others)
    warnings.push({ kind: "lost", about: category, text: "these ZooKeeper nodes are not recognized" });
}
