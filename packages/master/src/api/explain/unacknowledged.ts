import type { FrameworkOffers } from "@mesolite/api";
import { isTerminal } from "@mesolite/wire";
import type { MasterState } from "../../state/index.ts";
import type { TaskRecord } from "../../state/task.ts";
import { unacknowledgedText } from "./messages.ts";

/** Schedulers acknowledge within milliseconds; agents repeat after ten seconds what nobody has acknowledged. */
const longMs = 10_000;

/** Tasks of which a framework hears nothing more, as it has not acknowledged what it was told last. */
export function unacknowledged(
  { tasks }: Pick<MasterState, "tasks">,
  frameworkId: string,
  nowMs: number,
): Pick<FrameworkOffers, "unacknowledged"> {
  let [count, sinceMs] = [0, nowMs];
  for (const task of tasks.get(frameworkId)?.active.values() ?? []) {
    const toldAtMs = (task.statuses.at(-1)?.timestamp ?? Infinity) * 1000;
    if (!isWaiting(task) || nowMs - toldAtMs < longMs) continue;
    count++;
    sinceMs = Math.min(sinceMs, toldAtMs);
  }
  if (count === 0) return {};
  return { unacknowledged: { tasks: count, sinceMs, text: unacknowledgedText(count, nowMs - sinceMs) } };
}

/** Its agent has newer to tell; or it has ended, which is forgotten once it is acknowledged. */
function isWaiting({ state, forwardedState }: TaskRecord): boolean {
  return forwardedState !== undefined && (forwardedState !== state || isTerminal(state));
}
