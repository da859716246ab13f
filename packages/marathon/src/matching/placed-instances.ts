import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { evacuationOf } from "../state/evacuation-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { directExposuresOf } from "../runspec/service/direct-ports.ts";

/** The part of a placed instance that constraints need. */
export type PlacedInstance = Pick<Instance, "agent">;

/**
 * Returns the instances that constraints are evaluated against: live instances of the current configuration, and all instances
 * with a reservation. An instance that an evacuation is moving does not count, so that its replacement can take its place.
 */
export function placedInstances(state: MarathonState, app: App): Instance[] {
  const config = app.versionInfo.lastConfigChangeAt;
  const holdsPorts = directExposuresOf(app).length > 0; // An instance of an older version has them too.
  return state.instances
    .ofApp(app.id)
    .filter(
      (instance) =>
        instance.reservation ||
        (hasLiveTask(instance) &&
          (holdsPorts || instance.configVersion === config) &&
          !evacuationOf(state.evacuations, instance)),
    );
}
