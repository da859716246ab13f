import type { Plan } from "@mesolite/api";
import type { Definition } from "../apply/read-definitions.ts";
import { send } from "../apply/send.ts";
import { CommandError } from "../report.ts";
import { ifAvailable } from "../cluster/request.ts";
import { checkedInfo } from "../cluster/version-check.ts";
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
  return (await ifAvailable(checkedInfo(marathon)))?.hasObjections === true;
}

/** @throws CommandError if this Marathon would ignore `dryRun` and make the change */
export async function requireDryRuns(marathon: string): Promise<void> {
  if (!(await supportsDryRuns(marathon)))
    throw new CommandError("This Marathon does not support dry runs of apps, so nothing was sent.");
}
