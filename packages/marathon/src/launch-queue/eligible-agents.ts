import { capacityOn, instanceAmounts, limitOf, tasksThatFit } from "../matching/agent-capacity.ts";
import { constraintValue, constraintValueOfInstance } from "../matching/constraint-value.ts";
import { meetsConstraint } from "../matching/constraints.ts";
import { avoidsGpuAgents, constraintMismatches } from "../matching/match-offer.ts";
import { needsClusterNetwork, networkMismatches } from "../matching/network-mismatches.ts";
import { isSameMachine, allowedMachinesOf } from "../matching/pinned-hosts.ts";
import { type PlacedInstance, placedInstances } from "../matching/placed-instances.ts";
import { suitsSidecars } from "../matching/sidecar-placement.ts";
import { volumeObstacle } from "../matching/volume-obstacle.ts";
import { VolumePlacement } from "../matching/volume-placement.ts";
import type { AgentInfo } from "../model/instance.ts";
import { platformMismatches } from "../matching/platform-mismatches.ts";
import { fileBlobsOf } from "../runspec/app/file-blobs.ts";
import { storedImagesOf } from "../runspec/stored-images.ts";
import { usesImage } from "../runspec/app/app-networks.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { EligibleAgents } from "../state/request-state.ts";
import { familyOf } from "../state/sidecars.ts";

/** The master keeps this many agent IDs of a request. */
export const maxAgentIds = 1_000;
/** The number of agents and instances to examine for one list of requests, which is about 10 ms of work. */
const maxChecks = 20_000;
/** Examining a definition for the first time takes about as long as this many checks. */
const checksPerShape = 5;

/** Cached because it is needed every second for up to thousands of waiting apps. */
const shapes = new WeakMap<App, string>();

/** Finds the agents on which waiting instances could run. One object serves one list of requests, and limits the work for it. */
export class AgentSearch {
  /** The results that the next search can reuse. */
  readonly eligible = new Map<string, EligibleAgents>();
  /** Set if a result depends on the agents that Marathon knows, so that an outdated agent list would matter. */
  usesAgentList = false;
  readonly volumes: VolumePlacement;
  readonly #state: MarathonState;
  #checks = 0;
  #hasNewResults = false;

  constructor(state: MarathonState) {
    this.#state = state;
    this.volumes = new VolumePlacement(state);
  }

  get isExhausted(): boolean {
    return this.#checks > maxChecks;
  }

  /** Whether the next search would get further than this one, because it can reuse more results. */
  get isUnfinished(): boolean {
    return this.isExhausted && this.#hasNewResults;
  }

