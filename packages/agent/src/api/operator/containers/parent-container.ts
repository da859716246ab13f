import type { ContainerSpec, Environment } from "@mesolite/base";
import type { FrameworkInfo } from "@mesolite/wire";
import { containerizerOf } from "../../../containers/container-spec.ts";
import { containerEnvironment } from "../../../containers/environment.ts";
import { configOfExecutor } from "../../../state/config.ts";
import type { ExecutorRecord } from "../../../state/executor-record.ts";
import { findExecutor } from "../../../state/executor-table.ts";
import { sandboxOf } from "../../../state/sandbox-path.ts";
import { taskIdOf, type TaskRun } from "../../../state/task-run.ts";
import type { ApiContext } from "../../context.ts";

/** A running container in which a nested container or session can be launched. */
export interface ParentContainer extends Pick<
  ContainerSpec,
  "containerId" | "containerizer" | "sandboxDir" | "frameworkId" | "executorId"
> {
  readonly environment: Environment;
  /** The framework, with `user` set to the container's user. Nested containers that specify no user inherit it. */
  readonly framework: FrameworkInfo;
}

/**
 * The placeholder framework for standalone containers. A standalone container that specifies no user runs as the agent's user.
 */
export const noFramework: FrameworkInfo = { user: "", name: "" };

/** Finds the running container of a task or executor, or one launched through the API. */
export function findRunningContainer(context: ApiContext, containerId: string): ParentContainer | undefined {
  const { state, called } = context;
  const owner = state.containers.get(containerId);
  if (!owner) return apiContainer(context, called?.find(containerId)?.spec);
  const framework = state.frameworks.get(owner.frameworkId)?.info;
  if (!framework || owner.phase !== "running") return undefined;
  const { frameworkId, executorId } = owner;
  const sandboxDir = sandboxOf(owner, state.config.workDir);
  const user = ("task" in owner ? owner.task.info : owner.info).command?.user || framework.user;
  const place = { containerId, frameworkId, executorId, framework: { ...framework, user }, sandboxDir };
  return { ...place, ...("task" in owner ? taskEnvironment(context, owner, framework, sandboxDir) : executorEnvironment(owner)) };
}

function apiContainer({ state }: ApiContext, spec: ContainerSpec | undefined): ParentContainer | undefined {
  const framework = spec?.frameworkId === "" ? noFramework : state.frameworks.get(spec?.frameworkId ?? "")?.info;
  if (!spec || !framework) return undefined;
  const { containerId, frameworkId, executorId, containerizer, environment, sandboxDir, user = "" } = spec;
  return {
    containerId,
    frameworkId,
    executorId,
    containerizer,
    environment,
    sandboxDir,
    framework: { ...framework, user },
  };
}

function executorEnvironment({ spec }: ExecutorRecord): Pick<ParentContainer, "containerizer" | "environment"> {
  return { containerizer: spec?.containerizer ?? "mesos", environment: spec?.environment ?? {} };
}

/** Recomputes the environment that the task's command was started with. The agent does not keep that environment in memory. */
function taskEnvironment(
  { state }: ApiContext,
  run: TaskRun,
  framework: FrameworkInfo,
  sandboxDir: string,
): Pick<ParentContainer, "containerizer" | "environment"> {
  const { info } = run.task;
  const { frameworkId, executorId, containerId } = run;
  const containerizer = containerizerOf(info);
  const executor = findExecutor(state, frameworkId, executorId)?.info;
  const environment = containerEnvironment(
    info,
    {
      kind: run.kind === "grouped" ? "grouped" : "command",
      taskId: taskIdOf(run),
      config: configOfExecutor(state.config, run.kind === "command" ? undefined : executor),
      agentId: info.agent_id.value,
      agentPid: state.pid,
      framework,
      frameworkId,
      executorId,
      containerId,
      sandboxDir,
    },
    containerizer,
  );
  return { containerizer, environment };
}
