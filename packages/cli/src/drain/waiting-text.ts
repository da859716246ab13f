import { cleanText } from "../terminal/print.ts";
import { shortId, type Task } from "../cluster/task.ts";

/** Maximum number of tasks listed by name. */
const maxNamed = 5;

/** Describes the tasks that a drain is still waiting for. */
export function waitingText(tasks: readonly Task[]): string {
  const left = tasks.filter(({ hasEnded }) => !hasEnded);
  if (left.length === 0) return "all tasks have stopped; waiting for their frameworks to acknowledge the status updates";
  const names = left.slice(0, maxNamed).map((task) => cleanText(`${task.app} (${shortId(task)}, ${task.state})`));
  const more = left.length > maxNamed ? ` and ${left.length - maxNamed} more` : "";
  return `waiting for ${left.length} ${left.length === 1 ? "task" : "tasks"}: ${names.join(", ")}${more}`;
}
