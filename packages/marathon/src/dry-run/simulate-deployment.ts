/**
 * Simulates a deployment on the agents' currently free resources. It uses the same functions as a real deployment to decide which
 * instances stop first, how many are replaced concurrently, and what fits where. It assumes that every launched instance becomes
 * healthy.
 */
import type { PredictedLaunch } from "@mesolite/api";
import { spreadsByDefault } from "../matching/even-choice.ts";
import { isSameMachine, requiredHostsOf } from "../matching/pinned-hosts.ts";
import type { DeploymentPlan } from "../model/deployment.ts";
import { counts, hasLiveTask, isNew, isScheduled, type Instance } from "../model/instance.ts";
import { replaceMoves, type Strategy } from "../model/replace.ts";
import { type UnavailableSecrets, unavailableSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import { draftOf, rootOf } from "../runspec/root.ts";
import { inKillOrder, selectForKill } from "../scaling/kill-selection.ts";
import { dormantOf } from "../scaling/scale-app.ts";
import type { Sliced } from "../slices.ts";
import { withoutEnded } from "../state/completions.ts";
import { updateStrategyOf } from "../state/container-files.ts";
import type { ReadContext } from "../turn.ts";
import type { AvailableCapacity } from "./available-capacity.ts";
import { newPlacementResult, type PlacementResult } from "./placement-result.ts";
import { SimulatedCluster } from "./simulated-cluster.ts";

/** The state of one app in the step that is being simulated. */
interface SimulatedApp {
  readonly app: App;
  readonly outcome: PlacementResult;
  /** The instances to stop, in kill order. */
  readonly old: Instance[];
  /** Instances that have volumes but no task. The next launches reuse these volumes. */
  readonly homes: Instance[];
  readonly isRestart: boolean;
  readonly strategy: Strategy;
  /** The value of the cluster's `freed` counter when placement last failed. */
  triedAt?: number;
}

export interface Simulation {
  readonly stage: SimulatedCluster;
  /** The result for each app that should have instances. */
  readonly outcomes: ReadonlyMap<string, PlacementResult>;
}

/**
 * @param prediction by app ID, the launches for which the master would preempt. They are used when nothing else fits.
 * @param assumesSecrets simulates the deployment as if all secrets were available
 */
export function* simulateDeployment(
  now: ReadContext,
  plan: DeploymentPlan,
  capacities: readonly AvailableCapacity[],
  prediction: ReadonlyMap<string, readonly PredictedLaunch[]> = new Map(),
  assumesSecrets = false,
): Sliced<Simulation> {
  const lackOf = (app: App): UnavailableSecrets | undefined => (assumesSecrets ? undefined : unavailableSecrets(now.state, app));
  const launches = new Map([...prediction].map(([id, list]) => [id, [...list]]));
  // The placement of a new named volume depends on all its users after the change.
  const draft = draftOf(now.state.root, plan.version, false);
  for (const [id, { before, after }] of Object.entries(plan.change.apps)) {
    if (after && hasNamedVolumes(after)) draft.apps.set(id, after);
    else if (before && hasNamedVolumes(before)) draft.apps.delete(id);
  }
  const cluster = new SimulatedCluster(now, capacities, rootOf(draft));
  const outcomes = new Map<string, PlacementResult>();
  for (const { actions } of plan.steps) {
    const apps: SimulatedApp[] = [];
    for (const { action, app: id } of actions) {
      const defined = plan.change.apps[id]?.after;
      if (defined?.lifecycle === "once" && action !== "RestartApplication") continue;
      const after = defined && withoutEnded(now.state, defined);
      const live = now.state.instances.ofApp(id).filter((instance) => counts(instance) && hasLiveTask(instance));
      if (action === "StopApplication") for (const instance of live) cluster.end(instance);
      else if (after?.onEveryAgent && action !== "StartApplication") {
        const isOld = (instance: Instance): boolean => action === "RestartApplication" && !isNew(after, instance);
        const isHome = ({ reservation }: Instance): boolean => reservation !== undefined && isResident(after);
        for (const instance of live.filter(isOld)) if (!isHome(instance)) cluster.end(instance);
        const outcome = newPlacementResult(
          after,
          live.filter((instance) => !isOld(instance)),
          lackOf(after),
        );
        outcome.stopped.push(...live.filter(isOld));
        yield* cluster.cover(outcome, [...dormantOf(now, after), ...outcome.stopped.filter(isHome)]);
        yield* cluster.preemptFor(outcome, launches.get(id));
        outcomes.set(id, outcome);
      } else if (after && action !== "StartApplication") {
        const simulated = simulatedAppOf(now, plan, after, live, action === "RestartApplication");
        simulated.outcome.lack = lackOf(after);
        apps.push(simulated);
        outcomes.set(id, simulated.outcome);
      }
      yield 0.1;
    }
    for (let hasProgress = true; hasProgress;) {
      hasProgress = false;
      for (const simulated of apps) if (yield* advance(cluster, simulated)) hasProgress = true;
      for (const simulated of hasProgress ? [] : apps) if (makeRoom(now, cluster, simulated)) hasProgress = true;
      for (const { app, outcome } of hasProgress ? [] : apps)
        if (yield* cluster.preemptFor(outcome, launches.get(app.id))) hasProgress = true;
    }
  }
  return { stage: cluster, outcomes };
}

function simulatedAppOf(
  now: ReadContext,
  plan: DeploymentPlan,
  app: App,
  live: readonly Instance[],
  isRestart: boolean,
): SimulatedApp {
  const { state } = now;
  const isOld = (instance: Instance): boolean => isRestart && !isNew(app, instance);
  const own = live.filter((instance) => !isOld(instance));
  const never = (): boolean => false;
  const isSpread = spreadsByDefault(app, state.config);
  const surplus = selectForKill(app, own, Math.max(0, own.length - app.instances), never, new Set(plan.toKill[app.id]), isSpread);
  const old = [...surplus, ...inKillOrder(app, live.filter(isOld), never)];
  const gone = new Set(old);
  const all = isResident(app) ? state.instances.ofApp(app.id) : [];
  return {
    app,
    outcome: newPlacementResult(
      app,
      own.filter((instance) => !gone.has(instance)),
    ),
    old,
    homes: [...all.filter((instance) => instance.reservation && isScheduled(instance)), ...dormantOf(now, app)],
    isRestart,
    strategy: updateStrategyOf(state, app),
  };
}

/**
 * Stops and launches as many instances as is currently allowed.
 * @returns whether there was any progress
 */
function* advance(cluster: SimulatedCluster, simulated: SimulatedApp): Sliced<boolean> {
  const { outcome, old, homes } = simulated;
  const { start, stop } = movesOf(simulated);
  for (const instance of old.splice(0, stop)) {
    if (simulated.isRestart) outcome.stopped.push(instance);
    if (instance.reservation && isResident(simulated.app)) homes.unshift(instance); // Reuse the most recently used volumes first.
    else cluster.end(instance);
  }
  outcome.waiting += start;
  yield 0.1;
  // An instance with volumes keeps its reservation, so it can restart even though nothing was freed.
  const resumed = homes.splice(0, outcome.waiting - outcome.atHome.length);
  if (outcome.waiting === 0 || (simulated.triedAt === cluster.freed && resumed.length === 0)) return start + stop > 0;
  const before = outcome.waiting;
  for (const home of resumed) cluster.resume(outcome, home);
  yield* cluster.launch(outcome);
  if (outcome.waiting > 0) simulated.triedAt = cluster.freed;
  return start + stop > 0 || outcome.waiting < before;
}

/** As in `deployments/make-room.ts`, stops an instance on a machine to which its replacement is pinned. */
function makeRoom({ state }: ReadContext, cluster: SimulatedCluster, { app, outcome, old }: SimulatedApp): boolean {
  if (outcome.waiting === 0 || outcome.lack || old.length + outcome.placed.length < app.instances) return false;
  const hosts = state.hostPins.has(app.id) && !isResident(app) ? requiredHostsOf(state, app) : undefined;
  const index = old.findIndex(({ agent }) => hosts?.some((host) => isSameMachine(host, agent)));
  const [instance] = index < 0 ? [] : old.splice(index, 1);
  if (!instance) return false;
  outcome.stopped.push(instance);
  outcome.stopsFirst = true;
  cluster.end(instance);
  return true;
}

function movesOf({ app, outcome, old, isRestart, strategy }: SimulatedApp): { readonly start: number; readonly stop: number } {
  const newReady = outcome.placed.length;
  const newTotal = newReady + outcome.waiting;
  if (!isRestart) return { start: app.instances - newTotal, stop: old.length };
  const oldUnhealthy = old.filter(({ healthy }) => healthy === false).length;
  const { start, killHealthy, killUnhealthy } = replaceMoves(
    { wanted: app.instances, oldHealthy: old.length - oldUnhealthy, oldUnhealthy, oldDying: 0, newTotal, newReady },
    strategy,
  );
  return { start, stop: killHealthy + killUnhealthy };
}
