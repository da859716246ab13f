import type { Offer } from "@mesolite/wire";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { holderOf } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import type { ReadContext } from "../turn.ts";
import { instanceOfRetained, reusableVolumes } from "../volumes/reuse-retained.ts";

/** Returns the stopped instance that has an app's newest data on the agent of an offer. That agent may have had another ID. */
export function dormantOn({ state, nowMs }: ReadContext, app: App, offer: Offer): Instance | undefined {
  if (!isResident(app)) return undefined;
  const agentId = offer.agent_id.value;
  const holders = new Set(offer.resources?.flatMap((resource) => holderOf(resource)?.instanceId ?? []));
  const instances = [...state.instances.onAgent(agentId), ...[...holders].flatMap((id) => state.instances.get(id) ?? [])];
  const retained = state.volumes.retained.ofApp(app.id).filter((kept) => kept.agent.agentId === agentId);
  return [
    ...instances.filter((one) => one.appId === app.id && one.reservation && !hasLiveTask(one)),
    ...reusableVolumes(state, app, retained).map((kept) => instanceOfRetained(app, kept, nowMs)),
  ].toSorted((a, b) => (b.stoppedAtMs ?? nowMs) - (a.stoppedAtMs ?? nowMs))[0];
}
