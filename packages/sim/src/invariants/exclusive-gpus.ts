import { type AgentState, gpuCount, taskIdOf } from "@mesolite/agent";
import { Violation } from "../violation.ts";

/** The IDs of the GPUs that each live container of a machine can access, by container ID. */
export type GpuAccess = ReadonlyMap<string, readonly string[]>;

/** Checks that no two containers can access the same GPU. */
export function checkExclusiveGpus(machine: string, access: GpuAccess): void {
  const users = new Map<string, string>();
  for (const [containerId, gpus] of access) {
    for (const gpu of gpus) {
      const other = users.get(gpu);
      if (other !== undefined)
        throw new Violation("exclusive GPUs", `${machine}: ${gpu} is in containers ${other} and ${containerId}`);
      users.set(gpu, containerId);
    }
  }
}

/**
 * Checks that each running task has as many GPUs as it requested, and that its container can access the GPUs that the agent has
 * recorded. The containers outlive the agent, so this fails if a restart loses or changes an assignment.
 */
export function checkGpuAssignments(machine: string, { frameworks }: Pick<AgentState, "frameworks">, access: GpuAccess): void {
  for (const { runs } of frameworks.values()) {
    for (const run of runs.values()) {
      if (run.phase !== "running") continue;
      const { gpus = [] } = run;
      const requested = gpuCount(run.task.info.resources);
      const accessible = access.get(run.containerId) ?? gpus;
      if (gpus.length === requested && gpus.every((id) => accessible.includes(id))) continue;
      throw new Violation(
        "GPU assignment",
        `${machine}: task ${taskIdOf(run)} requested ${requested} GPUs, is assigned [${gpus.join()}] and can access [${accessible.join()}]`,
      );
    }
  }
}
