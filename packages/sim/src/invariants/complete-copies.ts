import type { ContainerSpec } from "@mesolite/base";
import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** A volume that an operation has created. */
interface NewVolume {
  /** Set if the volume must have the last data of this one. */
  readonly successorOf: string | undefined;
  /** The number of launches that the source had seen when it was copied while unused. Undefined while the volume is incomplete. */
  filledAt?: number | undefined;
}

/** Returns the UUID in a persistence ID, or in the path of a volume. */
export function uuidOf(path: string): string {
  return path.slice(path.lastIndexOf("#") + 1).split("/", 1)[0] ?? "";
}

export function volumesOf({ volumes }: ContainerSpec): readonly string[] {
  return [
    ...new Set(
      volumes.flatMap(({ isPersistent, hostPath }) => (isPersistent && hostPath?.includes("#") ? uuidOf(hostPath) : [])),
    ),
  ];
}

/**
 * Checks that volume operations always leave one complete copy, and never two writers. Every container is assumed to write to
 * its volumes for as long as it exists. All volumes are identified by their UUID.
 */
export class CompleteCopies {
  /** How many new volumes have been put to use. */
  switches = 0;
  readonly #launches = new Map<string, number>();
  readonly #created = new Map<string, NewVolume>();
  readonly #superseded = new Set<string>();

  stepped({ volumeOperations }: Pick<MarathonState, "volumeOperations">): void {
    for (const { sets, copiedFrom } of volumeOperations.active.values()) {
      for (const { parts, next } of sets) {
        for (const [i, { uuid }] of (next?.volumes ?? []).entries()) {
          const { source, uuid: old } = parts[i] ?? {};
          const successorOf = source?.kind === "copy" && (source.uuid === old || copiedFrom) ? source.uuid : undefined;
          if (!this.#created.has(uuid)) this.#created.set(uuid, { successorOf });
        }
      }
    }
  }

  launchesOn(uuid: string): number {
    return this.#launches.get(uuid) ?? 0;
  }

  /** @param filledAt undefined while the transfer is running, and after a pass during which the source may have changed */
  written(uuid: string, filledAt: number | undefined): void {
    const volume = this.#created.get(uuid);
    if (!volume || this.launchesOn(uuid) > 0)
      throw new Violation("copies", `a transfer overwrites volume ${uuid}, which has data`);
    volume.filledAt = filledAt;
  }

  launched(spec: ContainerSpec): void {
    for (const uuid of volumesOf(spec)) {
      if (this.#superseded.has(uuid))
        throw new Violation("copies", `${spec.taskId} starts on ${uuid}, although its data is already in use elsewhere`);
      const volume = this.launchesOn(uuid) === 0 ? this.#created.get(uuid) : undefined;
      this.#launches.set(uuid, this.launchesOn(uuid) + 1);
      if (!volume) continue;
      const { filledAt, successorOf } = volume;
      if (filledAt === undefined) throw new Violation("copies", `${spec.taskId} starts on the incomplete volume ${uuid}`);
      this.switches++;
      if (successorOf === undefined) continue;
      if (filledAt !== this.launchesOn(successorOf))
        throw new Violation("copies", `${spec.taskId} starts on ${uuid}, which lacks the last changes of ${successorOf}`);
      this.#superseded.add(successorOf);
    }
  }

  /** Whether one or more moves have brought the last data of the volume at `origin` to the one at `path`. */
  hasMoved(origin: string, path: string): boolean {
    const { successorOf, filledAt } = this.#created.get(uuidOf(path)) ?? {};
    if (successorOf === undefined || filledAt !== this.launchesOn(successorOf)) return false;
    return successorOf === uuidOf(origin) || this.hasMoved(origin, successorOf);
  }

  /** Whether a volume may be destroyed without a request, because an operation has created it and nothing has used it. */
  isDisposable(path: string): boolean {
    return this.#created.has(uuidOf(path)) && this.launchesOn(uuidOf(path)) === 0;
  }

  /** Checks at quiescence that no partial copy is left on an agent. */
  checkNoneIncomplete(persistenceIds: readonly string[]): void {
    const left = persistenceIds
      .map(uuidOf)
      .find((uuid) => this.#created.has(uuid) && this.#created.get(uuid)?.filledAt === undefined);
    if (left !== undefined) throw new Violation("copies", `the incomplete volume ${left} still exists at quiescence`);
  }
}
