/** Ends what a container has left on the machine, and removes all of it but the sandbox. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Cgroups } from "../cgroup/cgroups.ts";
import type { Isolator } from "../isolators/isolator.ts";
import type { TaskLogs } from "../logs/task-logs.ts";
import type { ContainerFiles } from "./container-files.ts";
import { type ContainerIdentity, isSupervisor, killMembers } from "./container-processes.ts";
import { signalProcess } from "./script-runner.ts";

/** Where a container leaves traces. */
export interface Traces {
  readonly files: ContainerFiles;
  readonly logs: TaskLogs;
  readonly cgroups: Cgroups | undefined;
  readonly isolators: readonly Isolator[];
  readonly log: (message: string) => void;
}

/** @param pid its supervisor, where one is known */
export async function release(
  { containerId, pid = 0 }: { readonly containerId: string; readonly pid?: number | undefined },
  traces: Traces,
): Promise<void> {
  await endProcesses({ containerId, pid }, traces.cgroups);
  await removeTraces(containerId, traces);
}

/** The supervisor is given half a second to write down how its command ended. */
export async function endProcesses(container: ContainerIdentity, cgroups: Cgroups | undefined): Promise<void> {
  await killMembers(container, cgroups);
  // Ten seconds: a supervisor in uninterruptible sleep dies when the kernel lets it.
  for (let waitedMs = 0; waitedMs < 10_000 && isSupervisor(container); waitedMs += 5) {
    if (waitedMs >= 500) signalProcess(container.pid, "SIGKILL");
    await sleep(5);
  }
}

/** The files stay as long as the cgroup: by them the next start finds it and tries again. */
export async function removeTraces(containerId: string, { files, logs, cgroups, isolators, log }: Traces): Promise<void> {
  await logs.remove(containerId);
  for (const isolator of isolators) await isolator.release?.(containerId);
  const removed = (await cgroups?.remove(containerId)) ?? true;
  if (removed) await files.remove(containerId);
  else log(`the cgroup of container ${containerId} still has processes: cleanup will be retried at the agent's next start`);
}
