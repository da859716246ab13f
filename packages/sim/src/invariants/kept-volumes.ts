import type { AgentEffect, AgentState } from "@mesolite/agent";
import type { ContainerSpec } from "@mesolite/base";
import { holderOf } from "@mesolite/marathon";
import type { MasterState } from "@mesolite/master";
import { containsResources, isPersistentVolume, isSameVolume, scalarTotal, unallocate } from "@mesolite/resources";
import { Violation } from "../violation.ts";
import type { ResidentData } from "./resident-data.ts";

type Steps = Extract<AgentEffect, { kind: "arrangeVolumes" }>["steps"];

/**
 * Tracks the persistent volume directories on one machine. Volume IDs are never reused, so if a directory is created a second
 * time, the volume has lost its data. A volume may be removed only at its framework's request.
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
      if (this.#done.has(id)) continue; // The agent is repeating this volume operation after a crash.
      this.#done.add(id);
      if (kind === "remove" && this.#there.delete(path)) this.#remove(path);
      if (kind !== "make") continue;
      if (this.#gone.has(path)) throw new Violation("volumes", `${path} was recreated: its data is lost`);
      this.#there.add(path);
    }
  }

  #remove(path: string): void {
    this.#gone.add(path);
    if (!this.#isUnwanted(idOf(path), path)) throw new Violation("volumes", `${path} was destroyed without a request`);
  }

  /**
   * Checks at quiescence that the agent knows every volume that is still on disk. At quiescence, the only remaining volumes are
   * those of Marathon's apps.
   * @param known the agent's checkpointed resources
   */
  checkReleased(known: AgentState["kept"]["resources"] = []): void {
    const ids = new Set(known.map(({ disk }) => disk?.persistence?.id));
    const path = [...this.#there].find((one) => !ids.has(idOf(one)));
    if (path !== undefined) throw new Violation("volumes", `${path} exists at quiescence, but its agent does not know it`);
  }

  /** Checks that a container never starts without its volumes. */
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

/** Checks the master's accounting: each volume exists once, and reserved resources are allocated only to their role. */
export function checkReservations({ agents }: Pick<MasterState, "agents">): void {
  for (const { id, info, total, used, offered, checkpointed } of agents.values()) {
    if (checkpointed.length === 0) continue;
    const [disk, given] = [total, info.resources ?? []].map((resources) => scalarTotal(resources, "disk"));
    if (disk !== given)
      throw new Violation(
        "volumes",
        `${id} has ${given} MB of disk, but the total is ${disk} MB after its reservations and volumes are applied`,
      );
    const volumes = total.filter(isPersistentVolume);
    const twice = volumes.find((volume, i) => volumes.findIndex((other) => isSameVolume(volume, other)) !== i);
    if (twice) throw new Violation("volumes", `${id} has volume ${twice.disk?.persistence?.id} twice`);
    for (const { name, reservations, allocation_info } of [...used, ...offered]) {
      const reserved = reservations?.at(-1)?.role;
      if (reserved !== undefined && reserved !== allocation_info?.role)
        throw new Violation("volumes", `${name} of ${id}, reserved for ${reserved}, is allocated to ${allocation_info?.role}`);
    }
  }
}

/**
 * Returns whether the reservations that an agent's tasks use differ from the reservations that the agent has. This happens if the
 * agent missed a reserve or unreserve operation and then reregistered with a newly elected master. The accounting is correct
 * again once the tasks terminate.
 */
export function isHeldAgain({
  total,
  used,
  checkpointed,
}: { readonly [K in "total" | "used" | "checkpointed"]: AgentState["kept"]["resources"] }): boolean {
  const hasReservations = checkpointed.length > 0 || used.some(({ reservations }) => reservations?.length);
  return hasReservations && !containsResources(total, unallocate(used));
}

/** Checks at quiescence that an agent has no leftover operations, reservations or volumes, except those of Marathon's apps. */
export function checkReleased(name: string, { kept, operations }: Pick<AgentState, "kept" | "operations">): void {
  const { steps, removing } = kept;
  const resources = kept.resources.filter((resource) => !holderOf(resource));
  if (operations.size > 0)
    throw new Violation("operations", `${name} still holds ${operations.size} unacknowledged operations at quiescence`);
  if (resources.length + steps.length + removing.length > 0)
    throw new Violation(
      "volumes",
      `${name} still has ${resources.length} reservations and volumes, and ${steps.length + removing.length} to remove`,
    );
}
