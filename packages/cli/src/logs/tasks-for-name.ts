import { displayUrl } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { contextOfUrl } from "../cluster/server-group.ts";
import type { Task } from "../cluster/task.ts";
import { CommandError, UnreachableError } from "../report.ts";
import { exactTargetOf, targetOf } from "./find-tasks.ts";

/**
 * Returns the tasks in which to look up a name. There are none if the name is that of an app or job without tasks, so that it does
 * not match a part of another task's ID.
 * @throws CommandError
 */
export async function tasksForName(tasks: readonly Task[], name: string, { marathon }: Addresses): Promise<readonly Task[]> {
  // The beginning of a UUID needs no Marathon, which may be down.
  if (/[\da-f]{8}/.test(name) || exactTargetOf(tasks, name) || targetOf(tasks, name) === undefined) return tasks;
  const { isAppOrJob } = await import("../change/find-app.ts");
  try {
    if (await isAppOrJob(name, marathon)) return [];
  } catch (error) {
    // Only the cluster of a context is known to have a Marathon.
    if (!(error instanceof UnreachableError && contextOfUrl(displayUrl(marathon)) === undefined)) throw error;
  }
  // The project's own services have been resolved already, so this is a mistyped or former name.
  const other = tasks.find(({ app }) => app.lastIndexOf("/") > 0 && app.includes(name));
  if (other && (await import("../service-id.ts")).isInProject())
    throw new CommandError(
      `The Compose project in this directory has no service ${name}. For the app with a similar name, specify ${other.app}`,
    );
  return tasks;
}
