import type { CopyTransfer } from "@mesolite/base";
import type { TransferContext } from "../transfer-context.ts";
import type { VolumeGuard } from "../volume-guard.ts";
import { copyPass } from "./copy-pass.ts";
import { localSource, remoteSource } from "./copy-source.ts";
import { openTunnel, type SourceAgent } from "./tunnel.ts";

/** A longer live pass is followed by another one, so that the changes made meanwhile do not add to the downtime. */
const longPassMs = 30_000;

/** @param agent undefined if the source volumes are on this agent */
export async function copyVolumes(
  { volumes, isFinal }: CopyTransfer,
  agent: SourceAgent | undefined,
  guard: VolumeGuard,
  context: TransferContext,
): Promise<void> {
  const targets = volumes.map(({ from, to }, index) => {
    const source = agent ? remoteSource(agent, index) : localSource(context.volume(from).path);
    const volume = context.volume(to);
    return { source, path: volume.path, stateDir: guard.stateDir(volume) };
  });
  // Another agent makes the same check whenever it accepts a tunnel.
  const requireIdle = isFinal && !agent ? guard.idleCheck(volumes.map(({ from }) => from)) : undefined;
  await requireIdle?.();
  for (let previousMs = Infinity; ;) {
    const startMs = performance.now();
    await copyPass(targets, { isFinal, isDurable: true }, previousMs === Infinity ? context : { ...context, progress: () => {} });
    const durationMs = performance.now() - startMs;
    if (isFinal || durationMs < longPassMs || durationMs > previousMs / 2) break;
    previousMs = durationMs;
  }
  await requireIdle?.();
  if (agent) (await openTunnel(agent, 0, "check", context.signal)).destroy();
}
