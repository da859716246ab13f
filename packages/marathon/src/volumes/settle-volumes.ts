import { expungeInstance } from "../instances/update-instance.ts";
import { hasLiveTask, type Instance, isScheduled, isSuspended } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { isBeingRefilled } from "../state/volume-operation-state.ts";
import { isVolumeLost } from "../state/volume-reports.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { resolveCopies } from "./resolve-copies.ts";
import { preferRetained, volumesAtLaunch } from "./reuse-retained.ts";

/** Removes the instances of an app that must not be launched as they are. Their volumes are retained. */
export function settleVolumes(turn: Turn, appId: string): void {
  const app = turn.state.root.apps.get(appId);
  resolveCopies(turn, appId);
  if (app && !isResident(app)) releaseLastVolumes(turn, app);
  if (app?.residency?.taskLostBehavior === "RELAUNCH_AFTER_TIMEOUT") replaceLost(turn, app);
  preferRetained(turn, appId);
}

/** During a deployment, a waiting instance may still be launched from the previous definition, which has volumes. */
function releaseLastVolumes(turn: Turn, { id }: App): void {
  const { instances, deployments } = turn.state;
  if (instances.tallyOf(id).reserved === 0) return;
  for (const instance of instances.ofApp(id)) {
    const isIdle = isSuspended(instance) || (isScheduled(instance) && !deployments.hasApp(id));
    if (instance.reservation && isIdle) expungeInstance(turn, instance);
  }
}

function replaceLost(turn: Turn, app: App): void {
  let nextMs = Infinity;
  for (const instance of turn.state.instances.ofApp(app.id)) {
    const atMs = startsEmptyAtMs(turn.state, app, instance);
    if (atMs > turn.nowMs) nextMs = Math.min(nextMs, atMs);
    else {
      log(turn, "warn", `Replacing ${instance.id} without its lost data, because of RELAUNCH_AFTER_TIMEOUT`);
      expungeInstance(turn, instance);
    }
  }
  if (nextMs < Infinity) setTimer(turn, `lost-data/${app.id}`, nextMs, { kind: "steadyCheck", appId: app.id });
}

/** Returns when an instance whose data is lost is replaced, or Infinity. There is no point in waiting for an agent that is gone. */
export function startsEmptyAtMs(state: Turn["state"], app: App, instance: Instance): number {
  const { residency } = app;
  if (residency?.taskLostBehavior !== "RELAUNCH_AFTER_TIMEOUT" || instance.goal !== "Running" || hasLiveTask(instance))
    return Infinity;
  if (isBeingRefilled(state, instance)) return Infinity;
  const agentId = instance.agent?.agentId ?? "";
  if (!volumesAtLaunch(state, app, instance).some(({ uuid }) => isVolumeLost(state.volumes, agentId, uuid))) return Infinity;
  const isMarkedGone = instance.condition === "Gone" && state.volumes.reports.ofAgent(agentId) === "gone";
  return instance.sinceMs + (isMarkedGone ? 0 : residency.relaunchEscalationTimeoutSeconds * 1000);
}
