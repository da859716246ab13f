import { err, idProblem } from "@mesolite/base";
import { isPersistentVolume, isSameVolume, operationConversion, reservationRole, type Resource } from "@mesolite/resources";
import type { AgentRecord } from "../../state/agent.ts";
import { type Requester, checked, type Convert, principalProblem } from "./conversions.ts";

/** CREATE: creates persistent volumes on reserved disk. Their data outlives tasks. */
export const create: Convert = checked((agent, operation, requester) => {
  const conversion = operationConversion(operation);
  if (!conversion.ok) return conversion;
  const names = new Set(agent.checkpointed.filter(isPersistentVolume).map(nameOf));
  for (const volume of operation.create?.volumes ?? []) {
    const name = nameOf(volume);
    const problem = names.has(name) ? `volume ${name} already exists on the agent` : volumeProblem(agent, volume, requester);
    if (problem !== undefined) return err(problem);
    names.add(name);
  }
  return conversion;
});

/**
 * Returns a volume's ID and role, which together identify it. IDs must be unique within a role, because each volume is a
 * directory named by its ID under the role's directory.
 */
function nameOf(volume: Resource): string {
  return `'${volume.disk?.persistence?.id}' of role '${reservationRole(volume)}'`;
}

function volumeProblem({ id }: AgentRecord, volume: Resource, requester: Requester): string | undefined {
  const persistence = volume.disk?.persistence;
  const wrongId = idProblem(persistence?.id ?? "");
  if (wrongId !== undefined) return `the volume's ID is invalid: ${wrongId}`;
  if (volume.shared && !requester.mayShare)
    return `a framework needs the SHARED_RESOURCES capability to create shared volumes on agent ${id}`;
  return principalProblem(requester, persistence?.principal, "'disk.persistence'") ?? containerPathProblem(volume);
}

/** Returns an error if a persistent volume's container path is invalid. Other resources always pass. */
export function containerPathProblem({ disk }: Resource): string | undefined {
  const path = disk?.persistence && disk.volume?.container_path;
  if (path === undefined || (path !== "" && !path.split("/").includes(".."))) return undefined;
  return `the container path '${path}' of volume '${disk?.persistence?.id}' is outside the sandbox`;
}

/** DESTROY: deletes the volumes' data and turns them back into reserved disk. */
export const destroy: Convert = checked((agent, operation) => {
  const used = operation.destroy?.volumes?.find((volume) => agent.used.some((held) => isSameVolume(volume, held)));
  return used ? err(`volume '${used.disk?.persistence?.id}' is in use by a task`) : operationConversion(operation);
});

/**
 * GROW_VOLUME adds disk from the same reservation to a persistent volume, and SHRINK_VOLUME releases some. The data is left in
 * place, even if it exceeds the new size. Unlike in Apache Mesos, a shared volume can be resized too, while no task uses it.
 */
export const resizeVolume: Convert = checked((agent, operation) => {
  if (!agent.capabilities.has("RESIZE_VOLUME")) return err(`agent ${agent.id} cannot resize volumes`);
  const volume = (operation.type === "GROW_VOLUME" ? operation.grow_volume : operation.shrink_volume)?.volume;
  if (volume?.shared && agent.used.some((held) => isSameVolume(volume, held)))
    return err(`volume '${volume.disk?.persistence?.id}' is shared and cannot be resized while a task uses it`);
  return operationConversion(operation);
});
