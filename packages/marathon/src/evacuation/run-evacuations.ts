/**
 * An evacuation moves all instances off an agent. Like a deployment, it is level-triggered: only the request is stored, and each
 * step compares the request with the instances. A new leader therefore continues where the previous one stopped.
 */
import { killWithoutDrain, requestKill } from "../instances/kill-service.ts";
import { decline } from "../launch-queue/process-offers.ts";
import { counts, type Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { retireInstances, scaleTo, scheduleInstances } from "../scaling/scale-app.ts";
import { forgetAgent } from "../state/coverage.ts";
import type { ActiveEvacuation } from "../state/evacuation-state.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import {
  currentPhase,
  type Method,
  occupantsOf,
  relocationMethodOf,
  relocationOf,
  servesFromMs,
  statusOf,
} from "./evacuation-plan.ts";

/** Starts an evacuation, or changes its options. */
export function startEvacuation(turn: Turn, evacuation: ActiveEvacuation): void {
  const { state } = turn;
  const { instanceIds, ...record } = evacuation;
  const { agentId } = record;
  if (!state.evacuations.has(agentId)) log(turn, "info", `Evacuating agent ${agentId}`);
  state.evacuations.set(agentId, evacuation);
  turn.persist(storeKeys.evacuation(agentId), record);
  for (const appId of [...instanceIds.keys(), ...forgetAgent(state, agentId)]) turn.touchedApps.add(appId);
  const offers = [...state.offers.values()].filter(({ agent_id }) => agent_id.value === agentId);
  for (const { id } of offers) for (const queued of [state.offers, state.spread.skipped]) queued.delete(id.value);
  decline(turn, offers, state.config.declineOfferDurationMs);
}

/** Ends an evacuation. Instances that have moved stay where they are, and replacements that are still surplus are stopped. */
export function endEvacuation(turn: Turn, evacuation: ActiveEvacuation): void {
  const { state } = turn;
  const { agentId, startedAtMs } = evacuation;
  const moving = occupantsOf(state, evacuation).filter(({ method }) => method === "replace");
  state.evacuations.delete(agentId);
  turn.persist(storeKeys.evacuation(agentId), undefined);
  log(turn, "info", `The evacuation of agent ${agentId} has ended`);
  for (const { app, appId } of moving) {
    if (!app || state.deployments.hasApp(appId) || relocationOf(turn, app)) continue;
    const isReplacement = (instance: Instance): boolean => counts(instance) && instance.createdAtMs >= startedAtMs;
    const replacements = leastUsefulFirst(turn, state.instances.ofApp(appId).filter(isReplacement));
    retireInstances(turn, appId, replacements.slice(0, Math.max(0, state.instances.tallyOf(appId).counted - app.instances)));
  }
  for (const appId of evacuation.instanceIds.keys()) turn.touchedApps.add(appId);
  // The agent's offers were declined with a long filter.
  for (const role of state.subscribedRoles) wantRevive(turn, role);
}

function leastUsefulFirst({ state, nowMs }: Turn, instances: readonly Instance[]): Instance[] {
  const serves = (instance: Instance): number => Number(servesFromMs(state, instance) <= nowMs);
  return instances.toSorted((a, b) => serves(a) - serves(b) || b.createdAtMs - a.createdAtMs);
}

/**
 * Scales an app that no deployment is changing. While the app has instances to move, it may exceed its instance count within the
 * limits of its upgrade strategy.
 */
export function scaleAndRelocate(turn: Turn, app: App): void {
  const relocation = turn.state.evacuations.size > 0 ? relocationOf(turn, app) : undefined;
  if (!relocation) return scaleTo(turn, app, app.instances);
  const { staying, start, stop, recheckAtMs } = relocation;
  // A surplus arises if an instance on the agent fails after its replacement was scheduled.
  const surplus = staying.length - app.instances;
  if (surplus > 0) retireInstances(turn, app.id, leastUsefulFirst(turn, staying).slice(0, surplus));
  stopInstances(turn, app.id, relocationMethodOf(app), stop);
  scheduleInstances(turn, app, start);
  if (recheckAtMs < Infinity) setTimer(turn, `relocate/${app.id}`, recheckAtMs, { kind: "steadyCheck", appId: app.id });
}

/** Stops the instances that do not wait for a replacement, once the evacuation has reached their phase. */
export function advanceEvacuations(turn: Turn, touched: readonly string[]): void {
  const { state } = turn;
  for (const evacuation of state.evacuations.values()) {
    if (!touched.some((appId) => evacuation.instanceIds.has(appId))) continue;
    const occupants = occupantsOf(state, evacuation);
    const phase = currentPhase(evacuation, occupants);
    for (const occupant of occupants) {
      const { appId, method, instances } = occupant;
      // The agent may have started a kill itself, after failed health checks. Only a KILL call makes the limit apply to it.
      if (evacuation.maxGracePeriodMs !== undefined)
        for (const { id, condition } of instances) if (condition === "Killing") killWithoutDrain(turn, id);
      const status = statusOf(turn, evacuation, occupant, phase);
      if (status === "waitsForJob") {
        const atMs = evacuation.startedAtMs + evacuation.jobTimeoutMs;
        setTimer(turn, `evacuate/${appId}`, atMs, { kind: "steadyCheck", appId });
      }
      if (status !== "stopping") continue;
      const running = instances.filter((instance) => counts(instance) && !isBeingKilled(state.kills, instance));
      stopInstances(turn, appId, method, running);
    }
  }
}

/**
 * An instance that gets no separate replacement is kept, and only its task is killed. The instance then waits for its next task,
 * with the same number and volumes.
 */
function stopInstances(turn: Turn, appId: string, method: Method, instances: readonly Instance[]): void {
  if (method === "replace" || method === "everyAgent") retireInstances(turn, appId, instances);
  else for (const { id } of instances) requestKill(turn, id);
}
