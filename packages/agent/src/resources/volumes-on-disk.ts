import type { VolumeLocation } from "@mesolite/base";
import { isPersistentVolume, reservationRole } from "@mesolite/resources";
import { containerizerOf } from "../containers/container-spec.ts";
import { taskVolumes, volumePath } from "../containers/task-volumes.ts";
import type { AgentState } from "../state/agent-state.ts";

export interface VolumeOnDisk {
  readonly path: string;
  /** Whether a running container uses the volume and may run as a different user than the owner of the volume's directory. */
  readonly hasOtherUsers: boolean;
}

export function locateVolumes({ kept, config }: AgentState): readonly (VolumeLocation & { readonly path: string })[] {
  return kept.resources.filter(isPersistentVolume).map((volume) => ({
    role: reservationRole(volume) ?? "*",
    persistenceId: volume.disk?.persistence?.id ?? "",
    path: volumePath(config.workDir, volume),
  }));
}

/** The directories of all persistent volumes of this agent. */
export function volumesOnDisk({ kept, config, containers }: AgentState): readonly VolumeOnDisk[] {
  const withOtherUsers = new Set<string | undefined>();
  for (const owner of containers.values()) {
    if (owner.phase === "ended") continue;
    const info = "task" in owner ? owner.task.info : owner.info;
    const isDocker = (owner.spec?.containerizer ?? containerizerOf(info)) === "docker";
    const volumes = taskVolumes(info.resources ?? [], kept.resources, config.workDir);
    for (const { hostPath, readOnly, otherUsers } of volumes.ok ? volumes.value : [])
      if (isDocker || readOnly || otherUsers) withOtherUsers.add(hostPath);
  }
  return kept.resources
    .filter(isPersistentVolume)
    .map((volume) => volumePath(config.workDir, volume))
    .map((path) => ({ path, hasOtherUsers: withOtherUsers.has(path) }));
}
