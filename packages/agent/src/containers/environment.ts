import { type ContainerSpec, defaultPath, dockerContainerName, type Environment, formatDurationMs } from "@mesolite/base";
import type { CommandInfo, FrameworkInfo } from "@mesolite/wire";
import type { AgentConfig } from "../state/config.ts";
import type { Launchable } from "../state/task-run.ts";
import { encryptedSecret } from "./secrets.ts";

/** The inputs of a container's environment other than the task or executor itself. */
export interface ContainerContext {
  /** Whether the container runs a command task, a task of a group, or a custom executor. */
  readonly kind: "command" | "grouped" | "executor";
  readonly taskId: string;
  /** The ID of the parent container. */
  readonly parentId?: string;
  readonly config: AgentConfig;
  readonly agentId: string;
  /** The agent's libprocess PID: `slave(1)@ip:port`. */
  readonly agentPid: string;
  readonly framework: FrameworkInfo;
  readonly frameworkId: string;
  readonly executorId: string;
  readonly containerId: string;
  readonly sandboxDir: string;
  /** Set for a process container on a network, whose address only the containerizer knows. */
  readonly hasOwnAddress?: boolean;
}

const subscriptionBackoffMax = "2secs"; // The same value as in Apache Mesos.

export function containerEnvironment(
  task: Launchable,
  context: ContainerContext,
  containerizer: ContainerSpec["containerizer"],
): Environment {
  const { domainSocket } = context.config;
  if (containerizer === "mesos")
    return { ...(domainSocket !== undefined && { MESOS_DOMAIN_SOCKET: domainSocket }), ...processEnvironment(task, context) };
  if (context.kind !== "executor") return dockerEnvironment(task, context);
  // An executor needs the variables that the agent sets, even when it runs in Docker. MESOS_SANDBOX must then be the path inside
  // the container.
  const inside = context.config.sandboxDirectory;
  return { ...processEnvironment(task, { ...context, sandboxDir: inside }), ...dockerEnvironment(task, context) };
}

/**
 * Returns the environment of a process container. The sources are, from lowest to highest precedence: the variables set by the
 * agent, `--executor_environment_variables`, and the task's command. The environment of the agent process is not inherited.
 */
function processEnvironment(task: Launchable, context: ContainerContext): Environment {
  return {
    PATH: defaultPath,
    ...agentVariables(task, context),
    MESOS_SANDBOX: context.sandboxDir,
    ...context.config.executorEnvironment,
    ...commandVariables(task.command),
  };
}

/**
 * Returns the environment of a Docker container. It has only the variables that Apache Mesos sets for Docker containers, so that
 * the agent's other variables do not interfere with the image.
 */
function dockerEnvironment(task: Launchable, context: ContainerContext): Environment {
  return {
    ...commandVariables(task.command),
    MESOS_SANDBOX: context.config.sandboxDirectory,
    MESOS_CONTAINER_NAME: dockerContainerName(context.containerId),
    ...allocationRole(task),
  };
}

function agentVariables(task: Launchable, context: ContainerContext): Record<string, string> {
  const { config, framework } = context;
  const endpoint = context.agentPid.slice(context.agentPid.indexOf("@") + 1);
  const variables: Record<string, string> = {
    ...(!context.hasOwnAddress && { LIBPROCESS_IP: endpoint.slice(0, endpoint.lastIndexOf(":")) }),
    LIBPROCESS_PORT: "0",
    MESOS_FRAMEWORK_ID: context.frameworkId,
    MESOS_EXECUTOR_ID: context.executorId,
    MESOS_DIRECTORY: context.sandboxDir,
    MESOS_SLAVE_ID: context.agentId,
    MESOS_SLAVE_PID: context.agentPid,
    MESOS_AGENT_ENDPOINT: endpoint,
    MESOS_CHECKPOINT: framework.checkpoint ? "1" : "0",
    MESOS_HTTP_COMMAND_EXECUTOR: "0",
    MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: formatDurationMs(config.executorShutdownGracePeriodMs),
    ...allocationRole(task),
  };
  // Enable TLS only for executors, because only they connect to the agent. In a command task the variable could do harm: the task
  // may itself be a framework scheduler that connects to another cluster without TLS.
  if (context.kind === "executor" && config.wantsTls) variables.LIBPROCESS_SSL_ENABLED = "true";
  if (context.kind === "grouped") variables.MESOS_TASK_ID = context.taskId;
  if (framework.checkpoint) {
    variables.MESOS_RECOVERY_TIMEOUT = formatDurationMs(config.recoveryTimeoutMs);
    variables.MESOS_SUBSCRIPTION_BACKOFF_MAX = subscriptionBackoffMax;
  }
  return variables;
}

function allocationRole(task: Launchable): Record<string, string> {
  const role = task.resources?.find((resource) => resource.allocation_info)?.allocation_info?.role;
  return role === undefined ? {} : { MESOS_ALLOCATION_ROLE: role };
}

/** Secrets stay encrypted. See `secretPrefix`. */
export function commandVariables(command: CommandInfo | undefined): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const { name, value = "", type, secret } of command?.environment?.variables ?? [])
    variables[name] = type === "SECRET" || secret ? encryptedSecret(secret) : value;
  return variables;
}
