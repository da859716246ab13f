import type { AgentState } from "@mesolite/agent";
import type { ContainerSpec } from "@mesolite/base";
import {
  agentOfOffer,
  type AgentReservations,
  allVolumes,
  holderOf,
  type MarathonEvent,
  type MarathonState,
} from "@mesolite/marathon";
import type { MasterState } from "@mesolite/master";
import { scalarTotal } from "@mesolite/resources";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the checks read. */
export type ResidentView = Pick<MarathonState, "root" | "instances" | "volumes">;

interface KeptBy {
  readonly name: string;
  readonly agentId: string;
  readonly resources: AgentState["kept"]["resources"];
}

/**
 * Tracks the volumes of Marathon's apps. A volume may be destroyed only after a client has deleted the volume, deleted its app,
 * or wiped its instance.
 */
export class ResidentData {
  /** The volume directory of each instance. */
  readonly #homes = new Map<string, string>();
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
    for (const { id, persistenceId, appId, instanceId } of allVolumes(view)) {
      const isOfApp = appId === `/${name}` && (rest === "" || (isWipe && view.instances.get(instanceId) !== undefined));
      if (kind === "volumes" ? id === name : isOfApp) this.#deleted.add(persistenceId);
    }
  }

  /** Checks that an instance always starts on the same volume directory. */
  launched({ taskId, volumes }: ContainerSpec): void {
    const [path] = volumes.flatMap(({ isPersistent, hostPath }) => (isPersistent && hostPath?.includes("#") ? hostPath : []));
    const instanceId = instanceOf(taskId);
    const home = this.#homes.get(instanceId);
    if (home !== undefined && home !== path)
      throw new Violation("data", `${taskId} starts on ${path ?? "no volume"}, but its data is in ${home}`);
    if (path === undefined) return;
    this.#homes.set(instanceId, path);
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

/**
 * Checks at quiescence that each resident instance has its reservation and volumes on exactly the agent that Marathon expects.
 * Agents must hold nothing for other instances, except volumes that Marathon lists as retained.
 * @param isGone whether an agent will never return under this ID, in which case its reservations are lost
 */
export function checkHomes(
  { instances, volumes: { retained } }: ResidentView,
  machines: readonly KeptBy[],
  isGone: (agentId: string) => boolean,
): void {
  const homes = new Map<string, KeptBy>();
  for (const machine of machines) {
    for (const instanceId of new Set(machine.resources.flatMap((resource) => holderOf(resource)?.instanceId ?? []))) {
      const other = homes.get(instanceId);
      if (other) throw new Violation("data", `${other.name} and ${machine.name} both hold resources for ${instanceId}`);
      const isRetained = ({ disk }: KeptBy["resources"][number]): boolean =>
        retained.get(instanceId)?.volumes.some(({ uuid }) => disk?.persistence?.id.endsWith(uuid)) === true;
      const held = machine.resources.filter((resource) => holderOf(resource)?.instanceId === instanceId);
      if (!instances.get(instanceId)?.reservation && !held.every(isRetained))
        throw new Violation("data", `${machine.name} holds resources for ${instanceId}, which no longer exists`);
      homes.set(instanceId, machine);
    }
  }
  for (const { id, reservation, agent } of instances.all()) {
    if (!reservation || isGone(agent?.agentId ?? "")) continue;
    const home = homes.get(id);
    if (home?.agentId !== agent?.agentId)
      throw new Violation(
        "data",
        `the data of ${id} is on ${home?.name ?? "no machine"}, but Marathon expects it on ${agent?.agentId}`,
      );
    const volumes = home?.resources.filter((one) => one.disk?.persistence && holderOf(one)?.instanceId === id) ?? [];
    if (volumes.length !== reservation.volumes.length)
      throw new Violation("data", `${id} has ${volumes.length} volumes of ${reservation.volumes.length}`);
  }
}
