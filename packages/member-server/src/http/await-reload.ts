import { setTimeout as sleep } from "node:timers/promises";
import type { Machine } from "@mesolite/api";
import { memberMasters } from "@mesolite/membership";
import type { MasterContext } from "../masters/open-master.ts";

/** A master that hangs delays a change by this time. */
const timeoutMs = 5_000;
const pollIntervalMs = 100;
/** A daemon notices a changed file within 450 ms. Agent machines receive a change at the same time as the masters. */
const reloadMs = 600;

/** Waits until the daemons use the current users and teams, so that the caller's next request can rely on them. */
export async function awaitReload({ replica: { view }, machines }: MasterContext): Promise<void> {
  const signal = AbortSignal.timeout(timeoutMs);
  const awaitFiles = async (master: Machine): Promise<void> => {
    const client = machines.clientOf(master);
    while ((await client.machine({ signal })).writtenRevision < view.revision) await sleep(pollIntervalMs, undefined, { signal });
  };
  await Promise.allSettled(memberMasters(view).map(awaitFiles));
  await sleep(reloadMs);
}
