import { assert } from "@mesolite/base";
import { updateAutoscaler } from "./autoscale/run-autoscalers.ts";
import { keepStableScale } from "./deployments/actions.ts";
import { followOwner, withSidecars } from "./deployments/follow-owner.ts";
import { advance, deploymentBusyWith } from "./deployments/run-deployments.ts";
import { dropIfRemoved, settleMigration } from "./deployments/run-migration.ts";
import { drainMarks, wakeEvacuatedApps } from "./evacuation/drain-marks.ts";
import { updateCoverage, keepOnePerAgent, retireOnUnmatchedAgents } from "./every-agent/update-coverage.ts";
import { recordNotes } from "./history/deployment-history.ts";
import { settleLeftFiles } from "./instances/left-files.ts";
import { pinHosts } from "./instances/pin-hosts.ts";
import { settleReplicas } from "./instances/replica-records.ts";
import { updateScheduledApps } from "./jobs/scheduled-apps.ts";
import { settleRuns } from "./jobs/settle-runs.ts";
import { processOffers } from "./launch-queue/process-offers.ts";
import { refreshQueue } from "./launch-queue/refresh-queue.ts";
import { settleOfferDemand } from "./launch-queue/revive.ts";
import { advanceMoves, moveMarks } from "./rebalance/move-queue.ts";
import { relocate } from "./relocation/relocate.ts";
import { decommissionAll, scaleTo } from "./scaling/scale-app.ts";
import { publishServices } from "./services/publish-services.ts";
import { endedOf } from "./state/completions.ts";
import { markServiceChanged } from "./state/service-state.ts";
import { specOf } from "./state/spec-of.ts";
import { setTimer, type Turn } from "./turn.ts";
import { trimCompletion } from "./versions/record-completion.ts";
import { recordIfSteady } from "./versions/version-health.ts";
import { advanceVolumeOperations } from "./volume-operations/run-operations.ts";
import { settleVolumes } from "./volumes/settle-volumes.ts";

/**
 * The maximum number of rounds. Processing an app may mark it for processing again, but this always converges within a few
 * rounds. Reaching the limit means that two rules undo each other.
 */
const maxRounds = 50;

/**
 * Runs after every event: compares the desired and actual state of the affected apps, advances deployments, matches offers,
 * requests more offers and publishes the changes to services. If too many apps are affected, some are deferred.
 */
export function settle(turn: Turn): void {
  advanceMoves(turn);
  settleApps(turn);
  processOffers(turn);
  settleApps(turn);
  settleOfferDemand(turn);
  publishServices(turn);
  if (turn.state.unsettledApps.size > 0) setTimer(turn, "settle", turn.nowMs, { kind: "unsettledApps" });
}

function settleApps(turn: Turn): void {
  advanceVolumeOperations(turn);
  for (let round = 0; turn.touchedApps.size > 0; round++) {
    assert(round < maxRounds, `app state did not converge: ${[...turn.touchedApps].join(", ")}`);
    settleRuns(turn);
    advanceMoves(turn);
    const touched = withSidecars(turn, turn.takeTouched());
    for (const appId of touched) {
      recordNotes(turn, appId);
      pinHosts(turn, appId);
      dropIfRemoved(turn, appId);
      updateCoverage(turn, appId);
      updateAutoscaler(turn, appId);
      settleVolumes(turn, appId);
    }
    advanceDeployments(turn, touched);
    updateScheduledApps(turn, touched);
    wakeEvacuatedApps(turn, touched);
    for (const appId of touched) {
      const isRelocating = relocate(turn, appId, [...drainMarks(turn, appId), ...moveMarks(turn, appId)]);
      if (!followOwner(turn, appId)) {
        if (deploymentBusyWith(turn, appId)) keepStableScale(turn, appId);
        else if (!isRelocating) keepScale(turn, appId);
      }
      refreshQueue(turn, appId);
      settleReplicas(turn, appId);
      settleLeftFiles(turn, appId);
      recordIfSteady(turn, appId);
      markServiceChanged(turn.state.services, appId);
    }
    advanceVolumeOperations(turn);
  }
}

function advanceDeployments(turn: Turn, touched: readonly string[]): void {
  const { deployments } = turn.state;
  for (const { plan } of deployments.ofApps(touched)) {
    const deployment = deployments.get(plan.id); // Advancing an earlier deployment may have removed this one.
    if (deployment && touched.some((appId) => deployment.open.has(appId))) advance(turn, deployment, touched);
  }
}

/** Scales an app that no deployment is changing to its desired instance count. */
function keepScale(turn: Turn, appId: string): void {
  const app = specOf(turn.state, appId);
  trimCompletion(turn, appId);
  if (!app) return decommissionAll(turn, appId);
  if (app.lifecycle === "once" && turn.state.root.apps.has(appId)) return settleMigration(turn, app);
  if (!app.onEveryAgent) return scaleTo(turn, app, app.instances - endedOf(turn.state, app));
  keepOnePerAgent(turn, app);
  retireOnUnmatchedAgents(turn, app);
}
