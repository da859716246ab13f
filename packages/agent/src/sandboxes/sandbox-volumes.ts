import type { Resource } from "@mesolite/resources";
import { taskVolumes } from "../containers/task-volumes.ts";
import type { AgentState } from "../state/agent-state.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import type { SandboxOwner } from "../state/sandbox-path.ts";

/** A persistent volume as it is found in a sandbox, which has only a link or an empty mount point in its place. */
export interface SandboxVolume {
  /** Below the sandbox, without a leading slash. */
  readonly path: string;
  readonly hostPath: string;
}

/** The volumes of whoever has this sandbox, as far as they are still there. */
export function sandboxVolumes(state: AgentState, owner: SandboxOwner): readonly SandboxVolume[] {
  if ("task" in owner) return volumesAt(state, "", owner.task.info.resources);
  return [...volumesAt(state, "", owner.info.resources), ...volumesOfTasks(state, owner)];
}

/** Of a group each task has a container and a sandbox of its own, below its executor's. */
function volumesOfTasks(state: AgentState, { frameworkId, executorId }: ExecutorRecord): readonly SandboxVolume[] {
  const runs = [...(state.frameworks.get(frameworkId)?.runs.values() ?? [])].filter((run) => run.executorId === executorId);
  return runs.flatMap(({ kind, containerId, task }) =>
    volumesAt(state, kind === "grouped" ? `containers/${containerId}/` : "", task.info.resources),
  );
}

function volumesAt({ kept, config }: AgentState, folder: string, resources: readonly Resource[] = []): readonly SandboxVolume[] {
  const volumes = taskVolumes(resources, kept.resources, config.workDir);
  if (!volumes.ok) return []; // One of them has been destroyed since.
  return volumes.value.map(({ containerPath, hostPath = "" }) => {
    const segments = containerPath.split("/").filter((segment) => segment !== "" && segment !== ".");
    return { path: folder + segments.join("/"), hostPath };
  });
}
