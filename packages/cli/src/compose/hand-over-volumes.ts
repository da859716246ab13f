import { setTimeout as sleep } from "node:timers/promises";
import type { ConvertedProject, Handover } from "@mesolite/compose";
import { waitForApps } from "../apply/wait-for-apps.ts";
import type { WaitOptions } from "../apply/wait-options.ts";
import { bestEffort, change, marathonAt } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";

const pollMs = 500;

/**
 * Stops the services whose per-instance volumes become named volumes, and copies the data. Their definitions keep the old volumes
 * until the project is deployed, so after an interruption the next `apply` copies the latest data again.
 * @throws CommandError after starting the services again
 */
export async function handOverVolumes(
  { handovers, input }: ConvertedProject,
  marathon: string,
  { force, timeout }: WaitOptions,
): Promise<void> {
  const { apps } = marathonAt(marathon);
  const owners = new Set(handovers.flatMap(({ from }) => (from.state === "retained" ? [] : from.appId)));
  const stopped = new Map<string, number>();
  try {
    for (const id of owners) {
      await print(`Stopping ${id} to copy its data. If this command is interrupted, run it again\n`);
      const { deploymentId } = await change(id, apps.update(id, { instances: 0 }, { force }));
      stopped.set(id, input.cluster?.apps.get(id)?.instances ?? 0);
      await waitForApps(marathon, deploymentId, { isOurs: () => false }, timeout);
    }
    for (const handover of handovers) await copy(handover, marathon, timeout);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    const lines = [error.message, "The project was not deployed, and its data is unchanged."];
    for (const [id, instances] of stopped) {
      const isStarted = instances > 0 && (await bestEffort(apps.update(id, { instances }, { force: true })));
      lines.push(isStarted ? `${id} starts again.` : `${id} is stopped; start it with "mesolite scale ${id} ${instances || 1}".`);
    }
    throw new CommandError(lines.join("\n"));
  }
}

async function copy({ from, to }: Handover, marathon: string, timeoutMs = Infinity): Promise<void> {
  const { volumeOperations } = marathonAt(marathon);
  const subject = `Copying the volume ${from.containerPath} of ${from.appId} to ${to}`;
  const untilMs = performance.now() + timeoutMs;
  for (const { id } of await change(subject, volumeOperations.start({ kind: "restore", target: to, from: from.id }))) {
    await withProgress(subject, async (show) => {
      for (;;) {
        const { step, message = step } = await change(subject, volumeOperations.get(id));
        if (step === "done") return;
        if (step === "failed" || step === "cancelled") throw new CommandError(`${subject} failed: ${message}`);
        if (performance.now() > untilMs) {
          await bestEffort(volumeOperations.cancel(id));
          throw new CommandError(`${subject} took longer than --timeout: ${message}`);
        }
        show(`${subject}: ${message}`);
        await sleep(pollMs);
      }
    });
  }
  await print(`Copied the volume ${from.containerPath} of ${from.appId} to ${to}\n`);
}
