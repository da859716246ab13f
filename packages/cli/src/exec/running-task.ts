import { machineName } from "@mesolite/client";
import { shortId, type Task } from "../cluster/task.ts";
import { presentTasks, targetOf } from "../logs/find-tasks.ts";

/** Maximum number of tasks listed in an error message. */
const maxNamed = 10;

/** Returns the running task that matches a name, or an error message if none does. Several are an error unless `acceptsAny` is set. */
export function runningTask(tasks: readonly Task[], name: string, acceptsAny = false): Task | string {
  const target = targetOf(tasks, name);
  if (target === undefined) return `Task ${name} not found. Run "mesolite ps" to list tasks`;
  if (typeof target === "string") return target;
  const present = presentTasks(tasks, target);
  const running = present.filter(({ state }) => state === "running" || state === "killing");
  const [task, another] = running.toSorted((a, b) => rankOf(a) - rankOf(b));
  if (another && !acceptsAny) {
    const named = running.slice(0, maxNamed).map((one) => `  ${shortId(one)}  on ${machineName(one.host)}`);
    const more = running.length > maxNamed ? [`  and ${running.length - maxNamed} more`] : [];
    return [`${target.name} has ${running.length} running tasks. Specify one of them:`, ...named, ...more].join("\n");
  }
  if (task) return task;
  const [last] = present;
  return last ? `${target.name} is not running: its state is ${last.state}` : `${target.name} has no running tasks`;
}

function rankOf({ state, health = "healthy", unconfirmedSinceMs }: Task): number {
  if (unconfirmedSinceMs !== undefined) return 2;
  return state === "running" && health === "healthy" ? 0 : 1;
}
