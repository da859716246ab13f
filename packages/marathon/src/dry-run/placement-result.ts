import type { PredictedLaunch } from "@mesolite/api";
import type { QuotaLack } from "../explain/causes.ts";
import type { WaitsForData } from "../explain/data-causes.ts";
import type { NamedVolumeCause } from "../explain/named-causes.ts";
import type { PlacedInstance } from "../matching/placed-instances.ts";
import type { Instance } from "../model/instance.ts";
import type { UnavailableSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";

/** The simulated placement of an app's instances. */
export interface PlacementResult {
  readonly app: App;
  /** The number of new instances by agent ID. */
  readonly placement: Map<string, number>;
  /** The placed instances of the current definition, including those that are already running. */
  readonly placed: PlacedInstance[];
  /** The number of instances that could not be placed. */
  waiting: number;
  /**
   * The unplaced instances that must run on a specific agent because their volumes are there. Each entry says why the instance
   * cannot start on that agent.
   */
  readonly atHome: Omit<WaitsForData, "kind">[];
  /** The old instances that are stopped in order to be replaced. */
  readonly stopped: Instance[];
  /** Set if one of them stops before its replacement starts, although the upgrade strategy does not ask for that. */
  stopsFirst?: true;
  /** The placed instances for which the master would make room. */
  readonly preempting: PredictedLaunch[];
  /** Set if quota, a named volume or a missing secret blocks the launch, regardless of the agents. */
  lack?: QuotaLack | NamedVolumeCause | UnavailableSecrets | undefined;
}

export function newPlacementResult(app: App, placed: readonly PlacedInstance[], lack?: UnavailableSecrets): PlacementResult {
  return { app, placement: new Map(), placed: [...placed], waiting: 0, atHome: [], stopped: [], preempting: [], lack };
}
