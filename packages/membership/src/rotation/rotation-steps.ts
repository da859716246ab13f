/** The progress of a key rotation. A step ends when every running machine has complied, so no two are more than a stage apart. */
import { type MachineReport, rotationSteps } from "@mesolite/api";
import { ok, type Result, unreachable } from "@mesolite/base";
import type { ClusterState, MachineRecord } from "../cluster-state.ts";
import type { Refusal } from "../refusal.ts";
import { checkNoRollout } from "../upgrade/upgrade-turns.ts";
import { isRotating, type RotationRecord } from "./rotation-state.ts";

/** `silent`: the member daemon does not respond, but the machine is running, and its agent would be locked out. */
export type RotationWitness = Pick<MachineReport, "keysRevision" | "zookeeper"> | "silent" | "off";

export type RotationEvent =
  | { readonly kind: "created"; readonly caSha256: string }
  | { readonly kind: "turnBegan"; readonly machineId: string }
  | { readonly kind: "stepEnded"; readonly skipped: readonly string[] }
  | { readonly kind: "blocked"; readonly waitsFor: string; readonly frameworks?: readonly string[] };

/** @param stage that of the masters' keys. A restore can leave them in the middle of a rotation, which is then finished */
export function startRotation(
  state: ClusterState,
  stage: number,
  request: Pick<RotationRecord, "by" | "atMs" | "ignoresFrameworks">,
): Result<ClusterState, Refusal> {
  const { rotation } = state;
  if (isRotating(rotation)) {
    const resumed = { ...rotation, ignoresFrameworks: true, frameworks: undefined, waitsFor: undefined };
    return ok(request.ignoresFrameworks && !rotation.ignoresFrameworks ? { ...state, rotation: resumed } : state);
  }
  const checked = checkNoRollout(state);
  if (!checked.ok) return checked;
  const [generation, step] = [Math.floor(stage / 3) + 1, stage % 3 === 2 ? "switch" : "create"] as const;
  return ok(begin(withoutJoinTokens(state), { ...request, generation, step, turns: [], skipped: [] }));
}

/** Returns the machines that have something to do in the current step. */
export function rotationWitnesses({ machines }: ClusterState, rotation: RotationRecord): readonly MachineRecord[] {
  return rotation.step === "create" || rotation.step === "restart" ? machines.filter(({ role }) => role === "master") : machines;
}

export function judgeRotation(
  state: ClusterState,
  rotation: RotationRecord,
  witnessOf: (machineId: string) => RotationWitness,
): RotationEvent {
  const blocked = (waitsFor: string): RotationEvent => ({ kind: "blocked", waitsFor });
  if (!checkNoRollout(state).ok) return blocked("An upgrade or a change of settings is in progress");
  const machines = rotationWitnesses(state, rotation).map((machine) => ({ ...machine, witness: witnessOf(machine.id) }));
  for (const { name, witness } of machines) {
    const problem = problemOf(witness, rotation);
    if (problem !== undefined) return blocked(`${name} ${problem}`);
  }
  const masters = machines.filter((machine) => machine.role === "master" && machine.state === "member");
  const running = masters.flatMap(({ id, witness }) => (typeof witness === "object" ? [{ id, ...witness }] : []));
  // Every later quorum then has a master with the new keys.
  if (running.length <= masters.length / 2) return blocked("Most masters must be running. Start them, or remove the dead ones");
  const waiting =
    rotation.step === "restart" ? running.filter(({ id, zookeeper }) => zookeeper && !rotation.turns.includes(id)) : [];
  // The leader comes last, which saves elections.
  const next = waiting.find(({ zookeeper }) => zookeeper !== "leader") ?? waiting[0];
  if (next) return { kind: "turnBegan", machineId: next.id };
  return { kind: "stepEnded", skipped: machines.flatMap(({ name, witness }) => (witness === "off" ? [name] : [])) };
}

function problemOf(witness: RotationWitness, rotation: RotationRecord): string | undefined {
  if (witness === "off") return undefined;
  if (witness === "silent") return "is running, but its member daemon does not respond. Start that daemon, or remove the machine";
  if (witness.keysRevision < rotation.revision) return "has not completed this step. See `mesolite cluster status`";
  const isDown = rotation.step === "restart" && witness.zookeeper === "down";
  return isDown ? "has a ZooKeeper server that is not in the quorum. See `mesolite cluster status`" : undefined;
}

/** Applies an event that was observed in the step or turn `revision`. Returns `state` if the rotation has moved on since. */
export function advanceRotation(state: ClusterState, revision: number, event: RotationEvent, nowMs: number): ClusterState {
  const { rotation } = state;
  if (!isRotating(rotation) || rotation.revision !== revision) return state;
  switch (event.kind) {
    case "created":
      return begin(state, { ...rotation, caSha256: event.caSha256 });
    case "turnBegan":
      return begin(state, { ...rotation, turns: [...rotation.turns, event.machineId] });
    case "blocked": {
      const { waitsFor, frameworks } = event;
      const isKnown = waitsFor === rotation.waitsFor && frameworks?.join() === rotation.frameworks?.join();
      const isStale = isKnown || (frameworks && rotation.ignoresFrameworks);
      return isStale ? state : { ...state, rotation: { ...rotation, waitsFor, frameworks } };
    }
    case "stepEnded": {
      const step = rotationSteps[rotationSteps.indexOf(rotation.step) + 1] ?? "finished";
      const next = { ...rotation, step, turns: [], skipped: event.skipped, ...(step === "finished" && { finishedAtMs: nowMs }) };
      return begin(step === "switch" ? withoutJoinTokens(state) : state, next);
    }
    default:
      return unreachable(event);
  }
}

function begin(state: ClusterState, rotation: Omit<RotationRecord, "revision">): ClusterState {
  const revision = state.revision + 1;
  return { ...state, revision, rotation: { ...rotation, revision, waitsFor: undefined, frameworks: undefined } };
}

/** A leaked token would yield the new keys, and every token names the old CA. */
function withoutJoinTokens(state: ClusterState): ClusterState {
  return { ...state, joinTokens: state.joinTokens.map((token) => ({ ...token, isRevoked: true })) };
}
