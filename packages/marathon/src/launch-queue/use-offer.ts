import { must } from "@mesolite/base";
import type { Offer, Offer_Operation, TaskInfo } from "@mesolite/wire";
import { numbered } from "../instances/instance-numbers.ts";
import { provision } from "../instances/provision.ts";
import { hostNameOf } from "../instances/replica-records.ts";
import { exchangeVolumes } from "../instances/volume-records.ts";
import type { Match } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { placedInstances } from "../matching/placed-instances.ts";
import { type Gang, withLabels } from "../matching/rank-info.ts";
import { joiningOwner } from "../matching/sidecar-placement.ts";
import { launchGroup, mapGroupTasks } from "../matching/task-group.ts";
import { taskInfo } from "../matching/task-info.ts";
import type { VolumePlacement } from "../matching/volume-placement.ts";
import type { Instance } from "../model/instance.ts";
import { withRegistryLogin } from "../permissions/registry-logins.ts";
import type { App } from "../runspec/app/app.ts";
import { commandHostNameOf, hasReplicas, takesHostName } from "../runspec/app/replica-names.ts";
import { isResident } from "../runspec/app/resident.ts";
import { segmentsOf } from "../runspec/path-id.ts";
import { podOf } from "../runspec/pod/pod.ts";
import { withPendingReferences } from "../secrets/pending-secrets.ts";
import { restrictedPortLabels } from "../services/published-definition.ts";
import { countLaunchTokens, launchTokensLeft, maxInstancesPerOffer } from "../state/launch-limits.ts";
import { replacementIdOf } from "../state/move-state.ts";
import { newerCopyOf } from "../state/newer-copies.ts";
import { operationBlocking } from "../state/volume-operation-state.ts";
import type { Turn } from "../turn.ts";
import { launchedFrom } from "../versions/canaries.ts";
import { withNamedVolumes } from "../volumes/named-launch.ts";
import { releasedOffer } from "../volumes/released-offer.ts";
import { releaseFrom } from "../volumes/unowned-reservations.ts";
import { markGoneIfVolumesOffered, reservedLaunchOf, type LaunchCandidate } from "../volumes/reserved-launch.ts";
import { launchableCount } from "./launch-limit.ts";
import { runTask } from "./run-task.ts";

/** The state that is shared while one batch of offers is matched. */
export interface MatchRound {
  /** The apps with instances to launch. After an app launches an instance, it moves behind the other apps. */
  readonly candidates: string[];
  /** `scheduled` and `placed` are keyed by app ID and configuration version. */
  readonly scheduled: Map<string, Instance[]>;
  readonly placed: Map<string, Instance[]>;
  /** For each app with `onEveryAgent`, its instances by agent ID. */
  readonly covered: Map<string, Map<string, Instance>>;
  /** Keyed by role. */
  readonly agents: Map<string, RoleAgents>;
  /** Keyed by offer ID. */
  readonly uses: Map<string, OfferUse>;
  readonly volumes: VolumePlacement;
  readonly declined: Offer[];
  readonly resent: Offer[];
  attempts: number;
}

/** The agents over which the instances of a role can be spread. */
export interface RoleAgents {
  /** The IDs of the queued offers, by agent ID. */
  readonly queued: ReadonlyMap<string, string>;
  /** The IDs of the agents whose offer is about to arrive. */
  readonly expected: readonly string[];
}

/** The operations and launches collected for one offer. */
export interface OfferUse {
  readonly offer: Offer;
  readonly pool: OfferPool;
  /** In the order in which the master applies them. Launches come last. */
  readonly operations: Offer_Operation[];
  readonly tasks: TaskInfo[];
  /** One LAUNCH_GROUP operation for each pod instance. */
  readonly groups: Offer_Operation[];
  /**
   * Set if only the launch limits prevented more launches on this offer. The unused resources should then be offered again
   * immediately.
   */
  isWantedBack: boolean;
}

/** One launch takes about as long as this many failed match attempts, according to measurements. */
export const attemptsPerLaunch = 20;

/** Listing this many scheduled instances takes about as long as one failed match attempt. */
const instancesPerAttempt = 500;
/** The same for the instances among which a launch chooses its replica number. */
const replicasPerAttempt = 10;

export function useOf(turn: Turn, round: MatchRound, offer: Offer): OfferUse {
  const known = round.uses.get(offer.id.value);
  if (known) return known;
  markGoneIfVolumesOffered(turn, offer);
  const operations = [...releaseFrom(turn, offer)];
  const pool = new OfferPool(releasedOffer(turn.state, offer, operations));
  const use: OfferUse = { offer, pool, operations, tasks: [], groups: [], isWantedBack: false };
  round.uses.set(offer.id.value, use);
  return use;
}

export function launchCount({ tasks, groups }: OfferUse): number {
  return tasks.length + groups.length;
}

/** Whether the launch limits allow another task on this offer. */
export function canLaunchMore({ state }: Turn, use: OfferUse): boolean {
  return launchCount(use) < maxInstancesPerOffer(state) && launchTokensLeft(state, use.offer.allocation_info?.role) > 0;
}

