import type { AgentEffect, AgentState } from "@mesolite/agent";
import type { ContainerSpec } from "@mesolite/base";
import { holderOf } from "@mesolite/marathon";
import type { MasterState } from "@mesolite/master";
import { containsResources, isPersistentVolume, isSameVolume, scalarTotal, unallocate } from "@mesolite/resources";
import { Violation } from "../violation.ts";
import type { ResidentData } from "./resident-data.ts";

type Steps = Extract<AgentEffect, { kind: "arrangeVolumes" }>["steps"];

/**
 * The directories of persistent volumes on one machine, and what must hold of them: ids are never used again, so that one which is made a
 * second time has lost its data, and one goes only when its framework wanted that.
 */
export class KeptVolumes {
  readonly #there = new Set<string>();
  readonly #gone = new Set<string>();
  readonly #done = new Set<string>();
  readonly #isUnwanted: (id: string, path: string) => boolean;
  readonly #data: Pick<ResidentData, "launched"> | undefined;

  constructor(isUnwanted: (id: string, path: string) => boolean, data?: Pick<ResidentData, "launched">) {
    this.#isUnwanted = isUnwanted;
    this.#data = data;
  }

  arrange(steps: Steps): void {
    for (const { kind, id, path } of steps) {
      if (this.#done.has(id)) continue; // Done again after a crash.
      this.#done.add(id);
      if (kind === "remove" && this.#there.delete(path)) this.#remove(path);
      if (kind !== "make") continue;
      if (this.#gone.has(path)) throw new Violation("volumes", `${path} is made anew: its data is lost`);
      this.#there.add(path);
    }
  }

  #remove(path: string): void {
    this.#gone.add(path);
    if (!this.#isUnwanted(idOf(path), path)) throw new Violation("volumes", `${path} is destroyed, and nobody wanted that`);
  }

  /**
   * In calm, when all has been given back but for what Marathon's apps keep: what else lies on the disk still, its agent has forgotten.
   * @param known what the agent has
   */
  checkGivenBack(known: AgentState["kept"]["resources"] = []): void {
    const ids = new Set(known.map(({ disk }) => disk?.persistence?.id));
    const path = [...this.#there].find((one) => !ids.has(idOf(one)));
    if (path !== undefined) throw new Violation("volumes", `${path} is there in calm, and its agent does not know it`);
  }

  /** A container never starts without its volumes. */
  launched(spec: ContainerSpec): void {
    const { taskId, volumes } = spec;
    this.#data?.launched(spec);
    for (const { hostPath = "", isPersistent } of volumes)
      if (isPersistent && !this.#there.has(hostPath)) throw new Violation("volumes", `task ${taskId} starts without ${hostPath}`);
  }
}

function idOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** What a master counts: each volume is there once, and what is reserved for a role only this role has. */
export function checkReservations({ agents }: Pick<MasterState, "agents">): void {
  for (const { id, info, total, used, offered, checkpointed } of agents.values()) {
    if (checkpointed.length === 0) continue;
    const [disk, given] = [total, info.resources ?? []].map((resources) => scalarTotal(resources, "disk"));
    if (disk !== given) throw new Violation("volumes", `${id} has ${given} MB of disk, and ${disk} with its volumes`);
    const volumes = total.filter(isPersistentVolume);
    const twice = volumes.find((volume, i) => volumes.findIndex((other) => isSameVolume(volume, other)) !== i);
    if (twice) throw new Violation("volumes", `${id} has volume ${twice.disk?.persistence?.id} twice`);
    for (const { name, reservations, allocation_info } of [...used, ...offered]) {
      const reserved = reservations?.at(-1)?.role;
      if (reserved !== undefined && reserved !== allocation_info?.role)
        throw new Violation("volumes", `${name} of ${id}, reserved for ${reserved}, is given to ${allocation_info?.role}`);
    }
  }
}

/**
 * Whether tasks hold what their agent does not have in that form: it had not heard of a reservation, or of its end, and told so to a newly
 * elected master. The books are right again when the tasks have ended.
 */
export function isHeldAgain({
  total,
  used,
  checkpointed,
}: { readonly [K in "total" | "used" | "checkpointed"]: AgentState["kept"]["resources"] }): boolean {
  const hasReservations = checkpointed.length > 0 || used.some(({ reservations }) => reservations?.length);
  return hasReservations && !containsResources(total, unallocate(used));
}

/** In calm, when all has been given back: nothing stays behind on an agent, but for what Marathon's apps keep. */
export function checkGivenBack(name: string, { kept, operations }: Pick<AgentState, "kept" | "operations">): void {
  const { steps, removing } = kept;
  const resources = kept.resources.filter((resource) => !holderOf(resource));
  if (operations.size > 0)
    throw new Violation("operations", `${name} still holds ${operations.size} operations whose end nobody acknowledged in calm`);
  if (resources.length + steps.length + removing.length > 0)
    throw new Violation(
      "volumes",
      `${name} still has ${resources.length} reservations and volumes, and ${steps.length + removing.length} to remove`,
    );
}
