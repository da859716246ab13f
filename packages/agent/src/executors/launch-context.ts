import { type ContainerSpec, err, type Result } from "@mesolite/base";
import type { ExecutorInfo, FrameworkInfo } from "@mesolite/wire";
import { containerSpec } from "../containers/container-spec.ts";
import type { ContainerContext } from "../containers/environment.ts";
import { withImageSettings } from "../containers/image-settings.ts";
import { confinedSpec, isConfined } from "../containers/is-confined.ts";
import { joinOwner } from "../containers/join-owner.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { configOfExecutor } from "../state/config.ts";
import type { FrameworkRecord } from "../state/framework-record.ts";
import { nestedSandbox, sandboxPath } from "../state/sandbox-path.ts";
import type { Turn } from "../state/turn.ts";

/** The framework that a launch belongs to. */
export interface LaunchContext {
  readonly info: FrameworkInfo;
  readonly frameworkId: string;
  /** The GPUs that were chosen for a new executor, and for each task by its ID. */
  readonly executorGpus: readonly string[] | undefined;
  readonly taskGpus: ReadonlyMap<string, readonly string[] | undefined>;
  /** Creates or revives the framework's record from the launch message. Call it only after the launch has passed all checks. */
  readonly framework: () => FrameworkRecord;
}

/** The task or executor that a container is for. */
export interface ContainerSubject extends Pick<ContainerContext, "kind" | "taskId" | "executorId"> {
  /** The executor itself, or the executor of the task's group. Absent for a command task. */
  readonly executor?: ExecutorInfo;
}

/** Builds the container spec for a task or executor, with a new container ID and sandbox. */
export function specOf(
  turn: Turn,
  { info, frameworkId, executorGpus, taskGpus }: LaunchContext,
  launchable: Parameters<typeof containerSpec>[0],
  { executor, ...which }: ContainerSubject,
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
  const spec = containerSpec(launchable, {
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
    gpus: which.kind === "executor" ? executorGpus : taskGpus.get(which.taskId),
  });
  if (!spec.ok) return spec;
  const confined = isConfined(launchable) ? confinedSpec(spec.value, launchable) : spec.value;
  return joinOwner(withImageSettings(confined, launchable, info), launchable, turn.state.frameworks.get(frameworkId)?.runs);
}
