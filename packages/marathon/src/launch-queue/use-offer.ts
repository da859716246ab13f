import { must } from "@mesolite/base";
import type { Offer, Offer_Operation, TaskInfo } from "@mesolite/wire";
import { numbered } from "../instances/instance-numbers.ts";
import { provision } from "../instances/provision.ts";
import type { Match } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { placedInstances } from "../matching/placed-instances.ts";
import { launchGroup } from "../matching/task-group.ts";
import { taskInfo } from "../matching/task-info.ts";
import type { Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { segmentsOf } from "../runspec/path-id.ts";
import { podOf } from "../runspec/pod/pod.ts";
import type { Turn } from "../turn.ts";
import { launchedFrom } from "../versions/canaries.ts";
import { releaseFrom } from "../volumes/unowned-reservations.ts";
import { endUnreachable, homeOf, type Start } from "../volumes/use-kept.ts";
import { launchRoom } from "./launch-limit.ts";

/** What the matching of one step shares. */
export interface Run {
  /** Apps with something to launch; one that launched goes to the end. */
  readonly candidates: string[];
  /** This map and the next are keyed by app id and configuration version. */
  readonly scheduled: Map<string, Instance[]>;
  readonly placed: Map<string, Instance[]>;
  /** By app with `onEveryAgent`: agents that need no instance. */
  readonly covered: Map<string, Map<string, Instance>>;
  /** By the id of the offer. */
  readonly uses: Map<string, Use>;
  readonly declined: Offer[];
  readonly resent: Offer[];
  attempts: number;
}

/** What one offer is used for. */
export interface Use {
  readonly offer: Offer;
  readonly pool: OfferPool;
  /** In the order in which the master performs them; the tasks come last. */
  readonly operations: Offer_Operation[];
  readonly tasks: TaskInfo[];
  /** Launches of pods, each by an operation of its own. */
  readonly groups: Offer_Operation[];
  /** More would have been launched here, if as many as may be at once had not been already. */
  isWantedBack: boolean;
}

/** A launch costs as much as this many attempts that fail (measured). */
const attemptsPerLaunch = 20;

export function useOf(turn: Turn, run: Run, offer: Offer): Use {
  const known = run.uses.get(offer.id.value);
  if (known) return known;
  endUnreachable(turn, offer);
  const operations = [...releaseFrom(turn, offer)];
  const use: Use = { offer, pool: new OfferPool(offer), operations, tasks: [], groups: [], isWantedBack: false };
  run.uses.set(offer.id.value, use);
  return use;
}

export function launchedOf({ tasks, groups }: Use): number {
  return tasks.length + groups.length;
}

/** Whether one more task may be launched with the offer. */
export function hasTurn({ state: { config, launchTokens } }: Turn, use: Use): boolean {
  return launchedOf(use) < config.maxInstancesPerOffer && launchTokens > 0;
}

export function launch(turn: Turn, run: Run, app: App, use: Use, start: Start, match: Match): Instance {
  const { state } = turn;
  const { offer, operations, tasks, groups } = use;
  const home = isResident(app) ? homeOf(state, app, start, match) : undefined;
  const instance = provision(turn, start.instance, app, offer, match, home?.reservation);
  operations.push(...(home?.operations ?? []));
  const enforceRole = enforceRoleOf(turn, app.id);
  const fitted = home?.match ?? match;
  const { config, random } = state;
  const pod = podOf(app);
  if (pod)
    groups.push(launchGroup(pod, instance.task, offer, fitted, config, must(state.frameworkId, "framework id"), enforceRole));
  else tasks.push(taskInfo(numbered(app, instance), instance.task.id, offer, fitted, config, random, enforceRole));
  state.launchTokens--;
  state.counters["tasks.launched"]++;
  run.attempts += attemptsPerLaunch;
  if (!start.instance.reservation) placedOf(turn, run, app).push(instance); // Else it had its place already.
  return instance;
}

/** Those that there is room for now: the app may wait for its turn to be compared, so that its queue entry is out of date. */
export function scheduledOf({ state }: Turn, run: Run, app: App): Instance[] {
  const known = run.scheduled.get(keyOf(app));
  if (known) return known;
  const scheduled = state.instances.unboundOf(app.id);
  const room = launchRoom(state, state.root.apps.get(app.id) ?? app, scheduled.length);
  const launchable = scheduled.filter(launchedFrom(state, app)).slice(0, room);
  run.scheduled.set(keyOf(app), launchable);
  return launchable;
}

function keyOf({ id, versionInfo }: App): string {
  return `${id} ${versionInfo.lastConfigChangeAt}`;
}

/** The app has had its turn: others that wait come before it now. @param specs the definitions that it is launched from */
export function moveToEnd({ state }: Turn, run: Run, app: App, specs: readonly App[]): void {
  run.candidates.splice(run.candidates.indexOf(app.id), 1);
  const hasUnbound = specs.some((spec) => (run.scheduled.get(keyOf(spec))?.length ?? 0) > 0);
  if (hasUnbound || (isResident(app) && state.instances.tallyOf(app.id).scheduled > 0)) run.candidates.push(app.id);
}

/** Instances beside which others find their place. An app without a rule about places has none: nobody looks at its thousands for each offer. */
export function placedOf(turn: Turn, run: Run, app: App): Instance[] {
  const hasRules = app.constraints.length > 0 || app.spread !== undefined;
  const known = run.placed.get(keyOf(app)) ?? (hasRules ? placedInstances(turn.state, app) : []);
  run.placed.set(keyOf(app), known);
  return known;
}

function enforceRoleOf(turn: Turn, appId: string): boolean | undefined {
  const top = segmentsOf(appId).length > 1 ? segmentsOf(appId)[0] : undefined;
  return top === undefined ? undefined : turn.state.root.groups.get(`/${top}`)?.enforceRole;
}
