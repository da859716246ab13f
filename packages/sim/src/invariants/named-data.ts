import type { ContainerSpec } from "@mesolite/base";
import { Violation } from "../violation.ts";

/** The sandbox path of the volume that the workload gives to one writer at a time. */
const exclusivePath = "@shared@db";

/**
 * All users of a named volume start on the same directory until a client deletes it or a move has copied all its data, and a
 * writer never runs beside the writer that it replaces.
 */
export class NamedData {
  /** The sizes with which tasks have mounted a volume. */
  readonly sizes = new Set<number | undefined>();
  readonly #homes = new Map<string, string>();
  readonly #isDeleted: (path: string) => boolean;
  readonly #hasMoved: (origin: string, path: string) => boolean;

  constructor(isDeleted: (path: string) => boolean, hasMoved: (origin: string, path: string) => boolean = () => false) {
    this.#hasMoved = hasMoved;
    this.#isDeleted = isDeleted;
  }

  /** @param alive the running containers of one machine */
  check(alive: readonly ContainerSpec[]): void {
    const writers = new Map<string, string>();
    for (const { taskId, volumes } of alive) {
      for (const { isPersistent, containerPath, hostPath = "", readOnly, sizeMiB } of volumes) {
        if (!isPersistent || !containerPath.startsWith("@shared@") || this.#isDeleted(hostPath)) continue;
        const home = this.#homes.get(containerPath) ?? hostPath;
        if (home !== hostPath && !this.#isDeleted(home) && !this.#hasMoved(home, hostPath))
          throw new Violation("data", `${taskId} runs on ${hostPath}, but the data of its volume is in ${home}`);
        this.#homes.set(containerPath, hostPath);
        this.sizes.add(sizeMiB);
        if (readOnly || containerPath !== exclusivePath) continue;
        if (writers.has(hostPath))
          throw new Violation("data", `${writers.get(hostPath)} and ${taskId} both write to ${hostPath}`);
        writers.set(hostPath, taskId);
      }
    }
  }
}
