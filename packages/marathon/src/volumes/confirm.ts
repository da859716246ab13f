import type { TaskStatus } from "@mesolite/wire";
import type { Condition } from "../model/condition.ts";
import type { Instance } from "../model/instance.ts";

/** If a task reaches one of these conditions, its agent has already applied the reservation. */
const seenByAgent: ReadonlySet<Condition> = new Set<Condition>(["Starting", "Running", "Killing", "Finished", "Failed"]);

/** Marks an instance's reservation and volumes as confirmed once its agent has reported the task. */
export function withReservation(instance: Instance, { uuid }: TaskStatus): Instance {
  const { reservation, condition } = instance;
  if (!reservation || (reservation.isConfirmed && !reservation.volumes.some(({ isPending }) => isPending))) return instance;
  // A Killed update counts only if it has a UUID. An update without a UUID comes from the master, which can kill a task that
  // never reached the agent.
  const isSeen = seenByAgent.has(condition) || (condition === "Killed" && !!uuid?.length);
  if (!isSeen) return instance;
  const volumes = reservation.volumes.map((volume) => ({ ...volume, isPending: undefined }));
  return { ...instance, reservation: { ...reservation, volumes, isConfirmed: true } };
}

/**
 * Whether a terminated instance may have no reservation, because it was never confirmed. Such an instance is replaced by a new
 * one. If its volumes turn out to exist, they are retained.
 */
export function hasLostReservation({ reservation }: Instance): boolean {
  return reservation?.isConfirmed === false;
}

/** Whether an agent has dropped a task because the master's view of its resources is wrong, or the launch never arrived. */
export function isRejectedByAgent({ state, source, reason }: TaskStatus): boolean {
  const isUnknown = state === "TASK_DROPPED" && reason === "REASON_RECONCILIATION";
  return source === "SOURCE_AGENT" && (isUnknown || reason === "REASON_INVALID_OFFERS" || reason === "REASON_RESOURCES_UNKNOWN");
}

export function isAgentGone({ state, reason }: TaskStatus): boolean {
  return state === "TASK_GONE_BY_OPERATOR" || reason === "REASON_AGENT_REMOVED_BY_OPERATOR";
}
