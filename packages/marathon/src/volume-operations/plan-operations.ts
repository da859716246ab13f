import type { VolumeOperationRequest } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { AgentInfo } from "../model/instance.ts";
import { isReplacing, machineOf, readsBackup, type VolumeOperationRecord, type VolumeSet } from "../model/volume-operation.ts";
import { type Caller, forbidden, viewOf } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { staysWithHostData } from "../runspec/app/host-data.ts";
import { absoluteId, checkAppId, parentId, segmentsOf } from "../runspec/path-id.ts";
import { msOfTimestamp } from "../runspec/timestamp.ts";
import { agentsOnHost } from "../state/known-agents.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isOldCopy } from "../state/volume-state.ts";
import { connectedVolumes } from "../state/volume-users.ts";
import type { ReadContext } from "../turn.ts";
import { targetsOf } from "../volume-backups/current-volumes.ts";
import { repositoryProblem } from "../volume-backups/plan-backup.ts";
import { destinationProblem, hostDataProblem, newerCopyProblem, partitionProblem } from "./check-destination.ts";
import { planMigrations } from "./dependent-migrations.ts";
import { planBackupRead, selectByPath } from "./plan-backup-read.ts";
import {
  conflict,
  isUnsaved,
  membersOf,
  originalOf,
  planSources,
  type SourceContext,
  unreadableBecause,
  volumeText,
} from "./plan-sources.ts";
import { type Selection, selectVolumes, type Target } from "./select-volumes.ts";
import {
  companionsOf,
  connectedNames,
  hostCompanionsOf,
  isAgentAbsent,
  isBeingCreated,
  keyOf,
  plannedNamedSet,
  usersOf,
} from "./volume-sets.ts";

export interface OperationOptions extends Pick<VolumeOperationRecord, "beforeMigration" | "isReturn"> {
  /** Without a caller, Marathon itself is the requester, and needs no permission. */
  readonly caller?: Caller | undefined;
  readonly isScheduled?: boolean | undefined;
  /** Whether to wait indefinitely for an agent that fits. */
  readonly waitsForCapacity?: boolean | undefined;
  /** An active operation of the same request. Only its volumes are planned, and the result takes its place. */
  readonly replaces?: VolumeOperationRecord | undefined;
}

/** Every active operation is checked once a second. The lower limit leaves room for the other teams. */
const maxActive = 1_000;
const maxActivePerGroup = 250;

type Plan = Pick<VolumeOperationRecord, "sets" | "backup" | "to">;

/** Returns the operations that a request describes, without IDs and without starting them. */
export function planVolumeOperations(
  { state, nowMs }: ReadContext,
  request: VolumeOperationRequest,
  { caller, replaces, ...options }: OperationOptions = {},
): Result<readonly VolumeOperationRecord[], Refusal> {
  const { kind } = request;
  const problem = requestProblem(request);
  if (problem !== undefined) return err({ kind: "unprocessable", message: problem });
  // A caller who may change an app can read its data anyway. The permission to view it is not enough.
  const denial = (id: string): Refusal | undefined => caller && forbidden(state, caller, "update_apps", id);
  const canRead = (id: string): boolean => !denial(id);
  const context: SourceContext = { state, request, canRead, original: originalOf(state, request, canRead) };
  const target = targetOf(context, caller);
  if (!target.ok) return target;
  const groups = groupsOf(context, target.value, denial);
  if (!groups.ok) return groups;
  const to = request.to === undefined ? undefined : findAgent(state, request.to);
  if (request.to !== undefined && !to)
    return err({ kind: "notFound", code: "agentNotFound", message: `No registered agent has the name or ID '${request.to}'` });
  const records: VolumeOperationRecord[] = [];
  for (const group of groups.value) {
    if (replaces && !group.some(({ set }) => replaces.sets.map(keyOf).includes(keyOf(set)))) continue;
    const all = withCompanions(context, group);
    const home = all.find(({ set }) => set.current)?.set.current?.agent;
    if (kind === "move" && to && to.agentId === home?.agentId) continue;
    const fixed = all.find(({ set }) => !set.isNamed && state.root.apps.get(set.owner)?.onEveryAgent);
    if (kind === "move" && fixed)
      return err({
        kind: "unprocessable",
        message: `${fixed.set.owner} runs on every agent, so each of its volumes stays where it is`,
      });
    const plan = isReplacing(request)
      ? planReplacing(context, all, home, to)
      : readsBackup(request)
        ? planBackupRead(context, all, to)
        : planReading(context, all);
    if (!plan.ok) return plan;
    const { sets } = plan.value;
    const users = isReplacing(request) ? usersOf(state, sets) : [];
    const refusal = [...sets.map(({ owner }) => owner), ...users.map(({ spec }) => spec.id)].map(denial).find(Boolean);
    if (refusal) return err(refusal);
    const batch = state.volumeOperations.nextSequence;
    const record: VolumeOperationRecord = {
      ...plan.value,
      id: replaces?.id ?? "",
      request,
      kind,
      target: target.value.name,
      volumeIds: sets.flatMap(({ parts }) => parts.flatMap(({ uuid }) => uuid ?? [])),
      stops: users.map(({ id }) => id),
      from: home && machineOf(home),
      step: "planned",
      ...options,
      ...planMigrations(state, { kind, request, sets }),
      principal: caller?.principal,
      sequence: batch + records.length,
      batch,
      passes: 0,
      failures: 0,
      startedAtMs: nowMs,
      sinceMs: nowMs,
    };
    const obstacle =
      busyText(state, record) ??
      partitionProblem(state, record) ??
      newerCopyProblem(state, record) ??
      hostDataProblem(state, record) ??
      (to && destinationProblem(state, record, to));
    if (obstacle !== undefined) return conflict(obstacle);
    records.push(record);
  }
  return records.length > 0 ? ok(records) : conflict(`The volumes of ${target.value.name} are already on ${request.to}`);
}

