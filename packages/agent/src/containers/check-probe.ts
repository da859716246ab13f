import {
  type BeforeKill,
  beforeKillLabel,
  type CheckProbe,
  type ContainerSpec,
  type Environment,
  readBeforeKill,
  type Result,
} from "@mesolite/base";
import type { CheckInfo, CommandInfo, HealthCheck, TaskInfo } from "@mesolite/wire";
import { sandboxOf } from "../state/sandbox-path.ts";
import type { TaskRun } from "../state/task-run.ts";
import { commandVariables } from "./environment.ts";

/**
 * The address that checks connect to. Apache Mesos enters the container's network namespace and uses the loopback address there. In
 * Mesolite, the containerizer replaces the loopback address with an address that is reachable from outside the container.
 */
const loopback = "127.0.0.1";
const loopbackV6 = "::1";

/** Returns the probe for a task's health check, or undefined for an unknown check type. */
export function healthProbe(run: TaskRun, check: HealthCheck, workDir: string): CheckProbe | undefined {
  switch (check.type) {
    case "COMMAND":
      return check.command && commandProbe(run, check.command, workDir);
    case "HTTP":
      if (!check.http) return undefined;
      return {
        kind: "http",
        scheme: check.http.scheme === "https" ? "https" : "http",
        host: check.http.protocol === "IPv6" ? loopbackV6 : loopback,
        port: check.http.port,
        path: check.http.path ?? "/",
        ...(run.health?.regularAtMs !== undefined && { isExtra: true }),
      };
    case "TCP":
      return check.tcp && { kind: "tcp", host: check.tcp.protocol === "IPv6" ? loopbackV6 : loopback, port: check.tcp.port };
    default:
      return undefined;
  }
}

/** Returns the probe for a general check, or undefined for an unknown check type. */
export function generalProbe(run: TaskRun, check: CheckInfo, workDir: string): CheckProbe | undefined {
  switch (check.type) {
    case "COMMAND":
      return check.command && commandProbe(run, check.command.command, workDir);
    case "HTTP":
      return (
        check.http && {
          kind: "http",
          scheme: "http",
          host: loopback,
          port: check.http.port,
          path: check.http.path ?? "/",
        }
      );
    case "TCP":
      return check.tcp && { kind: "tcp", host: loopback, port: check.tcp.port };
    default:
      return undefined;
  }
}

/**
 * Returns the container's environment if a check or pre-kill command will need it. For other tasks it returns undefined, so that
 * the environment is not stored.
 */
export function checkEnvironment(task: TaskInfo, spec: Pick<ContainerSpec, "environment">): Environment | undefined {
  return task.health_check?.command || task.check?.command || beforeKillOf(task) ? spec.environment : undefined;
}

function commandProbe(run: TaskRun, command: CommandInfo, workDir: string): CheckProbe {
  const argv = command.arguments ?? [];
  const value = command.value ?? "";
  return {
    kind: "command",
    command:
      command.shell === false
        ? { kind: "exec", file: value, argv: argv.length === 0 ? [value] : argv }
        : { kind: "shell", value },
    environment: { ...run.checkEnvironment, ...commandVariables(command) },
    sandboxDir: sandboxOf(run, workDir),
  };
}

/** Returns the task's pre-kill command, if it has one. */
export function beforeKillOf({ labels }: Pick<TaskInfo, "labels">): Result<BeforeKill> | undefined {
  const text = labels?.labels?.findLast(({ key }) => key === beforeKillLabel)?.value;
  return text === undefined ? undefined : readBeforeKill(text);
}
