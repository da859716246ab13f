import { oneLine } from "@mesolite/base";
import { shownUrl } from "@mesolite/net";
import { CommandError } from "../report.ts";
import type { Addresses } from "./addresses.ts";
import { ask } from "./request.ts";
import { marathonTasks } from "./marathon-tasks.ts";
import { type ClusterState, tasksOf } from "./master-tasks.ts";
import type { Task } from "./task.ts";

export interface ClusterTasks {
  readonly tasks: readonly Task[];
  /** Why the master could not be asked: then only Marathon's tasks are there, and of each app one that failed. */
  readonly problem?: string;
  /** Why there may be others: a sentence with the right that is missing. */
  readonly hidden?: string;
}

/** All tasks that the master knows, also ended ones; without a master those that Marathon knows. @throws CommandError */
export async function clusterTasks(addresses: Addresses): Promise<ClusterTasks> {
  const asked = await ask<ClusterState>(`${addresses.master}/api/v1`, "--master", { type: "GET_STATE" });
  if (asked.kind === "found") {
    const { answer, lacked } = asked;
    return { tasks: tasksOf(answer), ...(lacked !== undefined && { hidden: hiddenText(lacked, addresses.master) }) };
  }
  const problem =
    asked.kind === "failed"
      ? asked.message
      : `${shownUrl(addresses.master)} is not a Mesos master. Set the address with --master http://HOST:PORT`;
  const marathon = await marathonTasks(addresses);
  if (marathon === undefined) throw new CommandError(problem);
  return { tasks: marathon.tasks, problem };
}

function hiddenText(lacked: string, master: string): string {
  const rights = oneLine(lacked, 100).replace(", ", " and ");
  return `Some tasks may be hidden: at ${shownUrl(master)} you are not authorized for ${rights} on all objects`;
}
