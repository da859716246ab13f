import type { TaskStatus } from "@mesolite/wire";
import type { Condition } from "../model/condition.ts";
import type { Instance } from "../model/instance.ts";

/** An agent that has had such a task has had the reservation before it. */
const seenByAgent: ReadonlySet<Condition> = new Set<Condition>(["Starting", "Running", "Killing", "Finished", "Failed"]);

/** The instance, which knows from the first answer of its agent on that what is to be kept for it is there. */
export function withReservation(instance: Instance, { uuid }: TaskStatus): Instance {
  const { reservation, condition } = instance;
  if (!reservation || (reservation.isConfirmed && !reservation.volumes.some(({ isPending }) => isPending))) return instance;
  // A task that never left the master may be killed there: such an answer has no uuid.
  const isSeen = seenByAgent.has(condition) || (condition === "Killed" && !!uuid?.length);
  if (!isSeen) return instance;
  const volumes = reservation.volumes.map((volume) => ({ ...volume, isPending: undefined }));
  return { ...instance, reservation: { ...reservation, volumes, isConfirmed: true } };
}

/**
 * Whether an instance whose task has ended has nowhere to go: its agent is gone for good, or nobody knows whether it ever had a reservation.
 * Another instance takes its place. If its volumes turn out to exist, they are retained.
 */
export function hasLostItsPlace({ reservation }: Instance, status: TaskStatus): boolean {
  return reservation !== undefined && (!reservation.isConfirmed || isAgentGone(status));
}

export function isAgentGone({ state, reason }: TaskStatus): boolean {
  return state === "TASK_GONE_BY_OPERATOR" || reason === "REASON_AGENT_REMOVED_BY_OPERATOR";
}
