import type { App } from "../runspec/app/app.ts";
import { inCurrentFormat } from "../runspec/app/read-app.ts";
import { isSameConfig, backupsOf } from "../runspec/app/same-config.ts";
import type { Pod } from "../runspec/pod/pod.ts";
import { inRole } from "../runspec/team-role.ts";

/**
 * Whether two definitions differ only in instance count, resources, role, traffic and rollout settings. A difference in any other
 * field counts as a change to the code that runs, so fields that are added later are covered by default.
 */
export function runsSameCode(before: App, changed: App): boolean {
  if (backupCommandsOf(before) !== backupCommandsOf(changed)) return false;
  const after = inRole(changed, before.role);
  const resized = after.pod && before.pod ? { ...after, pod: podSizedAs(after.pod, before.pod) } : appSizedAs(after, before);
  return isSameConfig(before, resized) || isSameConfig(inCurrentFormat(before), inCurrentFormat(resized));
}

/** These commands run in the containers, although changing them restarts nothing. */
function backupCommandsOf(app: App): string {
  return JSON.stringify(backupsOf(app).map(({ before, after }) => [before, after]));
}

const sizeAndRolloutFields = [
  "cpus",
  "mem",
  "disk",
  "gpus",
  "networkBandwidth",
  "resourceLimits",
  "executorResources",
  "backoffSeconds",
  "backoffFactor",
  "maxLaunchDelaySeconds",
  "upgradeStrategy",
  "unreachableStrategy",
  "killSelection",
  "taskKillGracePeriodSeconds",
  "dependencies",
] as const satisfies readonly (keyof App)[];

function appSizedAs(app: App, model: App): App {
  return { ...app, ...Object.fromEntries(sizeAndRolloutFields.map((name) => [name, model[name]])) };
}

function podSizedAs(pod: Pod, model: Pod): Pod {
  return {
    ...pod,
    executorResources: model.executorResources,
    scheduling: { ...model.scheduling, placement: pod.scheduling.placement },
    containers: pod.containers.map((container, i) => {
      const { resources, resourceLimits, lifecycle } = model.containers[i] ?? container;
      return { ...container, resources, resourceLimits, lifecycle };
    }),
  };
}
