import type { BackupHook, CopyTransfer, Transfer } from "@mesolite/base";
import { must } from "@mesolite/base";
import type { Instance } from "../model/instance.ts";
import { isReplacing, type TransferOrder, type VolumeOperationRecord } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { planBackup } from "../volume-backups/plan-backup.ts";
import { limitOf } from "./plan-sources.ts";
import { declarationsOf, liveUsersOf, locationOf, subjectOf } from "./volume-sets.ts";

const defaultHookTimeoutSeconds = 600;
const defaultMaxPauseSeconds = 60;

/** Returns the agent that runs the transfers of an operation. */
export function workerOf({ sets: [first] }: VolumeOperationRecord): string {
  return (first?.next ?? first?.current)?.agent.agentId ?? "";
}

/** Returns the next transfer of the step `copying` or `finishing`, or undefined if the step has completed all of them. */
export function nextTransfer(state: MarathonState, record: VolumeOperationRecord): TransferOrder["transfer"] | undefined {
  if (isReplacing(record)) return fillsOf(state, record)[record.passes];
  return record.passes === 0 ? readOf(state, record) : undefined;
}

/** Only a copy of a volume that is in use needs a second pass while the users are stopped. */
function fillsOf(state: MarathonState, { sets, step, copiedFrom }: VolumeOperationRecord): readonly Transfer[] {
  const fills = sets.flatMap((set) =>
    set.parts.map((part, i) => {
      const volume = must(set.next?.volumes[i], "new volume");
      return { ...part, to: locationOf(set, volume), maxBytes: limitOf(state, set, volume) * 2 ** 20 };
    }),
  );
  const copies = (isInUse: boolean, isFinal: boolean): readonly CopyTransfer[] => {
    const found = fills.flatMap(({ source, uuid, to }) =>
      source?.kind === "copy" && (source.uuid === uuid || copiedFrom !== undefined) === isInUse ? { ...source, to } : [],
    );
    return [...new Set(found.map(({ agentId }) => agentId))].map((sourceAgentId) => {
      const volumes = found.flatMap(({ agentId, from, to }) => (agentId === sourceAgentId ? { from, to } : []));
      return { kind: "copy", sourceAgentId, volumes, isFinal };
    });
  };
  if (step !== "copying") return copies(true, true);
  const imports = fills.flatMap(({ source, to, maxBytes }): Transfer[] =>
    source?.kind === "import" ? [{ kind: "import", to, maxBytes: maxBytes < Infinity ? Math.ceil(maxBytes) : undefined }] : [],
  );
  const volumes = fills.flatMap(({ source, to }) =>
    source?.kind === "restore" ? { snapshotId: source.snapshotId, name: source.name, to } : [],
  );
  const restores: Transfer[] = volumes.length > 0 ? [{ kind: "restore", volumes }] : [];
  return [...imports, ...restores, ...copies(false, true), ...copies(true, false)];
}

function readOf(state: MarathonState, { kind, sets, isScheduled = false }: VolumeOperationRecord): Transfer {
  const members = sets.flatMap((set) => set.parts.map((part) => ({ set, part, from: locationOf(set, part) })));
  const hooks = new Map<string, BackupHook>();
  const pauses: number[] = [];
  for (const { set, part } of members) {
    for (const { spec, containerPath, backup = {} } of declarationsOf(state, set, part)) {
      const { before, after, timeoutSeconds = defaultHookTimeoutSeconds, maxPauseSeconds } = backup;
      if (maxPauseSeconds !== undefined) pauses.push(maxPauseSeconds);
      if (before === undefined && after === undefined) continue;
      const instance = liveUsersOf(state, [set]).find(({ appId, condition }) => appId === spec.id && condition === "Running");
      const taskId = instance && taskMounting(spec, instance, containerPath);
      if (taskId === undefined) continue;
      const hook = { frameworkId: state.frameworkId ?? "", taskId, before, after, timeoutMs: timeoutSeconds * 1000 };
      hooks.set(JSON.stringify([taskId, before, after]), hook);
    }
  }
  const common = {
    hooks: [...hooks.values()],
    maxPauseMs: (pauses.length > 0 ? Math.min(...pauses) : defaultMaxPauseSeconds) * 1000,
  };
  if (kind === "export") return { kind, from: must(members[0], "exported volume").from, ...common };
  const subjects = members.map(({ set, part }) => subjectOf(state, set, part));
  const { names, tags, parentSnapshotId } = planBackup(state, subjects, isScheduled);
  const volumes = members.map(({ from }, i) => ({ from, name: must(names[i], "name in the backup") }));
  return { kind: "backup", volumes, tags, parentSnapshotId, ...common };
}

/** In a pod, the commands run in the first running container that mounts the volume. */
function taskMounting({ pod }: App, { task }: Instance, volume: string): string | undefined {
  if (!pod) return task?.id;
  const names = pod.containers.flatMap(({ name, volumeMounts }) => (volumeMounts.some((one) => one.name === volume) ? name : []));
  return task?.containers?.find(({ name, condition }) => condition === "Running" && names.includes(name))?.task.id;
}
