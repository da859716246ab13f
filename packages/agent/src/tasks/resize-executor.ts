import { scalarTotal } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import { sandboxDiskMiB } from "../containers/container-spec.ts";
import type { ContainerSize } from "../state/effect.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { isHostedBy, isOpen } from "../state/executor-table.ts";
import type { Turn } from "../state/turn.ts";

/** The container of an executor has the room of its tasks and its own: it grows and shrinks with them. One that has not started can't. */
export function resizeExecutor(turn: Turn, executor: ExecutorRecord): void {
  const { containerId, phase } = executor;
  if (phase === "running") turn.effects.push({ kind: "resizeContainer", containerId, ...roomOf(turn, executor) });
}

/** Its container has just started with the room that was needed when it was asked for: tasks may have come and gone since. */
export function fitExecutor(turn: Turn, executor: ExecutorRecord): void {
  const { spec } = executor;
  const room = roomOf(turn, executor);
  if (parts.some((part) => spec?.[part] !== room[part])) resizeExecutor(turn, executor);
}

const parts = ["cpus", "memMiB", "diskMiB", "networkMbits"] as const;

/** What its tasks and itself need together. Asked whenever one of perhaps a thousand tasks comes or goes: nothing is copied for it. */
export function roomOf({ state }: Turn, { frameworkId, executorId, info }: ExecutorRecord): ContainerSize {
  let [cpusMillis, memMillis, diskMiB] = [0, 0, 0];
  let networkMbits: number | undefined; // Whoever takes none has a share that follows its CPUs.
  const add = (resources: readonly Resource[] = []): void => {
    cpusMillis += Math.round((scalarTotal(resources, "cpus") ?? 0) * 1000);
    memMillis += Math.round((scalarTotal(resources, "mem") ?? 0) * 1000);
    diskMiB += sandboxDiskMiB(resources) ?? 0;
    const mbits = scalarTotal(resources, "network_bandwidth");
    if (mbits !== undefined) networkMbits = (networkMbits ?? 0) + mbits;
  };
  add(info.resources);
  for (const run of state.frameworks.get(frameworkId)?.runs.values() ?? [])
    if (isOpen(run) && isHostedBy(run, executorId)) add(run.task.info.resources);
  return { cpus: cpusMillis / 1000, memMiB: memMillis / 1000, diskMiB, networkMbits };
}
