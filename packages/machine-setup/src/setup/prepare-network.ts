/** The steps of `init` and `join` for the cluster network. The member daemon does the rest. */
import { capacityText, expectedNetworkRange, firstOverlap, parseNetworkRange } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import {
  canInstallPackages,
  installPackages,
  missingNetworkPackages,
  networkHost,
  usedRanges,
} from "@mesolite/member-server/parts";
import type { PlannedMachine, SetupRequest } from "./setup-request.ts";

/** Checks `--network-range` for a new cluster. @throws StartError */
export async function checkNetworkRange({ goal, report }: SetupRequest, { ip, flags }: PlannedMachine): Promise<void> {
  if (goal.command !== "init" || goal.networkRange === undefined) return;
  const range = goal.networkRange;
  if (goal.backup) throw new StartError("--network-range cannot be used with --restore, because the backup has the range");
  if (!parseNetworkRange(range)) throw new StartError(`--network-range ${range}: expected ${expectedNetworkRange}`);
  const overlap = firstOverlap(range, await usedRanges(networkHost(ip), flags));
  if (overlap !== undefined)
    throw new StartError(`--network-range ${range} overlaps ${overlap}, which this machine uses. Choose another range`);
  report(capacityText(range));
}

/** The member daemon reports the packages that are still missing. */
export async function installNetworkPackages({ mayInstall, report }: SetupRequest, { ip }: PlannedMachine): Promise<void> {
  const host = networkHost(ip);
  const missing = host.unsupported === undefined && canInstallPackages() ? await missingNetworkPackages(host) : [];
  if (missing.length > 0 && (await mayInstall(`The cluster network needs ${missing.join(" and ")}`)))
    await installPackages(missing, report).catch((error: Error) => report(error.message));
}