export function launch(
  turn: Turn,
  round: MatchRound,
  app: App,
  use: OfferUse,
  start: LaunchCandidate,
  match: Match,
  gang?: Gang,
): Instance {
  const { state } = turn;
  const { offer, operations, tasks, groups } = use;
  const reserved = isResident(app) ? reservedLaunchOf(state, app, start, match) : undefined;
  const instance = provision(turn, start.instance, app, offer, match, reserved?.reservation);
  operations.push(...(reserved?.operations ?? []));
  exchangeVolumes(turn, start.instance, instance);
  const enforceRole = enforceRoleOf(turn, app.id);
  const fitted = withNamedVolumes(turn, app, use, reserved?.match ?? match);
  const { config, random } = state;
  const pod = podOf(app);
  const run = state.jobs.runs.get(app.id)?.run;
  const marks = run ? undefined : restrictedPortLabels(state, app, instance.task.hostPorts);
  const withSecrets = (task: TaskInfo): TaskInfo => withPendingReferences(withRegistryLogin(state, app.id, task), instance.task);
  const taskOf = (spec: App): TaskInfo =>
    withSecrets(taskInfo(spec, instance.task.id, offer, fitted, config, random, enforceRole));
  if (run) {
    tasks.push(runTask(state, { run, spec: app }, instance, gang, taskOf));
    state.jobs.runs.servedAtMs.set(run.owner, turn.nowMs);
  } else if (pod) {
    const group = launchGroup(pod, instance.task, offer, fitted, config, must(state.frameworkId, "framework id"), enforceRole);
    groups.push(mapGroupTasks(group, (task) => withLabels(withSecrets(task), marks)));
  } else {
    const { filesId } = instance.task;
    const task = withLabels(withHostName(turn, taskOf(numbered(app, instance)), app, instance), marks);
    tasks.push(filesId === undefined ? task : { ...task, files_id: filesId });
  }
  if (app.sidecar) tasks.push(joiningOwner(must(tasks.pop(), "the task of a sidecar"), app, instance));
  state.requests.growth.delete(instance.id);
  countLaunchTokens(state, app.role, 1);
  state.counters["tasks.launched"]++;
  round.attempts += attemptsPerLaunch;
  if (instance.replica !== undefined) round.attempts += state.instances.countOf(app.id) / replicasPerAttempt;
  // An instance with a reservation is already in the list of placed instances.
  if (!start.instance.reservation) placedOf(turn, round, app).push(instance);
  return instance;
}

function withHostName({ state }: Turn, task: TaskInfo, app: App, { number, replica }: Instance): TaskInfo {
  const isReplica = replica !== undefined && hasReplicas(app) && takesHostName(app);
  const hostname = isReplica ? hostNameOf(state, app.id, replica) : commandHostNameOf(app, number);
  return hostname === undefined || !task.container ? task : { ...task, container: { ...task.container, hostname } };
}

/**
 * Returns the scheduled instances that can be launched without exceeding the over-capacity limit. The count in the queue entry is
 * not used, because it may be stale.
 */
export function scheduledOf({ state }: Turn, round: MatchRound, app: App): Instance[] {
  const known = round.scheduled.get(keyOf(app));
  if (known) return known;
  const scheduled = state.instances.unboundOf(app.id);
  if (scheduled[0] && operationBlocking(state, scheduled[0])) return [];
  if (isResident(app) && newerCopyOf(state, app.id, undefined)) return [];
  const limit = launchableCount(state, state.root.apps.get(app.id) ?? app, scheduled.length);
  const [isOwn, replacementId] = [launchedFrom(state, app), replacementIdOf(state.moves, app.id)];
  // Most apps have no replacement. Testing that first avoids reading the ID of each instance.
  const own = scheduled.filter((instance) => isOwn(instance) && (replacementId === undefined || instance.id !== replacementId));
  round.attempts += scheduled.length / instancesPerAttempt;
  // The lowest rank goes first, so that a retry does not wait behind the ranks that have never started.
  if (state.jobs.runs.get(app.id)) own.sort((a, b) => (a.number ?? 0) - (b.number ?? 0));
  const launchable = own.slice(0, limit);
  round.scheduled.set(keyOf(app), launchable);
  return launchable;
}

export function keyOf({ id, versionInfo }: App): string {
  return `${id} ${versionInfo.lastConfigChangeAt}`;
}

export function appIdOfKey(key: string): string {
  return key.slice(0, key.indexOf(" "));
}

/**
 * Moves an app behind the other apps after a launch, or removes it if it has nothing left to launch. A job run keeps its position.
 * @param specs the definitions that the app is launched from
 */
export function moveToEnd({ state }: Turn, round: MatchRound, app: App, specs: readonly App[]): void {
  const { candidates } = round;
  const { runs } = state.jobs;
  const hasUnbound = specs.some((spec) => (round.scheduled.get(keyOf(spec))?.length ?? 0) > 0);
  if (hasUnbound && runs.get(app.id)) return;
  candidates.splice(candidates.indexOf(app.id), 1);
  if (!hasUnbound && !(isResident(app) && state.instances.tallyOf(app.id).scheduled > 0)) return;
  candidates.splice(candidates.findLastIndex((id) => !runs.get(id)) + 1, 0, app.id);
}

/**
 * Returns the placed instances that constraints and `spread` are evaluated against. If the app has neither constraints nor
 * `spread`, the list starts empty, to avoid scanning thousands of instances for each offer.
 */
export function placedOf(turn: Turn, round: MatchRound, app: App): Instance[] {
  const hasRules = app.constraints.length > 0 || !!app.spread?.length;
  const known = round.placed.get(keyOf(app)) ?? (hasRules ? placedInstances(turn.state, app) : []);
  round.placed.set(keyOf(app), known);
  return known;
}

function enforceRoleOf(turn: Turn, appId: string): boolean | undefined {
  const top = segmentsOf(appId).length > 1 ? segmentsOf(appId)[0] : undefined;
  return top === undefined ? undefined : turn.state.root.groups.get(`/${top}`)?.enforceRole;
}
