/** A key rotation as users see it. */
import { type ClusterWarning, type KeyRotation, rotationSteps } from "@mesolite/api";
import type { ClusterState } from "../cluster-state.ts";
import { isRotating, type RotationStep } from "./rotation-state.ts";

const stepTexts: Readonly<Record<RotationStep, string>> = {
  create: "Creating the keys",
  distribute: "Sending them to the machines",
  switch: "Switching to the new certificates and passwords",
  restart: "Restarting ZooKeeper with the new keys",
  convert: "Converting the stored data",
  retire: "Rejecting the old keys",
  finished: "Finished",
};

export function rotationOf({ rotation }: ClusterState): KeyRotation | undefined {
  if (!rotation) return undefined;
  const { revision: _revision, turns: _turns, ignoresFrameworks: _ignores, ...shown } = rotation;
  return shown;
}

export function rotationStepText({ step }: KeyRotation): string {
  return `${stepTexts[step]} (step ${rotationSteps.indexOf(step) + 1} of ${rotationSteps.length - 1})`;
}

export const frameworksPauseText =
  "Frameworks may still use the old keys. Restart each with a new `mesolite framework config`, and then run `mesolite cluster rotate-keys --ignore-frameworks`";

export function rotationWarnings({ rotation }: ClusterState): ClusterWarning[] {
  if (!isRotating(rotation)) return [];
  const next = rotation.waitsFor ?? "Follow it with `mesolite cluster rotate-keys --status`";
  return [{ code: "rotatingKeys", text: `${rotation.by} is rotating the keys: ${rotationStepText(rotation)}. ${next}` }];
}

export interface RotationFacts {
  /** The IDs of the machines that do not respond. */
  readonly missingIds: ReadonlySet<string>;
  /** The frameworks for which the rotation would pause. */
  readonly frameworks: readonly string[];
  readonly hasOwnZooKeeperLogin: boolean;
}

/** Returns what the administrator must know before a rotation. */
export function rotationNotes(state: ClusterState, { missingIds, frameworks, hasOwnZooKeeperLogin }: RotationFacts): string[] {
  const { machines, droppedMachines = [], externalZooKeeper } = state;
  const names = (list: readonly { readonly name: string }[]): string => list.map(({ name }) => name).join(", ");
  const masters = machines.filter(({ role }) => role === "master");
  const absent = [...machines.filter(({ id }) => missingIds.has(id)), ...droppedMachines];
  const keepsQuorum = masters.filter(({ id }) => !missingIds.has(id)).length - 1 > masters.length / 2;
  return [
    `These masters get the new keys: ${names(masters)}. Remove any that you do not trust first`,
    `These administrators can download them: ${names(state.users.filter(({ role }) => role === "admin"))}`,
    absent.length > 0 && `These machines are down, and get their new keys when they return: ${names(absent)}`,
    externalZooKeeper === undefined &&
      !keepsQuorum &&
      "Tasks keep running, but the API pauses for a few seconds while ZooKeeper restarts, because no master is spare",
    hasOwnZooKeeperLogin && "The ZooKeeper password that you gave to `mesolite init --zk` stays",
    frameworks.length > 0 && `The rotation pauses until you have reconfigured these frameworks: ${frameworks.join(", ")}`,
    "All join tokens and framework configurations stop working. The passwords, sessions and tokens of users stay valid",
    "The recovery passphrase of backups changes. Keep the old one for old backups",
  ].filter((note) => note !== false);
}
