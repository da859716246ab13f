import { cleanText } from "../terminal/print.ts";
import { shortId, type Task } from "../cluster/task.ts";

/** More names than that help nobody. */
const mostNamed = 5;

/** What of an agent's tasks a drain waits for. */
export function waitingText(tasks: readonly Task[]): string {
  const left = tasks.filter(({ hasEnded }) => !hasEnded);
  if (left.length === 0) return "all tasks have stopped; waiting for their frameworks to acknowledge the status updates";
  const names = left.slice(0, mostNamed).map((task) => cleanText(`${task.app} (${shortId(task)}, ${task.state})`));
  const more = left.length > mostNamed ? ` and ${left.length - mostNamed} more` : "";
  return `waiting for ${left.length} ${left.length === 1 ? "task" : "tasks"}: ${names.join(", ")}${more}`;
}
