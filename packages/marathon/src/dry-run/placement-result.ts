import type { QuotaLack } from "../explain/causes.ts";
import type { WaitsForData } from "../explain/data-causes.ts";
import type { PlacedInstance } from "../matching/placed-instances.ts";
import type { LackingSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";

/** What becomes of the instances that an app is to launch. */
export interface Outcome {
  readonly app: App;
  /** By agent, how many. */
  readonly placement: Map<string, number>;
  /** Of the present definition that have a place, those that run already among them. */
  readonly placed: PlacedInstance[];
  /** Instances that find no place. */
  waiting: number;
  /** Those of them that can be nowhere but where their data is, and why they do not start there. */
  readonly atHome: Omit<WaitsForData, "kind">[];
  /** Quota is in the way, or a secret that is not there, and no agent. */
  lack?: QuotaLack | LackingSecrets | undefined;
}

export function newOutcome(app: App, placed: readonly PlacedInstance[], lack?: LackingSecrets): Outcome {
  return { app, placement: new Map(), placed: [...placed], waiting: 0, atHome: [], lack };
}
