import type { AppWait, InstanceWait } from "@mesolite/api";
import { isHealthyForDeployment } from "../deployments/actions.ts";
import type { Deployment, DeploymentAction } from "../model/deployment.ts";
import { hasLiveTask, type Instance, isStopping, isNew, isScheduled, isSuspended, isUnreachable } from "../model/instance.ts";
import { isAwaited } from "../probes/readiness-checks.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { holdersOf } from "../services/watchers.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";

type Wait = InstanceWait["waitsFor"];

/**
 * The maximum number of apps to list per deployment step, and the maximum number of instances to list per app. The reported
 * counts still include all instances.
 */
const maxApps = 20;
const maxInstances = 20;

/** Returns what the current step of a deployment is still waiting for. This is a Mesolite extension. */
export function waitsFor(state: MarathonState, { open }: Deployment, canView: CanView): AppWait[] {
  return [...open.values()]
    .filter(({ app }) => canView(app))
    .slice(0, maxApps)
    .map((action) => appWaits(state, action));
}

function appWaits(state: MarathonState, { action, app: id }: DeploymentAction): AppWait {
  const app = state.root.apps.get(id);
  const isRestart = action === "RestartApplication";
  const counts: Partial<Record<Wait, number>> = {};
  const instances: InstanceWait[] = [];
  for (const instance of state.instances.ofApp(id)) {
    const wait = waitOf(state, app, instance, isRestart);
    if (!wait) continue;
    counts[wait] = (counts[wait] ?? 0) + 1;
    if (instances.length < maxInstances) instances.push(instanceJson(state, instance, wait));
  }
  return { app: id, action, wanted: app ? instancesOf(state, app) : 0, counts, instances };
}

function waitOf(state: MarathonState, app: App | undefined, instance: Instance, isRestart: boolean): Wait | undefined {
  if (isSuspended(instance)) return undefined;
  if (isStopping(instance) || state.kills.draining.has(instance.id)) return "end";
  if (isUnreachable(instance)) return "agent";
  if (isScheduled(instance)) return "offer";
  if (!app) return "end";
  if (isRestart && !isNew(app, instance)) return "replacement";
  if (instance.condition !== "Running") return hasLiveTask(instance) ? "start" : "offer";
  if (!isHealthyForDeployment(app, instance)) return "health";
  return isAwaited(state, instance) ? "readiness" : undefined;
}

function instanceJson(state: MarathonState, instance: Instance, wait: Wait): InstanceWait {
  const { health, kills } = state;
  const { id, task, agent, condition, sinceMs, healthy } = instance;
  const readiness = [...(health.readiness.get(id)?.values() ?? [])].map(({ name, ready, problem }) => ({ name, ready, problem }));
  const drain = kills.draining.get(id);
  const draining = drain && { watchers: holdersOf(state, drain), untilMs: drain.untilMs };
  return { id, taskId: task?.id, host: agent?.host, condition, sinceMs, healthy, waitsFor: wait, readiness, draining };
}
