import type { App, MarathonEvent, MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";
import { isLive } from "./over-capacity.ts";

/** The part of Marathon's state that the checks read. */
export type RolloutView = Pick<MarathonState, "root" | "instances" | "deployments">;

/**
 * Checks that a paused canary deployment makes no further progress. Until the canaries are promoted, no launch may raise the
 * number of instances that run the new definition.
 */
export class PausedCanaries {
  /** For each paused app, the version of its new definition and the number of instances that may run that version. */
  readonly #paused = new Map<string, { readonly configVersion: string; readonly max: number }>();

  /** @param known the IDs of the tasks that existed before the current event */
  stepped({ root, instances, deployments }: RolloutView, event: MarathonEvent, known: ReadonlySet<string>): void {
    for (const appId of promotedBy(event, [...this.#paused.keys()])) this.#paused.delete(appId);
    const running = (appId: string, configVersion: string): readonly string[] =>
      instances.ofApp(appId).flatMap((one) => {
        const counts = isLive(one) && one.goal === "Running" && !one.condition.startsWith("Unreachable");
        return counts && one.configVersion === configVersion ? (one.task?.id ?? []) : [];
      });
    for (const [appId, { configVersion, max }] of this.#paused) {
      const isSameUpdate = root.apps.get(appId)?.versionInfo.lastConfigChangeAt === configVersion && deployments.hasApp(appId);
      const tasks = isSameUpdate ? running(appId, configVersion) : [];
      if (!isSameUpdate) this.#paused.delete(appId);
      if (tasks.length > max && tasks.some((id) => !known.has(id)))
        throw new Violation(
          "canary",
          `${appId} was paused with ${max} canaries, and a launch raised the count to ${tasks.length}`,
        );
    }
    for (const appId of [...deployments.values()].flatMap(({ paused }) => [...paused])) {
      const app = root.apps.get(appId);
      if (!app || this.#paused.has(appId)) continue;
      const configVersion = app.versionInfo.lastConfigChangeAt;
      // If the update scales an app up from 0 instances, the app has no old instances to keep.
      const hasOld = instances.ofApp(appId).some((one) => one.goal === "Running" && one.configVersion !== configVersion);
      if (hasOld) this.#paused.set(appId, { configVersion, max: app.upgradeStrategy.canary?.instances ?? 0 });
    }
  }

  /** Forgets all pauses, because a restored backup may predate them. */
  restored(): void {
    this.#paused.clear();
  }
}

function promotedBy(event: MarathonEvent, paused: readonly string[]): readonly string[] {
  if (event.kind === "timer" && event.timer.kind === "pauseEnded") return [event.timer.appId];
  return event.kind === "apiRequest" && event.path.endsWith("/promote") ? (event.query["app"] ?? paused) : [];
}

/**
 * Checks that an automatic rollback goes to a version that was healthy, meaning that an instance has run it and passed its health
 * checks.
 */
export class AutomaticRollbacks {
  /** The app versions that were healthy, each as an app ID with a configuration version. */
  readonly #healthy = new Set<string>();
  #deploymentIds: ReadonlySet<string> = new Set();
  /** After a failed copy, an app must return to the version that mounts its data, whether or not that was healthy. */
  #copyingAppIds: readonly string[] = [];

  stepped({ instances, deployments, versions }: RolloutView & Pick<MarathonState, "versions">, event: MarathonEvent): void {
    for (const { appId, runSpecVersion, configVersion, condition, healthy } of instances.all()) {
      const hasChecks = (versions.get(appId)?.get(runSpecVersion)?.healthChecks.length ?? 0) > 0;
      if (condition === "Running" && (healthy ?? !hasChecks)) this.#healthy.add(`${appId} ${configVersion}`);
    }
    // Detect changes that Marathon itself started. A change from a simulated client is small, so Marathon applies it while
    // handling the request. If a change is applied in a `changeContinued` timer event, Marathon must therefore have started it.
    const isAutomatic = event.kind === "timer" && event.timer.kind === "changeContinued";
    for (const { plan } of isAutomatic ? deployments.values() : []) {
      if (!plan.isReturn || this.#deploymentIds.has(plan.id)) continue;
      for (const { before, after } of Object.values(plan.change.apps))
        if (before && after && !this.#copyingAppIds.includes(after.id)) this.#check(after);
    }
    this.#deploymentIds = new Set(deployments.keys());
    this.#copyingAppIds = [...deployments.values()].flatMap(({ plan }) => plan.copies?.map(({ from }) => from.appId) ?? []);
  }

  #check({ id, instances, version, versionInfo }: App): void {
    if (instances > 0 && !this.#healthy.has(`${id} ${versionInfo.lastConfigChangeAt}`))
      throw new Violation("rollback", `${id} is rolled back to version ${version}, which was never healthy`);
  }
}
