import type { FrameworkOffers } from "@mesolite/api";
import { isTerminal } from "@mesolite/wire";
import type { MasterState } from "../../state/index.ts";
import type { TaskRecord } from "../../state/task.ts";
import { unacknowledgedText } from "./messages.ts";

/**
 * How long an update must be unacknowledged before it is reported. Schedulers normally acknowledge within milliseconds, and
 * agents retry an unacknowledged update after ten seconds.
 */
const minWaitMs = 10_000;

/** Counts the tasks whose status updates are blocked because the framework has not acknowledged the previous update. */
export function unacknowledged(
  { tasks }: Pick<MasterState, "tasks">,
  frameworkId: string,
  nowMs: number,
): Pick<FrameworkOffers, "unacknowledged"> {
  let [count, sinceMs] = [0, nowMs];
  for (const task of tasks.get(frameworkId)?.active.values() ?? []) {
    const sentAtMs = (task.statuses.at(-1)?.timestamp ?? Infinity) * 1000;
    if (!isWaiting(task) || nowMs - sentAtMs < minWaitMs) continue;
    count++;
    sinceMs = Math.min(sinceMs, sentAtMs);
  }
  if (count === 0) return {};
  return { unacknowledged: { tasks: count, sinceMs, text: unacknowledgedText(count, nowMs - sinceMs) } };
}

/**
 * Whether the task is waiting for an acknowledgement: either the agent has a newer state to send, or the task is terminal and
 * will be removed once its update is acknowledged.
 */
function isWaiting({ state, forwardedState }: TaskRecord): boolean {
  return forwardedState !== undefined && (forwardedState !== state || isTerminal(state));
}
