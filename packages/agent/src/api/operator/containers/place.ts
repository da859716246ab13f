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

/** A place in which somebody may run something: a running container. */
export interface Place extends Pick<
  ContainerSpec,
  "containerId" | "containerizer" | "sandboxDir" | "frameworkId" | "executorId"
> {
  readonly environment: Environment;
  /** With the user that it runs as: so does what names none. */
  readonly framework: FrameworkInfo;
}

/** Of what an operator launched beside all tasks: it runs as the agent's own user, if it names none. */
export const nobodys: FrameworkInfo = { user: "", name: "" };

/** The container of a task or executor, or one that was launched by a call. */
export function findPlace(context: ApiContext, containerId: string): Place | undefined {
  const { state, called } = context;
  const owner = state.containers.get(containerId);
  if (!owner) return calledPlace(context, called?.find(containerId)?.spec);
  const framework = state.frameworks.get(owner.frameworkId)?.info;
  if (!framework || owner.phase !== "running") return undefined;
  const { frameworkId, executorId } = owner;
  const sandboxDir = sandboxOf(owner, state.config.workDir);
  const user = ("task" in owner ? owner.task.info : owner.info).command?.user || framework.user;
  const place = { containerId, frameworkId, executorId, framework: { ...framework, user }, sandboxDir };
  return { ...place, ...("task" in owner ? taskPlace(context, owner, framework, sandboxDir) : executorPlace(owner)) };
}

function calledPlace({ state }: ApiContext, spec: ContainerSpec | undefined): Place | undefined {
  const framework = spec?.frameworkId === "" ? nobodys : state.frameworks.get(spec?.frameworkId ?? "")?.info;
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

function executorPlace({ spec }: ExecutorRecord): Pick<Place, "containerizer" | "environment"> {
  return { containerizer: spec?.containerizer ?? "mesos", environment: spec?.environment ?? {} };
}

/** The variables that its command was started with: made again, for they are not kept. */
function taskPlace(
  { state }: ApiContext,
  run: TaskRun,
  framework: FrameworkInfo,
  sandboxDir: string,
): Pick<Place, "containerizer" | "environment"> {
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
