import type { SkippedApp } from "@mesolite/api";
import { relocationOf, servesFromMs } from "../evacuation/evacuation-plan.ts";
import { restartsOf } from "../history/restarts.ts";
import { counts, isNew } from "../model/instance.ts";
import { maxConcurrentInstances } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import { podOf } from "../runspec/pod/pod.ts";
import type { ReadContext } from "../turn.ts";

/** Returns why no instance of the app may move now. The plan and the start of each move both use this check. */
export function obstacleOf(now: ReadContext, app: App): SkippedApp["reason"] | undefined {
  const { state } = now;
  if (app.onEveryAgent) return "onEveryAgent";
  if (hasData(app)) return "volumes";
  if (app.instanceNumbers) return "instanceNumbers";
  if (state.deployments.hasApp(app.id)) return "deployment";
  if (maxConcurrentInstances(app) <= app.instances) return "upgradeStrategy";
  if (isEvacuating(now, app)) return "evacuation";
  if (restartsOf(state, app, now.nowMs).isCrashing) return "notSteady";
  if (state.instances.tallyOf(app.id).counted !== app.instances) return "notSteady";
  const steady = state.instances.countWhere(
    app.id,
    (one) => counts(one) && isNew(app, one) && servesFromMs(state, one) < Infinity,
  );
  return steady === app.instances ? undefined : "notSteady";
}

/** Whether an evacuation is replacing instances of the app. */
export function isEvacuating(now: ReadContext, app: App): boolean {
  return now.state.evacuations.size > 0 && relocationOf(now, app) !== undefined;
}

/** The Docker parameters that mount a volume. */
const mountParameters: ReadonlySet<string> = new Set(["volume", "mount", "volumes-from"]);

/** Whether an instance can store data outside its sandbox. */
function hasData(app: App): boolean {
  const { volumes = [], containers = [] } = podOf(app) ?? {};
  const writable = containers.flatMap(({ volumeMounts }) => volumeMounts.flatMap(({ name, readOnly }) => (readOnly ? [] : name)));
  return (
    volumes.some(({ name, host }) => host !== undefined && writable.includes(name)) ||
    (app.container?.docker?.parameters ?? []).some(({ key }) => mountParameters.has(key)) ||
    (app.container?.volumes ?? []).some(
      ({ persistent, external, hostPath, mode }) => !!persistent || !!external || (hostPath !== undefined && mode !== "RO"),
    )
  );
}
