/** Decides which volumes a move, a restore or an import replaces, and where the data of each comes from. */
import type { VolumeOperationRequest } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import {
  machineOf,
  type DataSource,
  type VolumeOperationRecord,
  type VolumePart,
  type VolumeSet,
} from "../model/volume-operation.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { reservedMiB } from "../runspec/app/resident.ts";
import { msOfTimestamp, timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isMarkedOutdated } from "../state/newer-copies.ts";
import { isVolumeLost } from "../state/volume-reports.ts";
import { ambiguityOf, chooseBackups } from "../volume-backups/choose-backup.ts";
import { limitMiB } from "../volumes/volume-sizes.ts";
import { type Selection, selectVolumes } from "./select-volumes.ts";
import { declarationsOf, instanceOf, isAgentDown, isDropped, liveUsersOf, locationOf, subjectOf } from "./volume-sets.ts";
import { writersOf } from "./volume-writers.ts";

export interface SourceContext {
  readonly state: MarathonState;
  readonly request: VolumeOperationRequest;
  /** Whether the caller may read the data of an app or a named volume. */
  readonly canRead: CanView;
  /** The unused volume that a restore copies instead of a backup. */
  readonly original: Selection | undefined;
}

interface Member {
  readonly set: VolumeSet;
  readonly part: VolumePart;
  /** Whether the request names the volume. The others only have to stay with it. */
  readonly isSelected: boolean;
}

interface Data extends Pick<VolumePart, "writers"> {
  readonly source: DataSource;
  readonly sizeMiB?: number | undefined;
  readonly usedMiB?: number | undefined;
}

export function conflict(message: string): Result<never, Refusal> {
  return err({ kind: "conflict", message });
}

export function membersOf(selections: readonly Selection[]): readonly Member[] {
  return selections.flatMap(({ set, parts }) => set.parts.map((part) => ({ set, part, isSelected: parts.includes(part) })));
}

export function volumeText({ set, part }: Pick<Member, "set" | "part">): string {
  if (set.hostPath) return `the host path ${part.containerPath} of ${set.owner}`;
  return set.isNamed ? `volume ${set.owner}` : `volume '${part.containerPath}' of ${set.owner}`;
}

export function unreadableBecause(state: MarathonState, { set, part }: Pick<Member, "set" | "part">): string | undefined {
  if (!set.current) return "it has not been created yet";
  const [{ agentId }, host] = [set.current.agent, machineOf(set.current.agent)];
  if (isVolumeLost(state.volumes, agentId, part.uuid ?? "")) return `its data on ${host} is missing`;
  return isAgentDown(state, agentId) ? `${host} is not reachable` : undefined;
}

/** Whether the volume is not expected to have a backup. */
export function isUnsaved(state: MarathonState, { set, part }: Member): boolean {
  return isDropped(state, set, part) || declarationsOf(state, set, part).some(({ backup }) => backup?.enabled === false);
}

/** Returns the volume that `from` names by its ID, if nothing uses it. Otherwise `from` stands for a backup. */
export function originalOf(state: MarathonState, request: VolumeOperationRequest, canRead: CanView): Selection | undefined {
  if (request.from === undefined || request.at !== undefined || request.backup !== undefined) return undefined;
  const found = selectVolumes(state, request.from, canRead);
  const selection = found.ok && found.value.isVolumeId ? found.value.selections[0] : undefined;
  if (!selection?.parts[0] || selection.set.hostPath) return undefined;
  const { set } = selection;
  if (isMarkedOutdated(state, set.current?.volumes)) return selection;
  const isUsed = set.isNamed ? liveUsersOf(state, [set]).length > 0 : instanceOf(state, set)?.goal === "Running";
  return isUsed && !isDropped(state, set, selection.parts[0]) ? undefined : selection;
}

