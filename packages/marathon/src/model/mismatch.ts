import type { Mismatch } from "@mesolite/api";

export type { Mismatch };
export type MismatchReason = Mismatch["reason"];

/** All offered resources are reserved for roles that the app does not accept. */
export type ForeignRoles = Extract<Mismatch, { held: unknown }>;

export type ResourceShortfall = Exclude<Extract<Mismatch, { available: number }>, { reason: "InsufficientPorts" }>;

export function isForeignRoles(mismatch: Mismatch): mismatch is ForeignRoles {
  return "held" in mismatch;
}

/** Whether the offer does not match because the volumes of all waiting instances are on other agents. */
export function isForeignAgent(mismatch: Mismatch): boolean {
  return mismatch.reason === "NoCorrespondingReservationFound";
}

export function isShortage(mismatch: Mismatch): boolean {
  return "available" in mismatch;
}

/**
 * Whether a mismatch may disappear without any intervention. A GPU shortage is considered permanent if the offer has no GPUs at
 * all, because the agent is then assumed to have none.
 */
export function isTransient(mismatch: Mismatch): boolean {
  if (mismatch.reason === "InsufficientGpus") return mismatch.available > 0;
  return isShortage(mismatch) || mismatch.reason === "AgentMaintenance";
}
