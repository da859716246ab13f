import { imageAwareLabel } from "@mesolite/resources";
import type { FrameworkInfo } from "@mesolite/wire";
import type { Root } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Returns the default role, the roles of apps and job runs, and the roles of reservations with a pending cleanup. */
export function wantedRoles(state: MarathonState): readonly string[] {
  const roles = rolesOfApps(state);
  if (state.volumes.cleanups.size === 0) return roles;
  return [...new Set([...roles, ...cleanupRoles(state)])].sort();
}

export function cleanupRoles({ volumes }: MarathonState): readonly string[] {
  return [...volumes.cleanups.values()].map(({ role }) => role);
}

function rolesOfApps({ root, jobs, config }: MarathonState): readonly string[] {
  return [...new Set([config.mesosRole, ...root.tally.roles.keys(), ...jobs.runs.roles()])].sort();
}

/**
 * Returns the roles of apps with `onEveryAgent`.
 * @param ids the apps to consider; pass these, if known, to avoid scanning thousands of apps
 */
export function rolesOnEveryAgent({ apps }: Root, ids: Iterable<string> = apps.keys()): ReadonlySet<string> {
  const roles = new Set<string>();
  for (const id of ids) {
    const app = apps.get(id);
    if (app?.onEveryAgent) roles.add(app.role);
  }
  return roles;
}

export function frameworkInfo(state: MarathonState, roles: readonly string[]): FrameworkInfo {
  const { config } = state;
  const gpus = config.enableFeatures.includes("gpu_resources") ? [{ type: "GPU_RESOURCES" as const }] : [];
  return {
    id: state.frameworkId === undefined ? undefined : { value: state.frameworkId },
    user: config.mesosUser,
    name: config.frameworkName,
    failover_timeout: config.failoverTimeoutSeconds,
    checkpoint: config.checkpoint,
    hostname: config.hostname,
    principal: config.principal,
    webui_url: config.webuiUrl,
    roles,
    labels: { labels: [imageAwareLabel] },
    wants_shutdown_notice: true,
    wants_launch_progress: true,
    capabilities: [
      { type: "MULTI_ROLE" },
      { type: "PARTITION_AWARE" },
      { type: "TASK_KILLING_STATE" },
      { type: "REGION_AWARE" },
      { type: "RESERVATION_REFINEMENT" },
      { type: "SHARED_RESOURCES" },
      ...gpus,
      ...(state.acceptsRevocable ? [{ type: "REVOCABLE_RESOURCES" as const }] : []),
    ],
  };
}
