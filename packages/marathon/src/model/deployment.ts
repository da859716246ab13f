import type { DeploymentAction as ActionJson, DeploymentStep as StepJson } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import type { RootChange } from "../runspec/root.ts";

type ActionName = "StartApplication" | "StopApplication" | "ScaleApplication" | "RestartApplication";

export interface DeploymentAction {
  readonly action: ActionName;
  readonly app: string;
  readonly isPod?: true;
}

export function actionOn({ id, pod }: App, action: ActionName): DeploymentAction {
  return pod ? { action, app: id, isPod: true } : { action, app: id };
}

const podActions = {
  StartApplication: "StartPod",
  StopApplication: "StopPod",
  ScaleApplication: "ScalePod",
  RestartApplication: "RestartPod",
} as const;

/** As clients are told of it. */
export function actionJson({ action, app, isPod }: DeploymentAction): ActionJson {
  return isPod ? { action: podActions[action], pod: app } : { action, app };
}

export function stepJson({ actions }: DeploymentStep): StepJson {
  return { actions: actions.map(actionJson) };
}

/** Actions of a step run side by side; steps one after the other. */
export interface DeploymentStep {
  readonly actions: readonly DeploymentAction[];
}

/** How to get from one root to the next, without choices left. Stored; a new leader carries it out again from its first step. */
export interface DeploymentPlan {
  readonly id: string;
  readonly version: string;
  readonly steps: readonly DeploymentStep[];
  readonly change: RootChange;
  /** Instances that a person asked to have killed, by app. */
  readonly toKill: Readonly<Record<string, readonly string[]>>;
  /** It takes a change back, and goes on however long that lasts: there is nothing to go back to. */
  readonly isReturn?: true;
  /** The definitions that old instances run, where these differ from `before` because an earlier deployment did not finish. */
  readonly proven?: Readonly<Record<string, App>> | undefined;
  /** The apps whose canaries are promoted. */
  readonly promoted?: Readonly<Record<string, true>> | undefined;
  /** The canaries of all apps are promoted. Only older releases store this. */
  readonly isPromoted?: true;
}

/** A plan being carried out. */
export interface Deployment {
  readonly plan: DeploymentPlan;
  /** Counts from 0. */
  readonly stepIndex: number;
  /** Actions of the present step that are not finished, by app. Shrinks in place: a step may have thousands. */
  readonly open: Map<string, DeploymentAction>;
  /** Apps among them that have their canaries, and wait for somebody to promote them. Changes in place, too. */
  readonly paused: Set<string>;
  /** For each app the last step that names it. */
  readonly lastSteps: ReadonlyMap<string, number>;
}

/** A plan before its first step. */
export function beginDeployment(plan: DeploymentPlan): Deployment {
  const lastSteps = new Map<string, number>();
  for (const [i, step] of plan.steps.entries()) for (const { app } of step.actions) lastSteps.set(app, i);
  return atStep({ plan, lastSteps }, 0);
}

export function atStep({ plan, lastSteps }: Pick<Deployment, "plan" | "lastSteps">, stepIndex: number): Deployment {
  const open = new Map<string, DeploymentAction>();
  for (const action of plan.steps[stepIndex]?.actions ?? []) open.set(action.app, action);
  return { plan, lastSteps, stepIndex, open, paused: new Set() };
}

/** Nothing is left to do until it is promoted. */
export function isPaused({ open, paused }: Pick<Deployment, "open" | "paused">): boolean {
  return paused.size > 0 && paused.size === open.size;
}

export function affectedApps(plan: DeploymentPlan): readonly string[] {
  return Object.keys(plan.change.apps);
}

/** Those of them that are pods. */
export function affectedPods({ change }: DeploymentPlan): readonly string[] {
  return Object.entries(change.apps).flatMap(([id, { before, after }]) => ((after ?? before)?.pod ? [id] : []));
}

/** True while the deployment may still change the app: the scale check keeps its hands off. */
export function isBusyWith({ open, lastSteps, stepIndex }: Deployment, appId: string): boolean {
  return open.has(appId) || (lastSteps.get(appId) ?? -1) > stepIndex;
}
