/** The conditions under which a machine runs no daemons. */
import { existsSync } from "node:fs";
import { suspensionText } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { componentSpecs } from "../components/component-specs.ts";
import { type Runner, stopOrder } from "../components/runner.ts";
import type { Identity } from "../machine/identity.ts";
import type { MachineConfig } from "../machine/machine-config.ts";
import { readMachineConfig, writeMachineConfig } from "../machine/machine-files.ts";
import { hasAddress, missingAddressError } from "../machine/presence.ts";
import { runCleanup } from "../components/run-cleanup.ts";
import type { Daemons } from "./daemons.ts";
import type { MasterLink } from "./master-link.ts";
import type { Synchronizer } from "./synchronizer.ts";
import type { Loops } from "../loops.ts";

/** Call this before any request is sent, so that a copy of a machine cannot disturb the original. @throws StartError */
export async function checkMayStart(config: MachineConfig): Promise<void> {
  const { name, ip, suspension } = config;
  // A machine that has moved or was dropped gets as far as `retireMachine`, because some of its units may still be running.
  if (suspension !== undefined && suspension !== "moved" && suspension !== "dropped")
    throw new StartError(suspensionText(name, suspension));
  if (!(await hasAddress(ip))) throw missingAddressError(config);
}

interface Parts {
  readonly identity: Identity;
  readonly link: MasterLink;
  readonly loops: Loops;
  readonly sync: Synchronizer;
  readonly daemons: Daemons;
  readonly runner: Runner;
}

/**
 * Stops a machine that the cluster no longer lists with these settings. Only a removal shuts down the agent, which deletes its ID.
 * @returns the message for the operator
 */
export async function retireMachine({ identity, link, loops, sync, daemons, runner }: Parts): Promise<string> {
  const { layout, config } = identity;
  const stopped = loops.stop();
  const standing = config.isRemoved ? "removed" : link.dismissal;
  const stored = (await readMachineConfig(layout)) ?? config;
  if (standing === "moved" || standing === "dropped") {
    await writeMachineConfig(layout, { ...stored, suspension: standing });
    await stopped;
    for (const name of stopOrder) await runner.stop(name);
    // The cluster has replaced the tasks of a dropped master.
    if (standing === "dropped" && existsSync(layout.workDir("agent")))
      await runCleanup(componentSpecs(identity).agent, "--recover=kill_tasks");
    return suspensionText(config.name, standing);
  }
  await writeMachineConfig(layout, { ...stored, isRemoved: true });
  await daemons.stopAll(() => (config.isRemoved ? Promise.resolve() : sync.leaveEnsemble()));
  await stopped;
  return `${config.name} was removed from the cluster. Its daemons are stopped, and its data remains in ${layout.dir}`;
}
