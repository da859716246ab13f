import type { AppDefinition, PodDefinition } from "@mesolite/api";
import type { App } from "./app/app.ts";
import { appToJson } from "./app/app-json.ts";
import { type Pod, podOf } from "./pod/pod.ts";

/** An app, or the pod that it stands for, as clients read it. */
export function definitionToJson(app: App): AppDefinition | PodDefinition {
  const pod = podOf(app);
  return pod ? podToJson(pod) : appToJson(app);
}

/** A pod as GET /v2/pods/{id} gives it. Marathon leaves out what is empty. */
export function podToJson(pod: Pod): PodDefinition {
  return { ...withoutEmpty(pod), containers: pod.containers.map(withoutEmpty) };
}

/** The caller's result type must make the lists and maps that can be empty optional. */
function withoutEmpty<T extends object>(json: T): T {
  const isEmpty = (value: unknown): boolean => typeof value === "object" && value !== null && Object.keys(value).length === 0;
  return Object.fromEntries(Object.entries(json).filter(([, value]) => !isEmpty(value))) as T;
}
