import { storeKeys } from "../store-keys.ts";
import { clearTimer, type Turn } from "../turn.ts";

/** What an app, or a run of a job, has left in the launch queue and among the failures. */
export function forgetTraces(turn: Turn, id: string): void {
  turn.state.queue.delete(id);
  clearTimer(turn, `backoff/${id}`);
  turn.state.failureReasons.delete(id);
  if (turn.state.failures.delete(id)) turn.persist(storeKeys.failure(id), undefined);
}
