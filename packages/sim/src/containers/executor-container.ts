import type { ContainerSpec } from "@mesolite/base";

/**
 * The command of a simulated executor. `executor stream` uses the v1 API, and `executor driver` uses the legacy driver protocol.
 */
export const executorCommand = "executor";

/**
 * Returns whether a container belongs to an executor that can run several tasks: a custom executor, or the parent of a task
 * group.
 */
export function isExecutor({ command }: ContainerSpec): boolean {
  return command?.kind === "none" || (command?.kind === "shell" && command.value.startsWith(`${executorCommand} `));
}
