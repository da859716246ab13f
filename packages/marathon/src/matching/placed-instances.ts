import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** All that constraints ask of an instance that is there already. */
export type PlacedInstance = Pick<Instance, "agent">;

/** Instances that constraints look at: those of the present configuration that have a place, and all that go back to where their data is. */
export function placedInstances(state: MarathonState, app: App): Instance[] {
  const config = app.versionInfo.lastConfigChangeAt;
  return state.instances
    .ofApp(app.id)
    .filter((instance) => instance.reservation || (hasLiveTask(instance) && instance.configVersion === config));
}
