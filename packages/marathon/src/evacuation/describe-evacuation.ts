import type { EvacuatedApp } from "@mesolite/api";
import type { ActiveEvacuation } from "../state/evacuation-state.ts";
import type { ReadContext } from "../turn.ts";
import { currentPhase, occupantsOf, relocationOf, statusOf } from "./evacuation-plan.ts";

export type AppProgress = Omit<EvacuatedApp, "text"> & { readonly host: string };

/**
 * Returns the progress of the apps on the agent. The evacuation may be a dry run that is not part of the state.
 * @param onlyAppId limits the result to one app
 */
export function describeEvacuation(now: ReadContext, evacuation: ActiveEvacuation, onlyAppId?: string): AppProgress[] {
  const evacuations = new Map(now.state.evacuations).set(evacuation.agentId, evacuation);
  const occupants = occupantsOf(now.state, evacuation);
  const phase = currentPhase(evacuation, occupants);
  return occupants
    .filter(({ appId }) => onlyAppId === undefined || appId === onlyAppId)
    .map((occupant) => {
      const { appId, app, method, instances } = occupant;
      const status = statusOf(now, evacuation, occupant, phase);
      const relocation = app && status === "moving" ? relocationOf(now, app, evacuations) : undefined;
      const host = instances[0]?.agent?.host ?? "";
      return { appId, instances: instances.length, method, status: relocation?.status ?? status, host };
    });
}