/** Host paths come last, because the first set determines the role of a reservation. */
function withCompanions({ state, request: { kind } }: SourceContext, group: readonly Selection[]): readonly Selection[] {
  const sets = group.map(({ set }) => set);
  const others = companionsOf(state, sets);
  const beside = kind === "backup" || kind === "restore" ? hostCompanionsOf(state, [...sets, ...others]) : [];
  const all = [...group, ...[...others, ...beside].map((set) => ({ set, parts: [] }))];
  return all.toSorted((a, b) => Number(!!a.set.hostPath) - Number(!!b.set.hostPath));
}

function requestProblem(request: VolumeOperationRequest): string | undefined {
  const { kind, to, at, backup, path } = request;
  const tooLong = (["target", "to", "from", "at", "backup", "path"] as const).find(
    (name) => (request[name]?.length ?? 0) > 1_024,
  );
  if (tooLong) return `'${tooLong}' must not exceed 1024 characters`;
  if (to !== undefined && !isReplacing(request) && !readsBackup(request))
    return "'to' applies only to a move, a restore, an import, a verification or a download";
  const misplaced = (["from", "at", "backup"] as const).find((name) => request[name] !== undefined);
  if (misplaced && kind !== "restore" && (misplaced === "from" || !readsBackup(request)))
    return `'${misplaced}' applies only to a restore`;
  if ((kind === "download") !== (path !== undefined)) return "A download needs 'path', and no other operation accepts it";
  if (path?.split("/").includes("..") || path?.includes("\0")) return "'path' must not contain '..' or a null character";
  if (at !== undefined && backup !== undefined) return "Set either 'at' or 'backup', but not both";
  return at !== undefined && msOfTimestamp(at) === undefined
    ? `'${at}' is not a valid time, such as 2026-01-31T08:00:00Z`
    : undefined;
}

/** A copy can also create a named volume that no definition mounts yet, so that its first user already finds the data. */
function targetOf({ state, request, original }: SourceContext, caller: Caller | undefined): Result<Target, Refusal> {
  const found = selectVolumes(state, request.target, caller ? viewOf(state, caller) : () => true);
  const name = absoluteId(request.target);
  if (found.ok) return ownPart(state, request, found.value);
  if (!original || name !== request.target || !checkAppId(name).ok || name.length > maxNameLength) return found;
  if (state.volumes.named.has(name) || topGroupOf(name) !== topGroupOf(original.set.owner)) return found;
  const set = plannedNamedSet(name, original.set.role);
  return ok({ name, isVolumeId: false, selections: [{ set, parts: set.parts }] });
}

