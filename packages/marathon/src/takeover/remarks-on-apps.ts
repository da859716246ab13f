import { validateApp } from "../runspec/app/validate-app.ts";
import { validatePod } from "../runspec/pod/validate-pod.ts";
import { namedSecrets } from "../runspec/secret-uses.ts";
import type { App } from "../runspec/app/app.ts";
import type { OldApps } from "./old-apps.ts";
import type { OldRoot } from "./old-roots.ts";
import type { OldNode } from "./old-storage.ts";
import type { Remark } from "./remark.ts";

/** What of the present apps can't be read, or would not be accepted from a client. */
export function remarkOnApps(present: OldRoot, apps: OldApps, remarks: Remark[]): void {
  for (const reference of present.apps) {
    const app = apps.at(reference);
    if (typeof app === "string")
      remarks.push({ kind: "lost", about: reference.id, text: `cannot read the app definition: ${app}` });
    else remarks.push(...remarksOn(app));
  }
}

/**
 * Parts of a definition that its next tasks would be without. The other rules are for who writes
 * definitions, and harm no task.
 */
const partsOfTasks = /^\/(env|environment|container|containers|linuxInfo|networks|volumes)\b/;

function remarksOn(app: App): Remark[] {
  const names = namedSecrets(app);
  const secrets: Remark[] = names.map((name) => ({
    kind: "differs",
    about: app.id,
    text: `new tasks will not launch until the secret ${name} is set: mesolite secret set ${name}`,
  }));
  const rules = { enableFeatures: ["gpu_resources"], defaultRole: app.role };
  const violations = app.pod ? validatePod(app, app.pod, rules) : validateApp(app, rules);
  const problems = violations.map(({ path, errors }): Remark => ({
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
  "runtime-configuration", // Of a backup that is to be made, or restored, by the next leader.
  "task", // Left over from before 1.4: instances have taken their place.
  "taskFailures",
]);

/** Whoever has written more there should know that nobody has read it. */
export function remarkOnCategories(nodes: readonly OldNode[], remarks: Remark[]): void {
  const others = new Set(nodes.filter(({ category }) => !known.has(category)).map(({ category }) => category));
  for (const category of others)
    remarks.push({ kind: "lost", about: category, text: "these ZooKeeper nodes are not recognized" });
}
