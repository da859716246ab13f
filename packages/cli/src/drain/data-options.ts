/** The handling of a machine's data in `drain` and `leave`. */
import type { Evacuation } from "@mesolite/api";
import { CommandError } from "../report.ts";
import { ask, isInteractive } from "../terminal/ask.ts";
import { print } from "../terminal/print.ts";
import { volumeLine } from "./evacuation-text.ts";

export interface DataOptions {
  readonly moveVolumes?: boolean | undefined;
  readonly leaveData?: boolean | undefined;
}

/**
 * Offers the options that would change the plan: as questions on a terminal, and otherwise as suggestions.
 * @returns the new options if the operator has chosen any
 */
export async function offerDataOptions(plan: Evacuation, given: DataOptions, mayAsk: boolean): Promise<DataOptions | undefined> {
  const offer = async (action: string, flag: string): Promise<true | undefined> => {
    if (mayAsk && isInteractive()) return /^y(es)?$/i.test(await ask(`Do you want to ${action}? [y/N] `)) || undefined;
    await print(`To ${action}, add ${flag}\n`);
    return undefined;
  };
  let { moveVolumes, leaveData } = given;
  if (plan.volumes?.some(({ status }) => status === "stays"))
    moveVolumes ??= await offer("move the volumes and their apps to other machines", "--move-volumes");
  const movable = ["noOtherAgent", ...((moveVolumes ?? plan.options?.moveVolumes) ? ["persistentVolume"] : [])];
  if (plan.apps.some(({ hostPaths, method }) => hostPaths?.length && movable.includes(method)))
    leaveData ??= await offer("start the apps with host paths elsewhere, without that data", "--leave-data");
  return moveVolumes === given.moveVolumes && leaveData === given.leaveData ? undefined : { moveVolumes, leaveData };
}

/** @throws CommandError if the volumes are to move, and the plan shows that they would not */
export function requireMovable(plan: Evacuation): void {
  const stuck = plan.volumes?.filter(({ status }) => status === "failed") ?? [];
  if (stuck.length > 0)
    throw new CommandError(["Nothing was changed, because these volumes cannot move:", ...stuck.map(volumeLine)].join("\n  "));
}
