/**
 * Keeps one instance of a sidecar beside each instance of its owner. Scaling, drains and rolling updates act on the owner, and the
 * sidecar follows. A task is assigned to its owner when it is launched, and stops when the owner's task has terminated.
 */
import { worksBeside } from "../endpoints/endpoint-state.ts";
import { recordHistory, taskFacts } from "../history/record-history.ts";
import { requestKill } from "../instances/kill-service.ts";
import { putInstance } from "../instances/update-instance.ts";
import { isSameMachine, allowsHost } from "../matching/pinned-hosts.ts";
import { homeOfSidecars } from "../matching/sidecar-placement.ts";
import { VolumePlacement } from "../matching/volume-placement.ts";
import { type DeploymentPlan, isBusyWith, type Deployment } from "../model/deployment.ts";
import { hasLiveTask, type Instance, isNew, isScheduled, isSuspended, isUnreachable } from "../model/instance.ts";
import { provenAtMs } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import { newInstance, retireInstances, scheduleInstances, resume } from "../scaling/scale-app.ts";
import { completionOf } from "../state/completions.ts";
import { instancesOf } from "../state/coverage.ts";
import { wantRevive } from "../state/revive-state.ts";
import { markEndpointChanged } from "../state/service-state.ts";
import { outcomeBeside, runningOwners, sidecarsOf, stopsFirst, vacantOwners } from "../state/sidecars.ts";
import { setTimer, type Turn } from "../turn.ts";
import { heldUpdateOf } from "../versions/canaries.ts";
import { putCompletion } from "../versions/record-completion.ts";
import { recordDeployed } from "../versions/version-health.ts";

/** Whether this module decides the app's instances. A migration runs once, beside any instance of its owner. */
export function followsOwner(app: App | undefined): boolean {
  return app?.sidecar !== undefined && app.lifecycle !== "once" && app.instances > 0;
}

/** Adds the owners and sidecars of the apps that are about to be processed, because each depends on the others. */
export function withSidecars(turn: Turn, touched: string[]): string[] {
  const { root, deployments, instances, services, jobs } = turn.state;
  const ownerIds = new Set<string>();
  for (const id of touched) {
    if (root.tally.sidecars.has(id)) ownerIds.add(id);
    for (const app of [root.apps.get(id), deployments.ofApp(id)[0]?.plan.change.apps[id]?.before])
      if (app?.sidecar) ownerIds.add(app.sidecar.of);
  }
  if (ownerIds.size === 0) return touched;
  for (const id of ownerIds) for (const instance of instances.ofApp(id)) markEndpointChanged(services, instance);
  const sidecars = [...ownerIds].flatMap((id) => sidecarsOf(turn.state, id));
  // The offer of the owner's agent may have been declined before the owner was running.
  for (const { id, role, sidecar } of [...sidecars, ...Array.from(jobs.runs.all(), ({ spec }) => spec)])
    if (sidecar && touched.includes(sidecar.of) && instances.tallyOf(id).scheduled > 0) wantRevive(turn, role);
  return [...new Set([...touched, ...ownerIds, ...sidecars.map(({ id }) => id)])];
}

/** @returns false if the app is scaled like any other */
export function followOwner(turn: Turn, appId: string): boolean {
  const { state, nowMs } = turn;
  const app = state.root.apps.get(appId);
  const stable = heldUpdateOf(state, appId)?.stable;
  const spec = stable ?? app;
  if (!spec?.sidecar || !followsOwner(spec)) return false;
  const ownerTasks = new Set(state.instances.ofApp(spec.sidecar.of).flatMap((one) => (hasLiveTask(one) ? one.task?.id : [])));
  forgetOutcomes(turn, spec, ownerTasks);
  const attached = state.instances.ofApp(appId).filter(hasLiveTask);
  // A second instance beside one owner has returned after it was unreachable.
  retireInstances(
    turn,
    appId,
    attached.filter((one) => one.goal === "Running" && !ownerTasks.delete(one.ownerTaskId)),
  );
  const provenMs = attached.map((one) => provenAtMs(spec, one)).reduce((a, b) => (b > nowMs ? Math.min(a, b) : a), Infinity);
  if (provenMs < Infinity) setTimer(turn, `steady/${appId}`, provenMs, { kind: "steadyCheck", appId });
  if (!stable && waitsForFirstStart(turn, appId)) return true;
  moveOwnerToData(turn, spec);
  const writers = attached.filter((one) => !isUnreachable(one)).length;
  const limit = stopsFirst(spec) ? Math.max(0, instancesOf(state, spec) - writers) : Infinity;
  scheduleBeside(turn, spec, vacantOwners(state, spec).slice(0, limit));
  return true;
}

