import { appFields, podFields } from "@mesolite/api";
import { runsSameTasks } from "../fields.ts";
import type { App } from "./app.ts";

/** True when everything but scale and version is equal: decides between scaling and restarting. Absent and `undefined` are the same. */
export function isSameConfig(a: App, b: App): boolean {
  if (a.pod && b.pod) return runsSameTasks(podFields, a.pod, b.pod);
  return a.pod === b.pod && runsSameTasks(appFields, a, b);
}