/** An app or job stands for the volumes that it writes in its own project. A move takes all that it mounts, and any can be read. */
function ownPart(state: MarathonState, request: VolumeOperationRequest, target: Target): Result<Target, Refusal> {
  const { kind } = request;
  if (kind === "move" || kind === "export" || kind === "download") return ok(target);
  const kept = target.isVolumeId ? state.volumes.retained.get(target.selections[0]?.set.current?.instanceId ?? "") : undefined;
  if (isReplacing(request) && kept && isOldCopy(kept) && !state.instances.get(kept.instanceId))
    return conflict(
      `${request.target} is an old copy, which no task uses. To return to it, run "mesolite volumes restore ${target.name} --from ${request.target}"`,
    );
  const own = targetsOf(state, absoluteId(target.name));
  const selections = target.selections.filter(({ set }) => !set.isNamed || own.includes(set.owner));
  if (selections.length > 0) return ok({ ...target, selections });
  const names = target.selections.map(({ set }) => set.owner).join(", ");
  return conflict(
    `${target.name} writes to no volume of its own project. If you mean one that it mounts, name the volume itself: ${names}`,
  );
}

/** The name of a volume's directory contains the volume's name twice, and a UUID. */
const maxNameLength = 100;

function topGroupOf(id: string): string {
  return segmentsOf(id).slice(0, -1)[0] ?? "";
}

/** Splits the selected volumes into the groups that must stay together. */
function groupsOf(
  { state, request: { kind, from, path }, original }: SourceContext,
  { name, selections }: Target,
  denial: (id: string) => Refusal | undefined,
): Result<readonly (readonly Selection[])[], Refusal> {
  const refusal = selections.map(({ set }) => denial(set.owner)).find(Boolean);
  if (refusal) return err(refusal);
  const acceptsHostPaths = kind !== "move" && kind !== "import" && from === undefined;
  if (!acceptsHostPaths && selections.every(({ set }) => set.hostPath))
    return conflict("A host path cannot move, and is restored only from its own backups");
  const usable = (path === undefined ? selections : selectByPath(state, selections, path))
    .filter(({ set }) => acceptsHostPaths || !set.hostPath)
    .filter(({ set, parts }) => parts.length > 0 && (set.current || !["move", "backup", "export"].includes(kind)));
  if (!usable[0]) return conflict(`The volumes of ${name} have not been created yet`);
  const parts = usable.flatMap((selection) => selection.parts);
  if ((kind === "export" || kind === "import") && parts.length > 1)
    return conflict(
      `${name} has ${parts.length} volumes, and a tar file holds one. Name one by its ID, which \`mesolite volumes\` shows`,
    );
  if (kind === "download" && parts.length > 1)
    return conflict(`${name} has ${parts.length} volumes. Give the absolute path in the container, or name a volume by its ID`);
  const groups = new Map<string, Selection[]>();
  const sharedHosts = usable.flatMap(({ set }) => (set.hostPath ? set.current?.agent.host : []));
  for (const selection of usable) {
    const host = sharedHosts.find((one) => one === selection.set.current?.agent.host);
    const key = connectedVolumes(state, connectedNames(state, selection.set)).names.toSorted()[0] ?? host ?? keyOf(selection.set);
    if (!groups.get(key)?.push(selection)) groups.set(key, [selection]);
  }
  if (original && usable.filter(({ set }) => !set.isNamed).length > 1)
    return conflict(`${name} has several instances. Name the volume to fill by its ID, which \`mesolite volumes\` shows`);
  const limit = limitText(state, usable[0].set.owner, groups.size);
  return limit === undefined ? ok([...groups.values()]) : conflict(`${limit}, or name single volumes`);
}

/** Returns an error message if `added` more operations on the volumes of `owner` would be too many. */
export function limitText({ volumeOperations: { active } }: MarathonState, owner: string, added: number): string | undefined {
  const own = [...active.values()].filter(({ sets }) => topGroupOf(sets[0]?.owner ?? "") === topGroupOf(owner)).length;
  if (active.size + added <= maxActive && own + added <= maxActivePerGroup) return undefined;
  return `At most ${maxActivePerGroup} volume operations per top-level group, and ${maxActive} in total, can be in progress. Retry later`;
}

function findAgent({ agents, missing }: MarathonState, text: string): AgentInfo | undefined {
  const named = [...agents.byId.values()].filter(({ agent }) => [agent.agentId, agent.host, machineOf(agent)].includes(text));
  return (named.find(({ agent }) => !missing.sinceMs.has(agent.agentId)) ?? named[0])?.agent;
}

