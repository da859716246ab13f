import type { Random } from "@mesolite/base";
import type { World } from "../world.ts";

/** The simulated cluster to inject faults into, and the time at which all faults are healed. */
export interface FaultContext {
  readonly world: World;
  readonly draw: Random;
  readonly untilMs: number;
}
