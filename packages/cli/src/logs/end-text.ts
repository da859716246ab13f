import { spanText } from "@mesolite/base/span-text";
import { withMachineNames } from "@mesolite/client";
import { shortId, type Task } from "../cluster/task.ts";
import { cleanText } from "../terminal/print.ts";

export function endText(task: Task, nowMs: number): string {
  const why = task.message === undefined ? "" : `: ${cleanText(withMachineNames(task.message))}`;
  return `${shortId(task)} of ${task.app} ${stateText(task.state)} ${spanText(nowMs - task.sinceMs)} ago${why}`;
}

function stateText(state: string): string {
  return state === "killed" || state === "lost" || state === "dropped" ? `was ${state}` : state;
}
