import type { AgentState } from "@mesolite/agent";
import type { ContainerSpec, ContainerVolume } from "@mesolite/base";
import { agentOfOffer, type AgentReservations, allVolumes, holderOf, type MarathonEvent } from "@mesolite/marathon";
import type { MasterState } from "@mesolite/master";
import { scalarTotal } from "@mesolite/resources";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the checks read. */
export type ResidentView = Parameters<typeof allVolumes>[0];

interface KeptBy {
  readonly name: string;
  readonly agentId: string;
  readonly resources: AgentState["kept"]["resources"];
}

/** The size of the data in every simulated volume. */
const dataMiB = 20;

/**
 * Tracks the volumes of Marathon's apps. A volume may be destroyed only after a client has deleted the volume, deleted its app
 * with `deleteVolumes`, or wiped its instance.
 */
export class ResidentData {
  /** For each instance, the volume that it last had at each container path. */
  readonly #homes = new Map<string, Map<string, ContainerVolume>>();
  /** The persistence IDs of the volumes that may be destroyed because a client requested it. */
  readonly #deleted = new Set<string>();

  /**
   * Records which volumes may be destroyed as a result of a DELETE request. The request covers only the volumes that exist when
   * it arrives. It does not cover the volumes of a later app with the same ID.
   */
  beforeStep(view: ResidentView, event: MarathonEvent): void {
    if (event.kind !== "apiRequest" || event.method !== "DELETE") return;
    const [, kind, name, rest] = /^\/v2\/(apps|pods|volumes)\/([^/:]+)(.*)$/.exec(event.path) ?? [];
    const isWipe = event.query["wipe"] !== undefined;
    const keepsData = event.query["deleteVolumes"]?.[0] !== "true";
    for (const { id, persistenceId, appId, instanceId } of allVolumes(view)) {
      const isOfApp =
        appId === `/${name}` && ((rest === "" && !keepsData) || (isWipe && view.instances.get(instanceId) !== undefined));
      if (kind === "volumes" ? id === name : isOfApp) this.#deleted.add(persistenceId);
    }
  }

