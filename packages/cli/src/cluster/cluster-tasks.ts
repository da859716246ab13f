import { oneLine } from "@mesolite/base";
import { hasMachineNames } from "@mesolite/client";
import { displayUrl } from "@mesolite/net";
import type { Addresses } from "./addresses.ts";
import { attempt, errorOf, masterAt } from "./request.ts";
import { marathonTasks } from "./marathon-tasks.ts";
import { tasksOf } from "./master-tasks.ts";
import type { Task } from "./task.ts";

export interface ClusterTasks {
  readonly tasks: readonly Task[];
  /**
   * Why the request to the master failed. If set, `tasks` has only Marathon's tasks, including the last failed task of each app.
   */
  readonly problem?: string;
  /** A message that names the missing permission, if ACLs may have hidden some tasks. */
  readonly hidden?: string;
}

/**
 * Returns all tasks that the master knows, including terminated ones. Falls back to Marathon's tasks if the master is
 * unavailable.
 * @throws CommandError
 */
export async function clusterTasks(addresses: Addresses): Promise<ClusterTasks> {
  const outcome = await attempt(masterAt(addresses.master).call({ type: "GET_STATE" }, { view: "brief" }));
  if (outcome.kind === "found") {
    const { response, lackedPermissions: lacked } = outcome.value;
    return { tasks: tasksOf(response), ...(lacked.length > 0 && { hidden: hiddenText(lacked, addresses.master) }) };
  }
  const problem =
    outcome.kind === "failed"
      ? outcome.message
      : `${displayUrl(addresses.master)} is not a Mesos master. Set the address with --master http://HOST:PORT`;
  const marathon = await marathonTasks(addresses);
  if (marathon === undefined) throw errorOf(outcome, problem);
  return { tasks: marathon.tasks, problem };
}

function hiddenText(lacked: readonly string[], master: string): string {
  // That is how the master hides the tasks of other teams.
  if (hasMachineNames()) return "You see only what your teams run";
  const permissions = oneLine(lacked.join(" and "), 100);
  return `Some tasks may be hidden: the master at ${displayUrl(master)} does not grant you ${permissions} on all objects`;
}
