import { decodeUtf8 } from "@mesolite/wire";
import { defaultConfig } from "../config.ts";
import type { App } from "../runspec/app/app.ts";
import { isSameConfig } from "../runspec/app/same-config.ts";
import { podAsApp } from "../runspec/pod/pod-as-app.ts";
import { newPod, readRawPod } from "../runspec/pod/read-pod.ts";
import type { OldDefaults } from "./old-app.ts";

/**
 * Reads a pod from Apache Marathon's store, which uses the JSON of the REST API.
 * @param before the previous version, which is needed because a pod does not record when its configuration last changed
 * @throws Error if the bytes are not a valid pod
 */
export function readOldPod(bytes: Uint8Array, version: string, defaults: OldDefaults, before: App | undefined): App {
  const raw = readRawPod(JSON.parse(decodeUtf8(bytes)));
  if (!raw.ok) throw new Error(raw.error.violations.map(({ path, errors }) => `${path}: ${errors.join(", ")}`).join("; "));
  const { role: mesosRole, defaultNetworkName } = defaults;
  const pod = newPod(raw.value, "/", { ...defaultConfig, mesosRole, defaultNetworkName }, version, new Map());
  const app = podAsApp(pod, { lastScalingAt: version, lastConfigChangeAt: version });
  if (!before || !isSameConfig(before, app)) return app;
  return podAsApp(pod, { lastScalingAt: version, lastConfigChangeAt: before.versionInfo.lastConfigChangeAt });
}
