/** Plans a verification or a download, which need the repository and any agent, but not the volumes. */
import { err, ok, type Result } from "@mesolite/base";
import type { AgentInfo } from "../model/instance.ts";
import type { VolumeOperationRecord, VolumePart, VolumeSet } from "../model/volume-operation.ts";
import type { Refusal } from "../refusal.ts";
import { isWithin, normalisePath } from "../runspec/app/host-data.ts";
import { msOfTimestamp, timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { ambiguityOf, chooseBackups } from "../volume-backups/choose-backup.ts";
import { conflict, isUnsaved, membersOf, type SourceContext } from "./plan-sources.ts";
import type { Selection } from "./select-volumes.ts";
import { declarationsOf, isAgentAbsent, subjectOf } from "./volume-sets.ts";

export function planBackupRead(
  { state, request, canRead }: SourceContext,
  selections: readonly Selection[],
  requested: AgentInfo | undefined,
): Result<Pick<VolumeOperationRecord, "sets" | "backup" | "to">, Refusal> {
  const query = { backup: request.backup, atMs: msOfTimestamp(request.at ?? "") };
  const selected = membersOf(selections).filter(({ isSelected }) => isSelected);
  const expected = selected.filter((member) => !isUnsaved(state, member));
  const members = expected.length > 0 ? expected : selected;
  const chosen = chooseBackups(
    state,
    members.map(({ set, part }) => subjectOf(state, set, part)),
    query,
    canRead,
  );
  if (!chosen.ok) return chosen;
  const ambiguity = request.kind === "download" && ambiguityOf(state, chosen.value, query);
  if (ambiguity) return err(ambiguity);
  const sets = members.map(({ set, part }, i): VolumeSet => {
    const { snapshotId, name } = chosen.value[i]!;
    return { ...set, parts: [{ ...part, source: { kind: "restore", snapshotId, name } }] };
  });
  const agents = [...state.agents.byId.values()].map(({ agent }) => agent);
  const home = agents.filter(({ agentId }) => agentId === sets[0]?.current?.agent.agentId);
  const to = requested ?? [...home, ...agents].find(({ agentId }) => !isAgentAbsent(state, agentId));
  if (!to) return conflict("No agent is available to read the backup");
  const { snapshotId: id, timeMs, release } = chosen.value[0]!;
  return ok({ sets, to, backup: { id, time: timestampOf(timeMs), release } });
}

/** Converts a path in a container, or in a host path, to one in the volume. Returns undefined if it is outside. */
export function pathInVolume(state: MarathonState, set: VolumeSet, part: VolumePart, given: string): string | undefined {
  const mounts = declarationsOf(state, set, part).flatMap(({ spec, containerPath, subPath = "" }) => [
    { containerPath, subPath },
    // A persistent volume reaches a container through a relative host path.
    ...(spec.container?.volumes ?? []).flatMap(({ hostPath = "", ...mount }) =>
      isWithin(hostPath, part.containerPath) ? { ...mount, subPath: hostPath.slice(part.containerPath.length) } : [],
    ),
  ]);
  const path = normalisePath(given);
  for (const { containerPath, subPath } of [...mounts, { ...part, subPath: "" }]) {
    const root = normalisePath(containerPath);
    if (root.startsWith("/") && isWithin(path, root)) return normalisePath(`/${subPath}/${path.slice(root.length)}`).slice(1);
  }
  return undefined;
}

/** Narrows the selection to the innermost mount that has a path, if any has it. */
export function selectByPath(state: MarathonState, selections: readonly Selection[], path: string): readonly Selection[] {
  const found = selections.flatMap(({ set, parts }) =>
    parts.map((part) => ({ set, parts: [part], length: pathInVolume(state, set, part, path)?.length ?? Infinity })),
  );
  const shortest = found.reduce((least, { length }) => Math.min(least, length), Infinity);
  return found.filter(({ length }) => length === shortest);
}