/** A restore or an import stays on the volumes' agent if it can, because the connected volumes then need not be copied. */
function planReplacing(
  context: SourceContext,
  all: readonly Selection[],
  home: AgentInfo | undefined,
  requested: Plan["to"],
): Result<Plan, Refusal> {
  const { state, request, original } = context;
  const isAbsent = home !== undefined && isAgentAbsent(state, home.agentId);
  const canStay = request.kind !== "move" && !isAbsent && !state.evacuations.has(home?.agentId ?? "");
  const users = usersOf(
    state,
    all.map(({ set }) => set),
  );
  // The machine that has taken over the name is the only one that may have the users' host paths.
  const hasHostData = isAbsent && users.some(({ spec }) => staysWithHostData(spec));
  const successor = hasHostData
    ? agentsOnHost(state.agents, home.host).find(({ agentId }) => !isAgentAbsent(state, agentId))
    : undefined;
  const to = requested ?? (canStay ? (home ?? (users.length === 0 ? original?.set.current?.agent : undefined)) : successor);
  const replaced = to && to.agentId === home?.agentId ? all.filter(({ parts }) => parts.length > 0) : all;
  const plan = planSources(context, replaced, isAbsent);
  if (!plan.ok) return plan;
  const borrowed = borrowedFromBackup(state, all, plan.value.sets);
  if (borrowed === undefined) return ok({ ...plan.value, to });
  return conflict(
    `This would also return ${borrowed} to a backup, because it is lost too, but that volume belongs to another project. First run \`mesolite volumes restore ${borrowed}\`, which restores the volumes that must stay with it`,
  );
}

/** Returns a volume that other projects use, and that a restore would replace although its own project lends them nothing. */
function borrowedFromBackup(state: MarathonState, all: readonly Selection[], sets: readonly VolumeSet[]): string | undefined {
  const project = projectOf(all);
  const isShared = (set: VolumeSet): boolean => usersOf(state, [set]).some(({ spec }) => parentId(spec.id) !== project);
  const shared = sets.filter((set) => set.isNamed && set.parts[0]?.source?.kind === "restore" && isShared(set));
  if (shared.some(({ owner }) => parentId(owner) === project)) return undefined;
  return shared.find((set) => usersOf(state, [set]).some(({ spec }) => parentId(spec.id) === project))?.owner;
}

function projectOf(all: readonly Selection[]): string {
  return parentId(all.find(({ parts }) => parts.length > 0)?.set.owner ?? "/");
}

/** A backup includes the connected volumes of the same project, so that they can be restored to the same moment. */
function planReading({ state, request, canRead }: SourceContext, all: readonly Selection[]): Result<Plan, Refusal> {
  const isBackup = request.kind === "backup";
  const problem = isBackup ? repositoryProblem(state) : undefined;
  if (problem !== undefined) return err({ kind: "conflict", code: "featureDisabled", message: problem });
  const agentId = all[0]?.set.current?.agent.agentId;
  const included = new Set<unknown>();
  for (const member of membersOf(all)) {
    const { set, part, isSelected } = member;
    const reason = set.current?.agent.agentId === agentId ? unreadableBecause(state, member) : "it is not with the other volumes";
    if (isSelected && reason !== undefined) return conflict(`Cannot read ${volumeText(member)}, because ${reason}`);
    const isOwn = parentId(set.owner) === projectOf(all) && canRead(set.owner);
    const isWanted = isBackup && isOwn && !isUnsaved(state, member) && !isBeingCreated(state, set);
    if (isSelected || (isWanted && reason === undefined)) included.add(part);
  }
  const sets = all.map(({ set }) => ({ ...set, parts: set.parts.filter((part) => included.has(part)) }));
  return ok({ sets: sets.filter(({ parts }) => parts.length > 0) });
}

/** An operation can wait for one that only reads. After any other, its volumes would be old copies. */
export function busyText(state: MarathonState, { id: ownId, sets, volumeIds }: VolumeOperationRecord): string | undefined {
  const { volumeOperations } = state;
  const pending = sets.find((set) => isBeingCreated(state, set) && !isAgentAbsent(state, set.current?.agent.agentId ?? ""));
  if (pending) return `The volumes of ${pending.owner} are being created. Retry when its task has started`;
  const other = [
    ...volumeIds.flatMap((id) => volumeOperations.find("volume", id)),
    ...sets.flatMap(({ current, isNamed, owner }) =>
      current ? [] : volumeOperations.find(isNamed ? "name" : "unplaced", owner),
    ),
  ].find((one) => isReplacing(one) && one.id !== ownId);
  return other && `The ${other.kind} of ${other.target} is in progress (operation ${other.id}). Wait for it, or cancel it`;
}
