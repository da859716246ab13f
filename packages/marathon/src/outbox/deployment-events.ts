import { affectedApps, type Deployment, type DeploymentPlan, type DeploymentStep, stepJson } from "../model/deployment.ts";
import { subjectsOf } from "../runspec/root.ts";
import type { Turn } from "../turn.ts";

/**
 * Caches the JSON text of plans and their steps. A plan with 10,000 apps is a megabyte, takes several milliseconds to serialize,
 * and appears in two events per deployment step.
 */
const jsonCache = new WeakMap<DeploymentPlan | DeploymentStep, string>();

/** Returns the JSON text of a plan as it appears in events. */
export function planText(plan: DeploymentPlan): string {
  const steps = plan.steps.map((step) => cached(step, () => JSON.stringify(stepJson(step))));
  const { id, version } = plan;
  return cached(plan, () => `{"id":${JSON.stringify(id)},"steps":[${steps.join(",")}],"version":${JSON.stringify(version)}}`);
}

/** The principal is beside the plan, because strict Marathon clients reject unknown keys in a plan. */
function planFields(plan: DeploymentPlan): string {
  return `"plan":${planText(plan)}${plan.principal === undefined ? "" : `,"principal":${JSON.stringify(plan.principal)}`}`;
}

/** A deployment that changes only groups has no app. */
function subjectsOfPlan(plan: DeploymentPlan): readonly string[] {
  const apps = affectedApps(plan);
  return apps.length > 0 ? apps : subjectsOf(plan.change);
}

function cached(key: DeploymentPlan | DeploymentStep, make: () => string): string {
  const known = jsonCache.get(key);
  if (known !== undefined) return known;
  const text = make();
  jsonCache.set(key, text);
  return text;
}

export function publishStep(turn: Turn, eventType: "deployment_info" | "deployment_step_success", deployment: Deployment): void {
  const step = deployment.plan.steps[deployment.stepIndex] ?? { actions: [] };
  turn.publishText(
    eventType,
    `${planFields(deployment.plan)},"currentStep":${jsonCache.get(step) ?? JSON.stringify(stepJson(step))}`,
    subjectsOfPlan(deployment.plan),
  );
}

export function publishSucceeded(turn: Turn, plan: DeploymentPlan): void {
  turn.publishText("deployment_success", `"id":${JSON.stringify(plan.id)},${planFields(plan)}`, subjectsOfPlan(plan));
}

/**
 * Why a deployment stopped before completion. The `deployment_failed` event reports the two fields as `reasonCode` and `reason`.
 */
export interface CancelReason {
  readonly code: "cancelled" | "deadlineExceeded" | "rolledBack" | "stepFailed" | "superseded" | "taskFailed";
  readonly message: string;
}

export function publishFailed(turn: Turn, plan: DeploymentPlan, { code, message }: CancelReason): void {
  const text = `"id":${JSON.stringify(plan.id)},${planFields(plan)},"reason":${JSON.stringify(message)},"reasonCode":"${code}"`;
  turn.publishText("deployment_failed", text, subjectsOfPlan(plan));
}
