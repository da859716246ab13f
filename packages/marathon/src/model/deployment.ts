import type { DeploymentAction as ActionJson, DeploymentStep as StepJson } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import type { RootChange } from "../runspec/root.ts";
import type { VolumeOrigin } from "./volume-operation.ts";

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

/** Returns the API representation of an action. */
export function actionJson({ action, app, isPod }: DeploymentAction): ActionJson {
  return isPod ? { action: podActions[action], pod: app } : { action, app };
}

export function stepJson({ actions }: DeploymentStep): StepJson {
  return { actions: actions.map(actionJson) };
}

/** The actions of a step run concurrently. Steps run sequentially. */
export interface DeploymentStep {
  readonly actions: readonly DeploymentAction[];
}

/**
 * The fixed sequence of steps from one root group to the next. Plans are stored, and a new leader repeats a plan from its first
 * step.
 */
export interface DeploymentPlan {
  readonly id: string;
  readonly version: string;
  /** The principal whose request started the deployment. */
  readonly principal?: string;
  readonly steps: readonly DeploymentStep[];
  readonly change: RootChange;
  /** The apps whose last action may start before its step, with what they wait for. */
  readonly needs?: Readonly<Record<string, readonly Need[]>> | undefined;
  /** The instances that a client asked to kill, by app ID. */
  readonly toKill: Readonly<Record<string, readonly string[]>>;
  /** Marks a rollback. A rollback has no deadline, because there is no further version to roll back to. */
  readonly isReturn?: true;
  /**
   * The definitions that the old instances are running, by app ID. An app is listed only if that definition differs from the app's
   * `before` in `change`. This can happen if an earlier deployment did not finish.
   */
  readonly proven?: Readonly<Record<string, App>> | undefined;
  /**
   * For the apps that a cancelled deployment left waiting for a migration, the definition from before that deployment, or null if it
   * created them. Their `before` in `change` must never run.
   */
  readonly unmigrated?: Readonly<Record<string, App | null>> | undefined;
  /** The apps whose canaries are promoted. */
  readonly promoted?: Readonly<Record<string, true>> | undefined;
  readonly copies?: readonly ReleaseCopy[] | undefined;
  readonly fills?: readonly ReleaseFill[] | undefined;
  /** After its last step, the deployment continues with a second plan, which isolates these apps. */
  readonly isolates?: readonly DeferredIsolation[] | undefined;
}

/** A volume operation that must fill a named volume before its users are deployed. If it fails, the deployment fails. */
export type DataStep = ReleaseCopy | ReleaseFill;

export interface ReleaseCopy {
  readonly from: VolumeOrigin;
  readonly to: string;
  readonly users: readonly string[];
  readonly operationId: string;
}

/** The data comes from a backup of another project. */
export interface ReleaseFill extends Omit<ReleaseCopy, "from"> {
  readonly project: string;
}

export function dataStepsOf({ copies = [], fills = [] }: DeploymentPlan): readonly DataStep[] {
  return fills.length === 0 ? copies : [...copies, ...fills];
}

/** Returns the app or the project whose data a step copies. */
export function dataSourceOf(step: DataStep): string {
  return "from" in step ? step.from.appId : step.project;
}

export interface DeferredIsolation {
  readonly appId: string;
  /** The container ports that lose their host port. */
  readonly ports: readonly number[];
  /** Whether the app's networks become internal. */
  readonly isInternal: boolean;
}

/** The action of another app in the same plan. Without `until`, the action must have finished. */
export interface Need {
  readonly app: string;
  /** `checked`: a new task is known to be unhealthy, or has failed. */
  readonly until?: "started" | "checked" | undefined;
}

/** A plan in progress. */
export interface Deployment {
  readonly plan: DeploymentPlan;
  /** Zero-based. */
  readonly stepIndex: number;
  /**
   * The unfinished actions of the current step and those in `early`, by app ID. The map is mutated in place, because a step may
   * have thousands of actions.
   */
  readonly open: Map<string, DeploymentAction>;
  /** The apps in `open` whose canaries are waiting for promotion. Also mutated in place. */
  readonly paused: Set<string>;
  /** For each app, the index of the last step that has an action for it. */
  readonly lastSteps: ReadonlyMap<string, number>;
  /** The apps whose last action has started before its step. Also mutated in place. */
  readonly early: Set<string>;
}

/** Creates a deployment at the first step of its plan. */
export function beginDeployment(plan: DeploymentPlan): Deployment {
  const lastSteps = new Map<string, number>();
  for (const [i, step] of plan.steps.entries()) for (const { app } of step.actions) lastSteps.set(app, i);
  return atStep({ plan, lastSteps, open: new Map(), paused: new Set(), early: new Set() }, 0);
}

export function atStep(before: Omit<Deployment, "stepIndex">, stepIndex: number): Deployment {
  const { plan, lastSteps, early } = before;
  const isCarried = (appId: string): boolean => early.has(appId) && lastSteps.has(appId);
  const open = new Map([...before.open].filter(([appId]) => isCarried(appId)));
  for (const action of plan.steps[stepIndex]?.actions ?? []) if (!early.has(action.app)) open.set(action.app, action);
  return { plan, lastSteps, early, stepIndex, open, paused: new Set([...before.paused].filter(isCarried)) };
}

export function isStepFinished({ open, early, lastSteps, stepIndex }: Deployment): boolean {
  return open.size <= early.size && [...open.keys()].every((id) => early.has(id) && (lastSteps.get(id) ?? 0) > stepIndex);
}

/** Returns the apps with the lifecycle `once` that a plan runs. Any action but a restart only changes their definition. */
export function migrationsOf({ steps, change }: Pick<DeploymentPlan, "steps" | "change">): readonly string[] {
  const isRun = ({ action, app }: DeploymentAction): boolean =>
    action === "RestartApplication" && change.apps[app]?.after?.lifecycle === "once";
  return steps.flatMap(({ actions }) => actions.filter(isRun).map(({ app }) => app));
}

/** Returns the definition that an app runs until its action starts, or null if it is new. */
export function previousOf({ unmigrated, proven, change }: DeploymentPlan, appId: string): App | null {
  const earlier = unmigrated?.[appId];
  return earlier === undefined ? (proven?.[appId] ?? change.apps[appId]?.before ?? null) : earlier;
}

/** Whether all unfinished actions of the current step are waiting for promotion. */
export function isPaused({ open, paused }: Pick<Deployment, "open" | "paused">): boolean {
  return paused.size > 0 && paused.size === open.size;
}

export function affectedApps(plan: DeploymentPlan): readonly string[] {
  return Object.keys(plan.change.apps);
}

export function affectedPods({ change }: DeploymentPlan): readonly string[] {
  return Object.entries(change.apps).flatMap(([id, { before, after }]) => ((after ?? before)?.pod ? [id] : []));
}

/** Whether the deployment may still change the app. The scale check skips such apps. */
export function isBusyWith({ open, early, lastSteps, stepIndex }: Deployment, appId: string): boolean {
  return open.has(appId) || ((lastSteps.get(appId) ?? -1) > stepIndex && !early.has(appId));
}
