import { storeKeys } from "../store-keys.ts";
import { clearTimer, type Turn } from "../turn.ts";

/** Removes the queue entry, backoff timer and last task failure of an app or a job run. */
export function removeLaunchRecords(turn: Turn, id: string): void {
  turn.state.queue.delete(id);
  clearTimer(turn, `backoff/${id}`);
  turn.state.failureReasons.delete(id);
  turn.state.preemptions.delete(id);
  if (turn.state.failures.delete(id)) turn.persist(storeKeys.failure(id), undefined);
}
