/** A sidecar goes to its owner, and an owner goes to the data of its sidecars. */
import { sidecarParameter } from "@mesolite/base";
import type { TaskInfo } from "@mesolite/wire";
import type { AgentInfo, Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { staysWithHostData } from "../runspec/app/host-data.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import { sharedNamespaces } from "../runspec/app/sidecar-settings.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { sidecarsOf, vacantOwners } from "../state/sidecars.ts";
import { constraintMismatches } from "./match-offer.ts";
import { allowsHost, isSameMachine, type Machine, occupiesHost, requiredHostsOf } from "./pinned-hosts.ts";
import type { VolumePlacement } from "./volume-placement.ts";

/** Whether the owner or the sidecars of a definition allow its next task on an agent. */
export function suitsSidecars(state: MarathonState, volumes: VolumePlacement, spec: App, agent: AgentInfo): boolean {
  if (spec.sidecar) return vacantOwners(state, spec, agent.agentId).length > 0;
  if (!canFollowSidecars(spec)) return true;
  const home = homeOfSidecars(state, volumes, spec);
  if (home) return isSameMachine(home, agent);
  return sidecarsOf(state, spec.id).every((one) => constraintMismatches(one, agent, [], undefined).length === 0);
}

/** Returns the machine to which the data of its sidecars ties all instances of an owner. */
export function homeOfSidecars(state: MarathonState, volumes: VolumePlacement, owner: App): Machine | undefined {
  if (!canFollowSidecars(owner)) return undefined;
  const stateful = sidecarsOf(state, owner.id).filter((one) => hasNamedVolumes(one) || isResident(one) || staysWithHostData(one));
  for (const sidecar of stateful) {
    const agentId = hasNamedVolumes(sidecar) ? volumes.homeOf(sidecar) : undefined;
    if (agentId !== undefined) return { agentId, host: state.agents.byId.get(agentId)?.agent.host ?? agentId };
    const home =
      state.instances.ofApp(sidecar.id).find(({ reservation }) => reservation)?.agent ??
      (isResident(sidecar) ? state.volumes.retained.ofApp(sidecar.id)[0]?.agent : undefined) ??
      requiredHostsOf(state, sidecar)?.[0];
    if (home) return home;
  }
  const placed = stateful.length > 0 ? state.instances.ofApp(owner.id).find(occupiesHost)?.agent : undefined;
  const isUsable = placed && !state.evacuations.has(placed.agentId) && stateful.every((one) => allowsHost(one, placed));
  return isUsable ? placed : undefined;
}

/** An owner with data of its own stays with that data. */
function canFollowSidecars(owner: App): boolean {
  return !owner.onEveryAgent && !isResident(owner) && !hasNamedVolumes(owner) && !staysWithHostData(owner);
}

/** Makes the task of a sidecar join its owner. This comes after the policy, which allows no definition to name a task. */
export function joiningOwner(task: TaskInfo, spec: App, { ownerTaskId }: Instance): TaskInfo {
  const { container } = task;
  if (!container?.docker) return task;
  const added = sharedNamespaces(spec).map((namespace) => ({ key: sidecarParameter, value: `${namespace}:${ownerTaskId}` }));
  const parameters = [...(container.docker.parameters ?? []), ...added];
  return { ...task, container: { ...container, docker: { ...container.docker, parameters } } };
}
