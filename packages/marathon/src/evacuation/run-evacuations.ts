/**
 * An evacuation moves all instances off an agent. Like a deployment, it is level-triggered: only the request is stored, and each
 * step compares the request with the instances. A new leader therefore continues where the previous one stopped.
 */
import { pinHosts, pinsOn, releaseHost } from "../instances/pin-hosts.ts";
import { decline } from "../launch-queue/process-offers.ts";
import { withdrawReplacements } from "../relocation/relocate.ts";
import { forgetAgent } from "../state/coverage.ts";
import { type ActiveEvacuation, recordOf } from "../state/evacuation-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";
import { isEvacuating } from "./drain-marks.ts";
import { occupantsOf } from "./evacuation-plan.ts";

/** Starts an evacuation, or changes its options. */
export function startEvacuation(turn: Turn, evacuation: ActiveEvacuation): void {
  const { state } = turn;
  const { instanceIds, agentId } = evacuation;
  if (!state.evacuations.has(agentId)) log(turn, "info", `Evacuating agent ${agentId}`);
  state.evacuations.set(agentId, evacuation);
  turn.persist(storeKeys.evacuation(agentId), recordOf(evacuation));
  if (evacuation.leaveData) for (const { appId, host } of pinsOn(state, agentId)) releaseHost(turn, appId, host);
  // An app in the launch queue may have data on the agent too, and be between two tasks.
  else for (const appId of [...instanceIds.keys(), ...state.queue.keys()]) pinHosts(turn, appId);
  for (const appId of [...instanceIds.keys(), ...forgetAgent(state, agentId), ...state.containerFiles.awaited.keys()])
    turn.touchedApps.add(appId);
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
  for (const { app, appId } of moving)
    if (app && !state.deployments.hasApp(appId) && !isEvacuating(turn, appId)) withdrawReplacements(turn, app, startedAtMs);
  for (const appId of evacuation.instanceIds.keys()) turn.touchedApps.add(appId);
  // The agent's offers were declined with a long filter.
  for (const role of state.subscribedRoles) wantRevive(turn, role);
}
