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

/** The original enters the container's network and asks there. Only the containerizer knows where that is from outside. */
const loopback = "127.0.0.1";
const loopbackV6 = "::1";

/** What to run for a task's health check; undefined for a kind that nobody knows. */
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
      };
    case "TCP":
      return check.tcp && { kind: "tcp", host: check.tcp.protocol === "IPv6" ? loopbackV6 : loopback, port: check.tcp.port };
    default:
      return undefined;
  }
}

/** The same for a general check. */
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

/** Of all that a container was made from, what runs beside its command needs the environment, which other tasks' executors do not keep. */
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

/** The command that a task brings for its end, if any. */
export function beforeKillOf({ labels }: Pick<TaskInfo, "labels">): Result<BeforeKill> | undefined {
  const text = labels?.labels?.findLast(({ key }) => key === beforeKillLabel)?.value;
  return text === undefined ? undefined : readBeforeKill(text);
}
