import { isTerminal, type TaskState } from "@mesolite/wire";
import { type ChaosEvent, eventsOf } from "./history.ts";
import type { Rule } from "./rule.ts";

/** Whether the state is terminal or TASK_UNKNOWN. */
function isFinal(state: string): boolean {
  return isTerminal(state as TaskState) || state === "TASK_UNKNOWN";
}

/** Rules for the status updates that the batch framework receives. */
export const updateRules: Readonly<Record<string, Rule>> = {
  "every update is delivered": (history) => {
    const states = statesOf(history);
    const launched = eventsOf(history, "launched").map(({ taskId }) => taskId);
    const worked = eventsOf(history, "worked").map(({ taskId }) => taskId);
    const violations = [
      ...launched
        .filter((id) => ![...(states.get(id) ?? [])].some(isFinal))
        .map((id) => `${id} was launched but got no terminal update; received: ${[...(states.get(id) ?? [])].join(" ")}`),
      ...worked
        .filter((id) => !states.get(id)?.has("TASK_FINISHED"))
        .map((id) => `${id} completed its work but got no TASK_FINISHED; received: ${[...(states.get(id) ?? [])].join(" ")}`),
    ];
    return { checks: launched.length + worked.length, violations };
  },
  "every running batch task finishes": (history) => {
    const states = statesOf(history);
    const worked = new Set(eventsOf(history, "worked").map(({ taskId }) => taskId));
    const ran = [...states].filter(([, received]) => received.has("TASK_RUNNING")).map(([id]) => id);
    return {
      checks: ran.length,
      violations: ran
        .filter((id) => !worked.has(id))
        .map((id) => `${id} ran and did not finish: ${[...(states.get(id) ?? [])].join(" ")}`),
    };
  },
};

function statesOf(history: readonly ChaosEvent[]): Map<string, Set<string>> {
  const states = new Map<string, Set<string>>();
  for (const { taskId, state } of eventsOf(history, "update")) {
    const received = states.get(taskId) ?? new Set<string>();
    states.set(taskId, received.add(state));
  }
  return states;
}
