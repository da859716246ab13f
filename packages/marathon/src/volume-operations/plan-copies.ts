/** Plans the restores with which a release copies volumes of instances into named volumes. */
import { err, ok, type Result } from "@mesolite/base";
import type { ReleaseCopy } from "../model/deployment.ts";
import { type AgentInfo, counts } from "../model/instance.ts";
import { machineOf, type VolumeOperationRecord } from "../model/volume-operation.ts";
import { type Caller, forbidden, viewOf } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { topGroupOf } from "../runspec/app/named-mounts.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import type { Root } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isMarkedOutdated, newerCopyOf } from "../state/newer-copies.ts";
import { connectedVolumes, liveUsersOfVolume, usersOfVolume } from "../state/volume-users.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { destinationProblem } from "./check-destination.ts";
import { busyText, limitText } from "./plan-operations.ts";
import { conflict, planSources } from "./plan-sources.ts";
import { enterStep } from "./put-operation.ts";
import { type Selection, selectVolumes } from "./select-volumes.ts";
import { companionsOf, isBeingCreated, keyOf, namedSet } from "./volume-sets.ts";

export interface CopyRequest {
  /** The ID of an instance's volume. */
  readonly from: string;
  /** The full name of a named volume. */
  readonly to: string;
}

export interface PlannedCopy {
  readonly copy: ReleaseCopy;
  readonly operation: VolumeOperationRecord;
}

/** @param after the definitions after the release */
export function* planCopies(
  now: ReadContext,
  after: Root,
  requests: readonly CopyRequest[],
  caller: Caller,
): Sliced<Result<readonly PlannedCopy[], Refusal>> {
  const { state } = now;
  const planned: PlannedCopy[] = [];
  for (const request of requests) {
    const found = selectVolumes(state, request.from, viewOf(state, caller));
    if (!found.ok) return found;
    const [original] = found.value.selections;
    if (!original || !found.value.isVolumeId || original.set.isNamed)
      return conflict(`'${request.from}' is not the ID of an instance's volume`);
    const refusal = [original.set.owner, request.to].map((id) => forbidden(state, caller, "update_apps", id)).find(Boolean);
    if (refusal) return err(refusal);
    yield 5;
    if (isRepeated(state, original, request.to)) continue;
    const one = planCopy(now, after, original, request.to, planned);
    if (!one.ok) return one;
    planned.push({ ...one.value, operation: { ...one.value.operation, principal: caller.principal } });
  }
  return ok(planned);
}

/** A client may send a release again, because it was interrupted or has missed the response. */
function isRepeated(state: MarathonState, { set, parts }: Selection, name: string): boolean {
  const from = state.volumeOperations.find("name", name)[0]?.copiedFrom ?? state.volumes.named.get(name)?.copiedFrom;
  return (
    from?.instanceId === keyOf(set) && from.containerPath === parts[0]?.containerPath && isDroppedBy(state.root, { set, parts })
  );
}

function isDroppedBy({ apps }: Root, { set, parts }: Selection): boolean {
  return localVolumesOf(apps.get(set.owner) ?? {}).every(({ containerPath }) => containerPath !== parts[0]?.containerPath);
}

function planCopy(
  { state, nowMs }: ReadContext,
  after: Root,
  original: Selection,
  name: string,
  earlier: readonly PlannedCopy[],
): Result<PlannedCopy, Refusal> {
  const then = { ...state, root: after };
  const { owner: appId, current } = original.set;
  const { uuid = "", containerPath } = original.parts[0]!;
  const refused = (reason: string): Result<never, Refusal> =>
    conflict(`Cannot copy volume '${containerPath}' of ${appId} to ${name}: ${reason}`);
  const [set, users = []] = [namedSet(then, name), after.tally.volumeUsers.get(name)];
  if (!set || !current || users.length === 0) return refused("no definition of the release mounts it");
  if (earlier.some(({ copy, operation }) => copy.to === name || operation.volumeIds.includes(uuid)))
    return refused("another copy has the same source or target");
  const problem = copyProblem(state, after, original, name) ?? limitText(state, name, earlier.length + 1);
  if (problem !== undefined) return refused(problem);
  // All volumes of a service must be on one agent.
  const { names } = connectedVolumes(then, [name]);
  const to: AgentInfo =
    companionsOf(then, [set])[0]?.current?.agent ??
    earlier.find(({ copy }) => names.includes(copy.to))?.operation.to ??
    current.agent;
  const request = { kind: "restore", target: name, from: uuid, to: to.agentId } as const;
  const sources = planSources({ state: then, request, original, canRead: () => false }, [{ set, parts: set.parts }], false);
  if (!sources.ok) return sources;
  const from = { appId, containerPath, instanceId: current.instanceId, version: after.version };
  const operation: VolumeOperationRecord = {
    id: state.random.uuid(),
    kind: request.kind,
    request,
    target: name,
    sets: sources.value.sets,
    copiedFrom: from,
    volumeIds: [uuid, ...set.parts.flatMap((part) => part.uuid ?? [])],
    stops: [...new Set([appId, ...users])],
    from: machineOf(current.agent),
    to,
    step: "planned",
    sequence: 0,
    batch: 0,
    passes: 0,
    failures: 0,
    startedAtMs: nowMs,
    sinceMs: nowMs,
  };
  const obstacle = busyText(state, operation) ?? destinationProblem(then, operation, to);
  return obstacle === undefined
    ? ok({ copy: { from, to: name, users, operationId: operation.id }, operation })
    : refused(obstacle);
}

function copyProblem(state: MarathonState, after: Root, original: Selection, name: string): string | undefined {
  const { set } = original;
  const { owner, current } = set;
  if (topGroupOf(owner) !== topGroupOf(name)) return "they are in different top-level groups";
  if (!isDroppedBy(after, original)) return `${owner} would keep using the original`;
  if (state.root.apps.get(owner)?.pod) return `${owner} is a pod. Suspend it, and use \`mesolite volumes restore\``;
  if (usersOfVolume(state, name).length + liveUsersOfVolume(state, name).length > 0)
    return "that volume is already in use. Choose another name";
  const others = state.instances.countWhere(
    owner,
    (one) => counts(one) && one.reservation !== undefined && one.id !== keyOf(set),
  );
  if (others > 0) return `each instance has its own data. Scale ${owner} to 1 first`;
  if (newerCopyOf(state, owner, current?.volumes) ?? isMarkedOutdated(state, current?.volumes))
    return `a newer copy of the data exists. \`mesolite explain ${owner}\` shows how to choose one`;
  return isBeingCreated(state, set) ? "the original is being created. Retry when its task has started" : undefined;
}

export function startCopies(turn: Turn, operations: readonly VolumeOperationRecord[]): void {
  for (const operation of operations) {
    const sequence = turn.state.volumeOperations.nextSequence;
    enterStep(turn, { ...operation, sequence, batch: sequence }, "waiting");
  }
}
