/** The stored form of a key rotation, and what it requires of each machine. ADR 40 has the design. */
import { type Infer, keyRotationSchema, rotationSteps } from "@mesolite/api";
import { array, boolean, integer, string } from "@mesolite/api/schema";

export const rotationRecordSchema = keyRotationSchema.extend({
  /** The revision of the cluster state that began the step or the turn. Each machine reports it when it has complied. */
  revision: integer(),
  /** The IDs of the masters whose ZooKeeper server has been told to restart in this step. */
  turns: array(string()),
  ignoresFrameworks: boolean(),
});
export type RotationRecord = Infer<typeof rotationRecordSchema>;
export type RotationStep = RotationRecord["step"];

/** The keys that a machine has. */
export interface KeyPosition {
  /** Grows by three in each rotation: the machine accepts the new keys, then uses them, and then rejects the old ones. */
  readonly stage: number;
  /** Identifies the newest keys. Those of a master that died before it could share them are replaced within the same stage. */
  readonly caSha256: string;
}

export function isRotating(rotation: RotationRecord | undefined): rotation is RotationRecord {
  return rotation !== undefined && rotation.step !== "finished";
}

export function hasReached({ step }: Pick<RotationRecord, "step">, wanted: RotationStep): boolean {
  return rotationSteps.indexOf(step) >= rotationSteps.indexOf(wanted);
}

export function wantedStage(rotation: RotationRecord): number {
  return 3 * rotation.generation - (hasReached(rotation, "retire") ? 0 : hasReached(rotation, "switch") ? 1 : 2);
}

export function hasKeysOf({ stage, caSha256 }: KeyPosition, rotation: RotationRecord): boolean {
  return stage > 3 * rotation.generation - 2 || caSha256 === rotation.caSha256;
}

/** Whether a master has all keys that other machines may be using. */
export function canServe(position: KeyPosition, rotation: RotationRecord): boolean {
  return rotation.step === "create" ? position.stage >= 3 * (rotation.generation - 1) : hasKeysOf(position, rotation);
}

export function isUpToDate(position: KeyPosition, rotation: RotationRecord): boolean {
  return hasKeysOf(position, rotation) && position.stage >= wantedStage(rotation);
}

/** Whether a machine replaces its keys with those from a master, which may itself be behind. */
export function isNewerPosition(offered: KeyPosition, own: KeyPosition, rotation: RotationRecord | undefined): boolean {
  if (offered.stage !== own.stage) return offered.stage > own.stage;
  return rotation !== undefined && hasKeysOf(offered, rotation) && !hasKeysOf(own, rotation);
}

/** Whether a master's ZooKeeper server keeps the old keys, because its turn to restart has yet to come. */
export function awaitsRestart(rotation: RotationRecord | undefined, machineId: string): boolean {
  return rotation !== undefined && !hasReached(rotation, "convert") && !rotation.turns.includes(machineId);
}
