import { appFields, podFields } from "@mesolite/api";
import { isSame, runsSameTasks } from "../fields.ts";
import type { App } from "./app.ts";

/**
 * Returns true if two definitions differ at most in instance count, traffic settings and version. A change between such
 * definitions needs no restart. An absent field equals `undefined`.
 */
export function isSameConfig(a: App, b: App): boolean {
  if (a.pod && b.pod) return runsSameTasks(podFields, a.pod, b.pod);
  return a.pod === b.pod && runsSameTasks(appFields, a, b);
}

/** Compares the settings that `isSameConfig` ignores, because Marathon applies them to running tasks. */
export function hasSameLiveSettings(a: App, b: App): boolean {
  return a.instances === b.instances && a.drainSeconds === b.drainSeconds && isSame(a.expose, b.expose);
}
