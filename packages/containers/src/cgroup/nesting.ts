export const nestedDirectory = "mesos";

/**
 * Tracks container nesting in order to build cgroup paths. As in Mesos, a nested container's cgroup is in its parent's `mesos`
 * subdirectory, so that the parent's limits apply to both.
 */
export class Nesting {
  readonly #parents = new Map<string, string>();
  readonly #children = new Map<string, Set<string>>();

  add(containerId: string, parent: string): void {
    this.#parents.set(containerId, parent);
    const siblings = this.#children.get(parent) ?? new Set();
    this.#children.set(parent, siblings.add(containerId));
  }

  forget(containerId: string): void {
    const parent = this.#parents.get(containerId);
    if (parent === undefined) return;
    this.#parents.delete(containerId);
    const siblings = this.#children.get(parent);
    siblings?.delete(containerId);
    if (siblings?.size === 0) this.#children.delete(parent);
  }

  parentOf(containerId: string): string | undefined {
    return this.#parents.get(containerId);
  }

  /** Returns the cgroup path relative to the root of all containers. */
  pathOf(containerId: string): string {
    const parent = this.#parents.get(containerId);
    return parent === undefined ? containerId : `${this.pathOf(parent)}/${nestedDirectory}/${containerId}`;
  }

  childrenOf(containerId: string): readonly string[] {
    return [...(this.#children.get(containerId) ?? [])];
  }
}
