import type { Viewer } from "@mesolite/http-api";
import { gpuHolders } from "../../gpus/gpu-holders.ts";
import type { AgentState } from "../../state/agent-state.ts";
import { taskIdOf } from "../../state/task-run.ts";
import { scopeOf, userOfExecutor, userOfTask } from "../permissions/users.ts";

/** Serializes `gpus` of `/state`. A GPU has two assignments while a task waits for a terminating container to release it. */
export function gpusJson(state: AgentState, viewer: Viewer): string {
  const holders = gpuHolders(state);
  const gpus = state.gpus.map(({ id, index, name }) => {
    const owners = holders.filter((holder) => holder.gpus.includes(id)).map(({ owner }) => owner);
    const assignments = owners
      .filter((owner) => viewer.may("view_containers", userOfExecutor(state, owner), scopeOf(state, owner)))
      .filter((owner) => !("task" in owner) || viewer.may("view_tasks", userOfTask(state, owner.task), scopeOf(state, owner)))
      .map((owner) => ({
        framework_id: owner.frameworkId,
        executor_id: owner.executorId,
        task_id: "task" in owner ? taskIdOf(owner) : undefined,
        container_id: owner.containerId,
      }));
    return { id, index, name, assigned: owners.length > 0, assignments };
  });
  return JSON.stringify(gpus);
}