/** A sidecar that has ended runs again for a new task of its owner, because that has new namespaces. */
function forgetOutcomes(turn: Turn, spec: App, ownerTasks: ReadonlySet<string | undefined>): void {
  const all = Object.entries(completionOf(turn.state, spec)?.byOwnerTask ?? {});
  const kept = all.filter(([taskId]) => ownerTasks.has(taskId));
  if (kept.length === all.length) return;
  const complete = kept.filter(([, outcome]) => outcome === "complete").length;
  putCompletion(turn, spec, { byOwnerTask: Object.fromEntries(kept), complete, failed: kept.length - complete, retries: 0 });
}

function waitsForFirstStart({ state }: Turn, appId: string): boolean {
  return state.deployments.ofApp(appId).some((one) => !one.plan.change.apps[appId]?.before?.instances && !hasReached(one, appId));
}

function hasReached({ lastSteps, stepIndex, early }: Deployment, appId: string): boolean {
  return early.has(appId) || (lastSteps.get(appId) ?? Infinity) <= stepIndex;
}

/** Whether a deployment has nothing left to wait for beside an instance of the owner. */
function isSettled({ state, nowMs }: Turn, sidecar: App, owner: Instance): boolean {
  return outcomeBeside(state, sidecar, owner) !== undefined || worksBeside(state, sidecar, owner, nowMs);
}

/** Restarts an owner that is on another machine than the data of its sidecars, as after a move of their volumes. */
function moveOwnerToData(turn: Turn, spec: App): void {
  const { state } = turn;
  const owner = state.root.apps.get(spec.sidecar?.of ?? "");
  const home = owner && homeOfSidecars(state, new VolumePlacement(state), owner);
  if (!home || !allowsHost(owner, home)) return;
  const running = runningOwners(state, spec);
  const misplaced = running.find(({ agent }) => !isSameMachine(home, agent));
  if (!misplaced || running.length < owner.instances) return;
  const detail = `the data of its sidecars is on ${home.host}`;
  recordHistory(turn, owner.id, { code: "moved", ...taskFacts(misplaced), detail });
  requestKill(turn, misplaced.id);
}

/** Leaves one waiting instance for each of the owners. An instance with persistent volumes suits only an owner on their agent. */
function scheduleBeside(turn: Turn, spec: App, owners: readonly Instance[]): void {
  const idle = turn.state.instances.ofApp(spec.id).filter((one) => isScheduled(one) || isSuspended(one));
  const reserved = idle.filter((one) => one.reservation).sort((a, b) => Number(isSuspended(a)) - Number(isSuspended(b)));
  const unbound = idle.filter((one) => !one.reservation);
  let missing = 0;
  for (const { agent } of owners) {
    const at = reserved.findIndex((one) => one.agent?.agentId === agent?.agentId);
    const instance = at < 0 ? unbound.pop() : reserved.splice(at, 1)[0];
    if (!instance) missing++;
    else if (isSuspended(instance)) resume(turn, spec, instance);
  }
  retireInstances(turn, spec.id, [...reserved, ...unbound].filter(isScheduled));
  // `scheduleInstances` also reuses retained volumes, but would resume an instance on any agent.
  if (reserved.length === 0) scheduleInstances(turn, spec, missing);
  else for (let i = 0; i < missing; i++) putInstance(turn, newInstance(turn, spec));
}

/**
 * Replaces the outdated instances of a sidecar in place, one at a time, because two versions would compete for the same ports.
 * @returns whether each running instance of the owner has a working, current sidecar
 */
export function updateSidecar(turn: Turn, app: App): boolean {
  const { state } = turn;
  followOwner(turn, app.id);
  const owner = state.root.apps.get(app.sidecar?.of ?? "");
  const isReplacing = state.deployments.ofApp(owner?.id ?? "").some((one) => isBusyWith(one, owner?.id ?? ""));
  // An instance of the owner that is about to be replaced keeps its old sidecar until then.
  const owners = runningOwners(state, app).filter((one) => !owner || !isReplacing || isNew(owner, one));
  const taskIds = new Set(owners.map(({ task }) => task?.id));
  const working = new Set(owners.filter((one) => isSettled(turn, app, one)).map(({ task }) => task?.id));
  const outdated = state.instances
    .ofApp(app.id)
    .filter((one) => one.goal === "Running" && hasLiveTask(one) && !isNew(app, one) && taskIds.has(one.ownerTaskId));
  const isComplete = working.size === owners.length;
  retireInstances(turn, app.id, isComplete ? outdated.slice(0, 1) : outdated.filter((one) => !working.has(one.ownerTaskId)));
  if (!isComplete || outdated.length > 0) return false;
  recordDeployed(turn, app, owners.length);
  return true;
}

/** Whether the action of an owner still waits for the sidecars that its deployment has already reached. */
export function awaitsSidecars(turn: Turn, plan: DeploymentPlan, ownerId: string): boolean {
  const { state } = turn;
  const deployment = state.deployments.get(plan.id);
  return sidecarsOf(state, ownerId).some(
    (sidecar) =>
      followsOwner(sidecar) &&
      deployment &&
      hasReached(deployment, sidecar.id) &&
      runningOwners(state, sidecar).some((owner) => !isSettled(turn, sidecar, owner)),
  );
}