  /**
   * Checks that an instance always finds the same directory at a path, even after a definition without that path, and that no
   * limit is lowered below the data.
   */
  launched({ taskId, volumes }: ContainerSpec): void {
    // A named volume, whose path starts with "@", does not belong to the instance.
    const own = volumes.filter(({ isPersistent, hostPath = "" }) => isPersistent && /#[^@].*#/.test(hostPath));
    const homes = this.#homes.get(instanceOf(taskId)) ?? new Map<string, ContainerVolume>();
    const [first] = homes.values();
    if (first && own.length === 0)
      throw new Violation("data", `${taskId} starts on no volume, but its data is in ${first.hostPath}`);
    for (const volume of own) {
      const { hostPath = "", sizeMiB = Infinity } = homes.get(volume.containerPath) ?? volume;
      if (hostPath !== volume.hostPath && !this.isDeleted(hostPath))
        throw new Violation("data", `${taskId} starts on ${volume.hostPath}, but its data is in ${hostPath}`);
      if (hostPath === volume.hostPath && (volume.sizeMiB ?? Infinity) < Math.min(sizeMiB, dataMiB))
        throw new Violation("data", `${hostPath} has shrunk to ${volume.sizeMiB} MiB, which is too small for its data`);
      this.#homes.set(instanceOf(taskId), homes.set(volume.containerPath, volume));
    }
  }

  /** @param path the path of a volume that is being destroyed */
  isDeleted(path: string): boolean {
    return this.#deleted.has(path.slice(path.lastIndexOf("/") + 1));
  }
}

function instanceOf(taskId: string): string {
  return taskId.replace(/\._app\.\d+$/, "");
}

/** Returns the reservations that the Marathon server would read from the master's GET /slaves. */
export function reservationsAt(
  master: Pick<MasterState, "agents" | "recoveredAgents"> | undefined,
): readonly AgentReservations[] | undefined {
  if (!master) return undefined;
  return [...master.agents.values()].map(({ id, info, connected, deactivated, total }) => ({
    agent: agentOfOffer({ ...info, agent_id: { value: id } }),
    isActive: connected && !deactivated,
    resources: total.filter(holderOf),
    total:
      master.recoveredAgents.size > 0
        ? undefined
        : Object.fromEntries(total.map(({ name }) => [name, scalarTotal(total, name) ?? 0])),
  }));
}

/** Returns what the agents would report about their volumes. The simulated disks are much larger than all volumes. */
export function volumeReportsOf(agents: readonly AgentReservations[] = []) {
  return agents.flatMap(({ agent: { agentId }, resources }) => {
    const volumes = resources.flatMap(({ disk, scalar }) => {
      const uuid = disk?.persistence?.id.split("#").at(-1);
      return uuid === undefined ? [] : { uuid, sizeMiB: scalar?.value ?? 0, freeMiB: 1_000, usedMiB: dataMiB };
    });
    return volumes.length > 0 ? { kind: "volumesMeasured" as const, agentId, volumes } : [];
  });
}

/**
 * Checks at quiescence that each resident instance has its reservation and volumes on exactly the agent that Marathon expects.
 * Agents must hold nothing for other instances, except volumes that Marathon lists as retained.
 * @param isGone whether an agent will never return under this ID, in which case its reservations are lost
 */
export function checkHomes(
  { instances, volumes: { retained, named } }: ResidentView,
  machines: readonly KeptBy[],
  isGone: (agentId: string) => boolean,
): void {
  const homes = new Map<string, KeptBy>();
  const current = new Map([...named.values()].map((record) => [record.instanceId, record]));
  for (const machine of machines) {
    for (const instanceId of new Set(machine.resources.flatMap((resource) => holderOf(resource)?.instanceId ?? []))) {
      const other = homes.get(instanceId);
      if (other) throw new Violation("data", `${other.name} and ${machine.name} both hold resources for ${instanceId}`);
      const isRetained = ({ disk }: KeptBy["resources"][number]): boolean =>
        (current.get(instanceId) ?? retained.get(instanceId))?.volumes.some(({ uuid }) =>
          disk?.persistence?.id.endsWith(uuid),
        ) === true;
      const held = machine.resources.filter((resource) => holderOf(resource)?.instanceId === instanceId);
      if (!instances.get(instanceId)?.reservation && !held.every(isRetained))
        throw new Violation("data", `${machine.name} holds resources for ${instanceId}, which no longer exists`);
      homes.set(instanceId, machine);
    }
  }
  for (const { id, reservation, agent, condition } of instances.all()) {
    if (!reservation || isGone(agent?.agentId ?? "")) continue;
    const home = homes.get(id);
    if (home?.agentId !== agent?.agentId)
      throw new Violation(
        "data",
        `the data of ${id} is on ${home?.name ?? "no machine"}, but Marathon expects it on ${agent?.agentId}`,
      );
    const held = home?.resources.filter((one) => one.disk?.persistence && holderOf(one)?.instanceId === id) ?? [];
    const resourceOf = ({ uuid }: { readonly uuid: string }) => held.find(({ disk }) => disk?.persistence?.id.endsWith(uuid));
    const dropped = retained.get(id)?.volumes.filter(resourceOf) ?? [];
    const owned = reservation.volumes.filter((volume) => !volume.isPending || resourceOf(volume));
    if (held.length - dropped.length !== owned.length)
      throw new Violation("data", `${id} has ${held.length - dropped.length} volumes of ${owned.length}`);
    const wrong = condition === "Running" && owned.find((volume) => resourceOf(volume)?.scalar?.value !== volume.sizeMiB);
    if (wrong)
      throw new Violation("data", `volume ${wrong.uuid} of ${id} does not have its recorded size of ${wrong.sizeMiB} MiB`);
  }
}