/** @param isHomeAbsent whether the agent of the current volumes is not registered */
export function planSources(
  context: SourceContext,
  selections: readonly Selection[],
  isHomeAbsent: boolean,
): Result<Pick<VolumeOperationRecord, "sets" | "backup">, Refusal> {
  const { state, request, original } = context;
  const members = membersOf(selections);
  const data = new Map<VolumePart, Data>();
  const selected = members.filter(({ isSelected }) => isSelected);
  const isLost = (member: Member): boolean => isHomeAbsent || unreadableBecause(state, member) !== undefined;
  if (request.kind === "import") for (const { part } of selected) data.set(part, { source: { kind: "import" } });
  if (original) {
    // The volumes of one instance belong together, so those with the same paths are copied too.
    for (const { part } of selected) {
      const isSame = ({ containerPath }: VolumePart): boolean => containerPath === part.containerPath;
      const from = selected.length === 1 ? original.parts[0] : original.set.parts.find(isSame);
      const copy = from && copyOf(state, { set: original.set, part: from });
      if (copy?.ok === false) return copy;
      if (from?.uuid !== undefined && from.uuid === part.uuid && !isMarkedOutdated(state, original.set.current?.volumes))
        return conflict("A volume cannot be restored from itself");
      if (copy) data.set(part, { ...copy.value, writers: writersOf(state, original.set) });
    }
    if (data.size === 0) return conflict(`${request.target} has several volumes. Name the one to fill by its ID`);
  }
  let backup: VolumeOperationRecord["backup"];
  if (request.kind === "restore") {
    const atMs = request.at === undefined ? undefined : msOfTimestamp(request.at);
    const named = original ? [] : selected;
    const lost = members.filter(
      (member) => !named.includes(member) && !data.has(member.part) && member.set.current && isLost(member),
    );
    for (const [group, choice] of [
      [named, { from: request.from, atMs, backup: request.backup }],
      [lost, { atMs }],
    ] as const) {
      const choose = (some: readonly Member[]): ReturnType<typeof chooseBackups> =>
        chooseBackups(
          state,
          some.map(({ set, part }) => subjectOf(state, set, part)),
          choice,
          context.canRead,
        );
      // An app waits for a lost host path that has no backup, so its volumes can be restored first.
      const isOptional = (member: Member): boolean => isUnsaved(state, member) || (!!member.set.hostPath && group === lost);
      const saved = group.filter((member) => !isOptional(member) || choose([member]).ok);
      const wanted = saved.length === 0 && group === named ? named : saved;
      if (wanted.length === 0) continue;
      const chosen = choose(wanted);
      if (!chosen.ok && chosen.error.kind === "notFound" && (data.size > 0 || wanted.some((member) => choose([member]).ok))) {
        const remedy = "To restore the other volumes without it, set its backup.enabled to false";
        return err({ ...chosen.error, message: `${chosen.error.message}. ${remedy}` });
      }
      if (!chosen.ok) return chosen;
      const ambiguity = group === named && ambiguityOf(state, chosen.value, choice);
      if (ambiguity) return err(ambiguity);
      for (const [i, { snapshotId, name, timeMs, sizeMiB, usedMiB, writers, release }] of chosen.value.entries()) {
        data.set(wanted[i]!.part, { source: { kind: "restore", snapshotId, name }, sizeMiB, usedMiB, writers });
        backup ??= { id: snapshotId, time: timestampOf(timeMs), release };
      }
    }
  }
  const planned = new Map<VolumePart, VolumePart>();
  for (const member of members) {
    const { set, part } = member;
    const given = data.get(part);
    if (!given && (!set.current || set.hostPath || (request.kind !== "move" && isLost(member) && isUnsaved(state, member))))
      continue;
    const found = given ? ok(given) : copyOf(state, member);
    if (!found.ok) return found;
    const defined = definedMiB(state, member);
    const sizeMiB = (given ? (defined ?? part.sizeMiB) : (part.sizeMiB ?? defined)) ?? reservedMiB({ size: found.value.sizeMiB });
    const usedMiB = Math.ceil(given?.usedMiB ?? 0);
    // A named volume that no definition mounts yet gets its real size at the first launch.
    if (defined !== undefined && usedMiB > limitOf(state, set, { ...part, sizeMiB })) {
      const remedy = `Enlarge it first with \`mesolite volumes resize ${set.owner} SIZE\``;
      return conflict(`The data needs ${usedMiB} MiB, but ${volumeText(member)} has ${sizeMiB} MiB. ${remedy}`);
    }
    planned.set(part, { ...part, sizeMiB, source: found.value.source, writers: found.value.writers });
  }
  const sets = selections.map(({ set }) => ({ ...set, parts: set.parts.flatMap((part) => planned.get(part) ?? []) }));
  return ok({ sets: sets.filter(({ parts }) => parts.length > 0), backup });
}

export function limitOf({ root }: MarathonState, { isNamed, owner }: VolumeSet, part: VolumePart): number {
  return limitMiB(part.sizeMiB ?? Infinity, part.containerPath, isNamed ? undefined : root.apps.get(owner));
}

function definedMiB(state: MarathonState, { set, part }: Member): number | undefined {
  const declarations = declarationsOf(state, set, part);
  const size = declarations.reduce((largest, one) => Math.max(largest, one.size ?? 0), 0) || undefined;
  return declarations.length > 0 ? reservedMiB({ size }) : undefined;
}

function copyOf(state: MarathonState, member: Pick<Member, "set" | "part">): Result<Data, Refusal> {
  const reason = unreadableBecause(state, member);
  const { set, part } = member;
  if (reason !== undefined) {
    const remedy = `To continue from a backup, run \`mesolite volumes restore ${set.owner}\``;
    return conflict(`Cannot copy ${volumeText(member)}, because ${reason}. ${remedy}`);
  }
  const { uuid = "", sizeMiB } = part;
  if (state.volumes.retained.get(set.current?.instanceId ?? "")?.reason === "unfinished")
    return conflict(`Volume ${uuid} is an incomplete copy`);
  const source: DataSource = { kind: "copy", uuid, agentId: set.current?.agent.agentId ?? "", from: locationOf(set, part) };
  const isLimited = limitOf(state, set, part) < Infinity;
  return ok({ source, sizeMiB: isLimited ? sizeMiB : undefined, usedMiB: state.volumes.reports.get(uuid)?.usedMiB });
}
