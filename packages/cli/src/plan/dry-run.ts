import type { Plan } from "@mesolite/api";
import type { Definition } from "../apply/read-definitions.ts";
import { send } from "../apply/send.ts";
import { CommandError } from "../report.ts";
import { change, ifAvailable, marathonAt } from "../cluster/request.ts";
import type { ConsentOptions } from "./objections.ts";

/**
 * Runs a dry run of one definition.
 * @throws CommandError with Marathon's message if it is rejected
 */
export async function dryRunOf(
  definition: Definition,
  marathon: string,
  { isQuiet = false, removeOrphans }: { readonly isQuiet?: boolean } & Pick<ConsentOptions, "removeOrphans"> = {},
): Promise<Plan> {
  return (await send(definition, marathon, {
    dryRun: true,
    isPlanned: isQuiet,
    accept: removeOrphans ? ["removal"] : undefined,
  })) as Plan;
}

/** Whether this Marathon supports dry runs. Apache Marathon ignores `dryRun` for an app and makes the change. */
export async function supportsDryRuns(marathon: string): Promise<boolean> {
  // The test for other releases is a dry run on the root group, which a deployer is denied, with an entry in the audit log.
  if ((await ifAvailable(marathonAt(marathon).info({ embed: ["hasObjections"] })))?.hasObjections) return true;
  return change("Checking whether Marathon supports dry runs", marathonAt(marathon).plans.isSupported());
}

/** @throws CommandError if this Marathon would ignore `dryRun` and make the change */
export async function requireDryRuns(marathon: string): Promise<void> {
  if (!(await supportsDryRuns(marathon)))
    throw new CommandError("This Marathon does not support dry runs of apps, so nothing was sent.");
}
