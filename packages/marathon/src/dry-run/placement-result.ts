import type { QuotaLack } from "../explain/causes.ts";
import type { WaitsForData } from "../explain/data-causes.ts";
import type { PlacedInstance } from "../matching/placed-instances.ts";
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
   * The waiting instances that can run only on the agent that holds their volumes, each with the reason why it cannot start
   * there.
   */
  readonly atHome: Omit<WaitsForData, "kind">[];
  /** Set if quota or a missing secret blocks the launch, regardless of the agents. */
  lack?: QuotaLack | UnavailableSecrets | undefined;
}

export function newPlacementResult(app: App, placed: readonly PlacedInstance[], lack?: UnavailableSecrets): PlacementResult {
  return { app, placement: new Map(), placed: [...placed], waiting: 0, atHome: [], lack };
}
