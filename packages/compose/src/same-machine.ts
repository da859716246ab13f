/**
 * A service that discovers the others through the Docker socket sees only its own machine. The services of such a project mount one
 * empty volume, because the users of a volume are placed and moved together.
 */
import { appSegmentOf, type Project } from "./load-project.ts";
import { field, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { Problems } from "./problems.ts";
import type { Mount } from "./read-mounts.ts";
import { placementOf } from "./service-placement.ts";

export const sameMachineVolume = { containerPath: "/.same-machine", named: { name: "same-machine" }, mode: "RO" } as const;

export function isDockerSocket({ type, source }: Mount): boolean {
  return type === "bind" && /\/docker\.sock$|^(\/var)?\/run\/?$/.test(source);
}

/** Returns the IDs of the apps that mount the volume. */
export function appsOnSameMachine(mounts: ReadonlyMap<string, readonly Mount[]>, project: Project): ReadonlySet<string> {
  const ids = [...project.services].flatMap(([name, node]) => (placesItself(node) ? [] : `${project.id}/${appSegmentOf(name)}`));
  const isNeeded = ids.length > 1 && ids.some((id) => mounts.get(id)?.some(isDockerSocket));
  return new Set(isNeeded && !mayBeSpread(project) ? ids : []);
}

function placesItself(service: Node): boolean {
  const mode = field(field(service, "deploy"), "mode");
  const isGlobal = mode?.kind === "scalar" && textOf(mode) === "global";
  const isPlaced = Object.keys(new Problems().attempt(() => placementOf(service, new Problems())) ?? {}).length > 0;
  return (
    isGlobal || isPlaced || ["constraints", "spread", "onEveryAgent"].some((key) => field(field(service, "x-mesolite"), key))
  );
}

/** A project that was deployed without the volume may have data on several machines. */
function mayBeSpread({ id, cluster }: Project): boolean {
  if (!cluster) return false;
  const { name } = sameMachineVolume.named;
  if (cluster.apps.size > 0)
    return ![...cluster.apps.values()].some(({ container }) => container?.volumes?.some(({ named }) => named?.name === name));
  const agents = new Set(cluster.volumes.filter(({ appId }) => appId.startsWith(`${id}/`)).map(({ agentId }) => agentId));
  return agents.size > 1;
}
