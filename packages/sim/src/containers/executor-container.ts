import type { ContainerSpec } from "@mesolite/base";

/** The command of an executor: `executor stream` speaks the v1 API, `executor driver` is an old one. */
export const executorCommand = "executor";

/** Whether a container is that of an executor in which several tasks live: one that a framework brought, or what holds a group. */
export function isExecutor({ command }: ContainerSpec): boolean {
  return command?.kind === "none" || (command?.kind === "shell" && command.value.startsWith(`${executorCommand} `));
}
