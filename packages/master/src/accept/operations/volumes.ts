import { err, idProblem } from "@mesolite/base";
import { isPersistentVolume, isSameVolume, operationConversion, reservationRole, type Resource } from "@mesolite/resources";
import type { AgentRecord } from "../../state/agent.ts";
import { type Asker, checked, type Convert, principalProblem } from "./conversions.ts";

/** CREATE: persistent volumes of reserved disk, whose data outlives tasks. */
export const create: Convert = checked((agent, operation, asker) => {
  const conversion = operationConversion(operation);
  if (!conversion.ok) return conversion;
  const names = new Set(agent.checkpointed.filter(isPersistentVolume).map(nameOf));
  for (const volume of operation.create?.volumes ?? []) {
    const name = nameOf(volume);
    const problem = names.has(name) ? `volume ${name} already exists on the agent` : volumeProblem(agent, volume, asker);
    if (problem !== undefined) return err(problem);
    names.add(name);
  }
  return conversion;
});

/** The ids of one role's volumes are directories side by side. */
function nameOf(volume: Resource): string {
  return `'${volume.disk?.persistence?.id}' of role '${reservationRole(volume)}'`;
}

function volumeProblem({ id }: AgentRecord, volume: Resource, asker: Asker): string | undefined {
  const persistence = volume.disk?.persistence;
  const wrongId = idProblem(persistence?.id ?? "");
  if (wrongId !== undefined) return `the volume's ID is invalid: ${wrongId}`;
  if (volume.shared && !asker.mayShare)
    return `a framework needs the SHARED_RESOURCES capability to create shared volumes on agent ${id}`;
  return principalProblem(asker, persistence?.principal, "'disk.persistence'") ?? containerPathProblem(volume);
}

/** Why a task cannot have the volume where it says; undefined when it can, and for what is no persistent volume. */
export function containerPathProblem({ disk }: Resource): string | undefined {
  const path = disk?.persistence && disk.volume?.container_path;
  if (path === undefined || (path !== "" && !path.split("/").includes(".."))) return undefined;
  return `the container path '${path}' of volume '${disk?.persistence?.id}' is outside the sandbox`;
}

/** DESTROY: the volumes' disk is reserved disk again, and their data is gone. */
export const destroy: Convert = checked((agent, operation) => {
  const used = operation.destroy?.volumes?.find((volume) => agent.used.some((held) => isSameVolume(volume, held)));
  return used ? err(`volume '${used.disk?.persistence?.id}' is in use by a task`) : operationConversion(operation);
});

/**
 * GROW_VOLUME: a persistent volume takes in disk of its own reservation. SHRINK_VOLUME: it gives some back. Its data stays where it is, also
 * when it takes more than is left.
 */
export const resizeVolume: Convert = checked((agent, operation) =>
  agent.capabilities.has("RESIZE_VOLUME") ? operationConversion(operation) : err(`agent ${agent.id} cannot resize volumes`),
);