  /** Returns a text that is equal for definitions whose tasks have the same size and can run on the same agents. */
  shapeOf(app: App): string {
    const known = shapes.get(app);
    if (known !== undefined) return known;
    this.#checks += checksPerShape;
    this.#hasNewResults = true;
    const shape = JSON.stringify([
      app.role,
      instanceAmounts(app),
      app.constraints,
      usesImage(app),
      fileBlobsOf(app).length > 0,
      storedImagesOf(app).map(({ id }) => id),
      needsClusterNetwork(this.#state.config, app),
      avoidsGpuAgents(app, this.#state.config),
    ]);
    shapes.set(app, shape);
    return shape;
  }

  /** Returns the IDs of the agents that could run the app's next instance, or undefined if the master may choose any agent. */
  agentIdsOf(app: App): readonly string[] | undefined {
    const { evacuations, agents: known, instances } = this.#state;
    const { agents, isRestricted } = this.#eligibleOf(app);
    const hasVolumes = hasNamedVolumes(app);
    if (hasVolumes && volumeObstacle(this.#state, app)) return [];
    const pinned = allowedMachinesOf(this.#state, app);
    const hasFamily = familyOf(this.#state, app).length > 0;
    const isAnyAgent = !isRestricted && !hasFamily && !pinned && !hasVolumes && evacuations.size === 0;
    if (isAnyAgent && (agents.length > 0 || known.byId.size === 0)) return undefined;
    this.usesAgentList = true;
    if (agents.length === 0) return [];
    const placed = app.constraints.length > 0 ? placedInstances(this.#state, app) : [];
    this.#checks += app.constraints.length * instances.countOf(app.id);
    const tests = placed.length > 0 ? app.constraints.map((constraint) => testOf(constraint, placed)) : [];
    if (hasVolumes) tests.push((agent) => this.volumes.allows(app, agent.agentId, agent));
    if (hasFamily) tests.push((agent) => suitsSidecars(this.#state, this.volumes, app, agent));
    if (pinned) tests.push((agent) => pinned.some((one) => isSameMachine(one, agent)));
    const ids: string[] = [];
    for (const { agent } of agents) {
      this.#checks += 0.1 + tests.length / 5;
      if (evacuations.has(agent.agentId) || !tests.every((test) => test(agent))) continue;
      if (ids.push(agent.agentId) === maxAgentIds) break;
    }
    return ids;
  }

  /** Whether the cluster could run this many tasks if it were empty. An agent of unknown size has room for any number. */
  hasRoomFor(app: App, count: number): boolean {
    const { agents } = this.#eligibleOf(app);
    // The first agents are nearly always enough, because each of them has room for at least one task.
    if (this.#state.agents.byId.size === 0 || capacityOn(agents.slice(0, count), app) >= count) return true;
    this.#checks += agents.length;
    const hasRoom = capacityOn(agents, app) >= count;
    this.usesAgentList ||= !hasRoom;
    return hasRoom;
  }

  #eligibleOf(app: App): EligibleAgents {
    const shape = this.shapeOf(app);
    const eligible = this.eligible.get(shape) ?? this.#state.requests.eligible.get(shape) ?? this.#findEligible(app);
    this.eligible.set(shape, eligible);
    return eligible;
  }

  #findEligible(app: App): EligibleAgents {
    const { agents: known, config, homeRegion } = this.#state;
    this.#checks += checksPerShape + known.byId.size;
    this.#hasNewResults = true;
    const amounts = instanceAmounts(app);
    // Without the feature, Marathon lacks the GPU capability, and the master excludes agents with GPUs by itself.
    const avoidsGpus = config.enableFeatures.includes("gpu_resources") && avoidsGpuAgents(app, config);
    const large = [...known.byId.values()].filter((agent) => tasksThatFit(agent, amounts) > 0);
    const agents = large.filter(
      ({ agent, total, ip }) =>
        !(avoidsGpus && total?.["gpus"]) &&
        networkMismatches(config, app, ip).length === 0 &&
        platformMismatches(config, app, agent).length === 0 &&
        constraintMismatches(app, agent, [], homeRegion).length === 0,
    );
    return { agents, isRestricted: app.constraints.length > 0 || agents.length < large.length };
  }
}

/** Returns a test for the part of a constraint that depends on the placed instances. It avoids scanning them for each agent. */
function testOf(constraint: readonly string[], placed: readonly PlacedInstance[]): (agent: AgentInfo) => boolean {
  const [field = "", operator] = constraint;
  const values = placed.map((instance) => constraintValueOfInstance(instance, field));
  const counts = new Map<string | undefined, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  if (operator !== "GROUP_BY" && operator !== "CLUSTER") {
    const limit = limitOf(constraint);
    return (agent) => (counts.get(constraintValue(agent, field)) ?? 0) < limit;
  }
  // These two operators give the same result for all values that have the same number of instances.
  const byCount = new Map<number, boolean>();
  return (agent) => {
    const count = counts.get(constraintValue(agent, field)) ?? 0;
    const isMet = byCount.get(count) ?? meetsConstraint(constraint, agent, values);
    byCount.set(count, isMet);
    return isMet;
  };
}
