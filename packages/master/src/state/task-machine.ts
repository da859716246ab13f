import { unreachable } from "@mesolite/base";
import { isTerminal, type KillPolicy, type TaskState, type TaskStatus } from "@mesolite/wire";
import { keptStatus } from "./kept-status.ts";
import type { TaskRecord } from "./task.ts";

/** What can happen to a task after its launch. */
export type TaskEvent =
  /**
   * A status update. It comes from the agent, or the master generates it, in which case it has no UUID. `latestState` can be newer
   * than the state in `status`.
   */
  | {
      readonly kind: "statusUpdated";
      readonly status: TaskStatus;
      readonly uuid?: Uint8Array | undefined;
      readonly latestState?: TaskState | undefined;
    }
  | { readonly kind: "killRequested"; readonly policy?: KillPolicy | undefined }
  | { readonly kind: "agentUnreachable"; readonly status: TaskStatus; readonly atMs: number };

/** The master's task state machine, defined for every state and event. Returning the same record means that nothing changed. */
export function stepTask(task: TaskRecord, event: TaskEvent): TaskRecord {
  switch (event.kind) {
    case "statusUpdated":
      return withUpdate(task, event.status, event.uuid, event.latestState ?? event.status.state);
    case "killRequested":
      return isTerminal(task.state) ? task : { ...task, kill: event.policy === undefined ? {} : { policy: event.policy } };
    case "agentUnreachable":
      if (isTerminal(task.state)) return task; // Losing the agent never overrides a terminal state.
      return { ...withUpdate(task, event.status, undefined, event.status.state), unreachableSinceMs: event.atMs };
    default:
      return unreachable(event);
  }
}

/** A terminal task still accepts updates, because its agent may have earlier ones to deliver. Its state does not change. */
function withUpdate(task: TaskRecord, status: TaskStatus, uuid: Uint8Array | undefined, latest: TaskState): TaskRecord {
  // Record an update as forwarded only if it has a UUID and is not a duplicate. The scheduler does not acknowledge an update
  // without a UUID. A non-terminal update that arrives after the terminal update must be a duplicate, because an agent sends the
  // terminal update only after all others are acknowledged.
  const isDuplicate = task.forwardedState !== undefined && isTerminal(task.forwardedState) && !isTerminal(status.state);
  const forwarded = uuid === undefined || isDuplicate ? task : { forwardedState: status.state, forwardedUuid: uuid };
  // The fields are listed explicitly because a spread is several times slower, and this runs several times per task.
  return {
    id: task.id,
    frameworkId: task.frameworkId,
    agentId: task.agentId,
    executorId: task.executorId,
    role: task.role,
    resources: task.resources,
    definition: task.definition,
    state: isTerminal(task.state) ? task.state : latest,
    forwardedState: forwarded.forwardedState,
    forwardedUuid: forwarded.forwardedUuid,
    statuses: withStatus(task, status),
    kill: task.kill,
    unreachableSinceMs: task.unreachableSinceMs,
  } satisfies { [Field in keyof Required<TaskRecord>]: TaskRecord[Field] };
}

/** Keeps only the newest of consecutive statuses with the same state, because health updates would otherwise fill the list. */
function withStatus(task: TaskRecord, status: TaskStatus): readonly TaskStatus[] {
  const { statuses } = task;
  const rest = statuses.at(-1)?.state === status.state ? statuses.slice(0, -1) : statuses;
  return rest.concat(keptStatus(task, status)); // Use `concat`, because a spread would allocate space for sixteen more elements.
}
