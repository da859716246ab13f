import { type ContainerSpec, err, type Result } from "@mesolite/base";
import type { ExecutorInfo, FrameworkInfo } from "@mesolite/wire";
import { containerSpec } from "../containers/container-spec.ts";
import type { ContainerContext } from "../containers/environment.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { configOfExecutor } from "../state/config.ts";
import type { FrameworkRecord } from "../state/framework-record.ts";
import { nestedSandbox, sandboxPath } from "../state/sandbox-path.ts";
import type { Turn } from "../state/turn.ts";

/** Where a launch happens. */
export interface LaunchPlace {
  readonly info: FrameworkInfo;
  readonly frameworkId: string;
  /** The framework's record, made or renewed from what came with the launch: to be asked for when nothing speaks against it any more. */
  readonly framework: () => FrameworkRecord;
}

/** Who gets a container. */
export interface LaunchedOne extends Pick<ContainerContext, "kind" | "taskId" | "executorId"> {
  /** Itself, or that of its group; a command has none. */
  readonly executor?: ExecutorInfo;
}

/** The container for a task or an executor, with an id and a sandbox of its own. */
export function specOf(
  turn: Turn,
  { info, frameworkId }: Pick<LaunchPlace, "info" | "frameworkId">,
  what: Parameters<typeof containerSpec>[0],
  { executor, ...which }: LaunchedOne,
  parent?: ContainerSpec,
): Result<ContainerSpec> {
  const { config, pid } = turn.state;
  const agentId = agentIdOf(turn.state);
  if (agentId === undefined) return err("This agent has not been registered yet");
  const containerId = turn.random.uuid();
  const sandboxDir = parent
    ? nestedSandbox(parent.sandboxDir, containerId)
    : sandboxPath(config.workDir, agentId, frameworkId, which.executorId, containerId);
  const parentId = parent?.containerId;
  return containerSpec(what, {
    ...which,
    parentId,
    config: configOfExecutor(config, executor),
    agentId,
    agentPid: pid,
    framework: info,
    frameworkId,
    containerId,
    sandboxDir,
    kept: turn.state.kept.resources,
    around: parent,
  });
}
