import type { Resource } from "@mesolite/resources";
import { taskVolumes } from "../containers/task-volumes.ts";
import type { AgentState } from "../state/agent-state.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import type { SandboxOwner } from "../state/sandbox-path.ts";

/**
 * A persistent volume as seen from a sandbox. The sandbox itself contains only a symlink to the volume or an empty mount point.
 */
export interface SandboxVolume {
  /** Relative to the sandbox, without a leading slash. */
  readonly path: string;
  readonly hostPath: string;
}

/** Returns the volumes of a sandbox's owner that still exist. */
export function sandboxVolumes(state: AgentState, owner: SandboxOwner): readonly SandboxVolume[] {
  if ("task" in owner) return volumesAt(state, "", owner.task.info.resources);
  return [...volumesAt(state, "", owner.info.resources), ...volumesOfTasks(state, owner)];
}

/** Returns the volumes of an executor's tasks. Each grouped task has its own sandbox under its executor's. */
function volumesOfTasks(state: AgentState, { frameworkId, executorId }: ExecutorRecord): readonly SandboxVolume[] {
  const runs = [...(state.frameworks.get(frameworkId)?.runs.values() ?? [])].filter((run) => run.executorId === executorId);
  return runs.flatMap(({ kind, containerId, task }) =>
    volumesAt(state, kind === "grouped" ? `containers/${containerId}/` : "", task.info.resources),
  );
}

function volumesAt({ kept, config }: AgentState, prefix: string, resources: readonly Resource[] = []): readonly SandboxVolume[] {
  const volumes = taskVolumes(resources, kept.resources, config.workDir);
  if (!volumes.ok) return []; // `taskVolumes` fails if one of the volumes has been destroyed since the launch.
  return volumes.value.map(({ containerPath, hostPath = "" }) => {
    const segments = containerPath.split("/").filter((segment) => segment !== "" && segment !== ".");
    return { path: prefix + segments.join("/"), hostPath };
  });
}
