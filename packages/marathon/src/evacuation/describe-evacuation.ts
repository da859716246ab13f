import type { EvacuatedApp } from "@mesolite/api";
import { pinsOn } from "../instances/pin-hosts.ts";
import { mobilityOf } from "../relocation/mobility.ts";
import { planRelocation } from "../relocation/plan-relocation.ts";
import type { App } from "../runspec/app/app.ts";
import type { ActiveEvacuation } from "../state/evacuation-state.ts";
import type { ReadContext } from "../turn.ts";
import { drainMarks } from "./drain-marks.ts";
import { currentPhase, isReplaced, methodOf, occupantsOf, statusOf } from "./evacuation-plan.ts";

export type AppProgress = Omit<EvacuatedApp, "text"> & { readonly host: string };

/**
 * Returns the progress of the apps on the agent, followed by the stopped apps that have host data there. The evacuation may be a
 * dry run that is not part of the state.
 * @param onlyAppId limits the result to the running instances of one app
 */
export function describeEvacuation(now: ReadContext, evacuation: ActiveEvacuation, onlyAppId?: string): AppProgress[] {
  const { state } = now;
  const evacuations = new Map(state.evacuations).set(evacuation.agentId, evacuation);
  const occupants = occupantsOf(state, evacuation);
  const phase = currentPhase(evacuation, occupants);
  const running = occupants
    .filter(({ appId }) => onlyAppId === undefined || appId === onlyAppId)
    .map((occupant): AppProgress => {
      const { appId, app, method, instances } = occupant;
      const status = statusOf(now, evacuation, occupant, phase);
      const isMoving = app && !app.sidecar && status === "moving" && isReplaced(method);
      const plan = isMoving ? planRelocation(now, app, drainMarks(now, appId, evacuations)) : undefined;
      const host = instances[0]?.agent?.host ?? "";
      const hostPaths = app && method !== "job" && method !== "everyAgent" ? hostPathsOf(app) : undefined;
      return { appId, instances: instances.length, method, status: plan?.status ?? status, host, hostPaths };
    });
  if (onlyAppId !== undefined) return running;
  const listed = new Set(running.map(({ appId }) => appId));
  const stopped = pinsOn(state, evacuation.agentId).flatMap(({ appId, host, instances }): AppProgress[] => {
    const app = state.root.apps.get(appId);
    const hostPaths = app && instances > 0 && !listed.has(appId) ? hostPathsOf(app) : undefined;
    if (!app || !hostPaths) return [];
    const status = evacuation.leaveData ? "moving" : "kept";
    return [{ appId, instances: 0, method: methodOf(state, evacuation, app), status, host, hostPaths }];
  });
  return [...running, ...stopped];
}

function hostPathsOf(app: App): readonly string[] | undefined {
  const { hostData } = mobilityOf(app);
  return hostData.length > 0 ? hostData : undefined;
}
