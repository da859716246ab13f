import { shortId, type Task } from "../cluster/task.ts";
import { presentTasks, targetOf } from "../logs/find-tasks.ts";

/** More do not help to choose. */
const maxNamed = 10;

/** The one running task that somebody means by a name, or a sentence that says why there is none, or between what to choose. */
export function runningTask(tasks: readonly Task[], name: string): Task | string {
  const target = targetOf(tasks, name);
  if (target === undefined) return `Task ${name} not found. Run "mesolite ps" to list tasks`;
  if (typeof target === "string") return target;
  const present = presentTasks(tasks, target);
  const running = present.filter(({ state }) => state === "running" || state === "killing");
  const [task, another] = running;
  if (another) {
    const named = running.slice(0, maxNamed).map((one) => `  ${shortId(one)}  on ${one.host}`);
    const more = running.length > maxNamed ? [`  and ${running.length - maxNamed} more`] : [];
    return [`${target.name} has ${running.length} running tasks. Specify one of them:`, ...named, ...more].join("\n");
  }
  if (task) return task;
  const [last] = present;
  return last ? `${target.name} is not running: its state is ${last.state}` : `${target.name} has no running tasks`;
}
