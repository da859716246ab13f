import { errorMessage } from "@mesolite/base";
import { type Repair, repairSteps } from "@mesolite/membership";
import { ClusterError } from "../cluster-error.ts";
import type { Identity } from "../machine/identity.ts";
import type { MachineConfig } from "../machine/machine-config.ts";
import { writeMachineConfig } from "../machine/machine-files.ts";
import type { ManagedZooKeeper } from "../zookeeper/managed-zookeeper.ts";

type Actions<R extends Repair> = Record<Exclude<(typeof repairSteps)[R][number], "suspend" | "resume">, () => Promise<unknown>>;

/** Runs the steps of a repair in the order that `repairSteps` prescribes. */
export async function runRepair<R extends Repair>(
  repair: R,
  { layout, config }: Pick<Identity, "layout" | "config">,
  changes: Partial<MachineConfig>,
  actions: Actions<R>,
): Promise<void> {
  const all: Readonly<Record<string, () => Promise<unknown>>> = {
    ...actions,
    suspend: () => writeMachineConfig(layout, { ...config, suspension: repair }),
    resume: () => writeMachineConfig(layout, { ...config, ...changes, suspension: undefined, isRemoved: undefined }),
  };
  for (const step of repairSteps[repair]) await all[step]?.();
}

/** If ZooKeeper cannot be recovered, the machine gets its previous settings back, so that it can still start. */
export async function makeOnlyVoter(
  { layout, config }: Pick<Identity, "layout" | "config">,
  ensemble: Pick<ManagedZooKeeper, "recover">,
): Promise<void> {
  try {
    await ensemble.recover();
  } catch (error) {
    await writeMachineConfig(layout, config);
    throw new ClusterError("unavailable", `Cannot recover ZooKeeper: ${errorMessage(error)}`);
  }
}
