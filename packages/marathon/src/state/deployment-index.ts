import { affectedApps, type Deployment } from "../model/deployment.ts";

/**
 * Active deployments, indexed by ID and by app. The index is needed because every change to an app looks up the deployments that
 * lock it, and there may be thousands of apps and deployments.
 */
export class DeploymentIndex extends Map<string, Deployment> {
  readonly #byApp = new Map<string, Set<string>>();

  /**
   * Adds a deployment, or replaces it when it advances. A replacement must affect the same apps, because it is not indexed again.
   */
  override set(id: string, deployment: Deployment): this {
    if (!this.has(id)) {
      for (const appId of affectedApps(deployment.plan)) {
        const ids = this.#byApp.get(appId);
        if (ids) ids.add(id);
        else this.#byApp.set(appId, new Set([id]));
      }
    }
    return super.set(id, deployment);
  }

  override delete(id: string): boolean {
    const deployment = this.get(id);
    if (!deployment) return false;
    for (const appId of affectedApps(deployment.plan)) {
      const ids = this.#byApp.get(appId);
      ids?.delete(id);
      if (ids?.size === 0) this.#byApp.delete(appId);
    }
    return super.delete(id);
  }

  hasApp(appId: string): boolean {
    return this.#byApp.has(appId);
  }

  /**
   * Returns the deployments that change this app, oldest first. This is called for every app when apps are listed, so there is a
   * fast path for the usual case that the app has no deployment.
   */
  ofApp(appId: string): readonly Deployment[] {
    return this.hasApp(appId) ? this.ofApps([appId]) : [];
  }

  /** Returns the deployments that change any of these apps, oldest first. */
  ofApps(appIds: readonly string[]): readonly Deployment[] {
    // This runs for every status update, and `flatMap` is several times slower than a loop.
    const unique = new Set<Deployment>();
    for (const appId of appIds) {
      for (const id of this.#byApp.get(appId) ?? []) {
        const deployment = this.get(id);
        if (deployment) unique.add(deployment);
      }
    }
    const found = [...unique];
    return found.length < 2 ? found : found.sort((a, b) => (a.plan.version < b.plan.version ? -1 : 1));
  }
}
