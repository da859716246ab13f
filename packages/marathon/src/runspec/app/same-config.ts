import { appFields, podFields } from "@mesolite/api";
import { runsSameTasks } from "../fields.ts";
import type { App } from "./app.ts";

/**
 * Returns true if two definitions differ at most in instance count and version. A change between such definitions needs only
 * scaling, not a restart. An absent field equals `undefined`.
 */
export function isSameConfig(a: App, b: App): boolean {
  if (a.pod && b.pod) return runsSameTasks(podFields, a.pod, b.pod);
  return a.pod === b.pod && runsSameTasks(appFields, a, b);
}
