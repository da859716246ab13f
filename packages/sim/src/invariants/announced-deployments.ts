import { Violation } from "../violation.ts";

/** The part of Marathon's state that the check reads. */
export interface DeploymentsView {
  readonly deployments: ReadonlyMap<string, unknown>;
}

/**
 * Checks that once Marathon has announced a deployment, the deployment survives any crash until it finishes or is rolled back.
 */
export class AnnouncedDeployments {
  readonly #open = new Set<string>();

  /** Records that Marathon announced a step of a deployment. Does nothing if the deployment has already finished. */
  announced(id: string, { deployments }: DeploymentsView): void {
    if (deployments.has(id)) this.#open.add(id);
  }

  /** Stops tracking finished deployments, whose removal may or may not have been persisted. */
  stepped({ deployments }: DeploymentsView): void {
    for (const id of this.#open) if (!deployments.has(id)) this.#open.delete(id);
  }

  /**
   * Checks the store that a Marathon starts with. The check cannot use Marathon's in-memory state, because deployments that turn
   * out to be complete are finished and removed during startup.
   */
  checkRecovered(store: ReadonlyMap<string, unknown>): void {
    for (const id of this.#open)
      if (!store.has(`deployments/${id}`))
        throw new Violation("durability", `deployment ${id} was in progress, but was lost in a crash`);
  }
}
