import { isComposeService } from "@mesolite/base";
import type { MarathonEvent, MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";
import { hostDataRoot } from "./kept-host-data.ts";

/** The part of Marathon's state that the checks read. */
export type EvacuationView = Pick<MarathonState, "root" | "instances" | "deployments" | "evacuations" | "kills">;

type Instance = NonNullable<ReturnType<MarathonState["instances"]["get"]>>;

/**
 * Checks that Marathon launches no task on an agent that it evacuates, and that an evacuation that is not forced never takes an
 * app below its `minimumHealthCapacity`.
 */
export class SafeEvacuations {
  /** The instances that were up after the previous event, and whose app had no deployment. */
  #up: ReadonlySet<string> = new Set();

  /** @param known the IDs of the tasks that existed before the current event */
  stepped(state: EvacuationView, event: MarathonEvent, known: ReadonlySet<string>): void {
    const { root, instances, deployments, evacuations, kills } = state;
    const isStopped = ({ id, goal }: Instance): boolean =>
      goal !== "Running" || kills.draining.has(id) || kills.waiting.has(id) || kills.inFlight.has(id);
    const isRunning = ({ condition, healthy }: Instance): boolean => condition === "Running" && healthy !== false;
    const isUp = (instance: Instance): boolean => isRunning(instance) && !isStopped(instance);
    // Other requests may kill tasks on purpose.
    const isOwn = event.kind === "apiRequest" ? event.path.startsWith("/v2/evacuations") : event.kind !== "started";
    for (const instance of instances.all()) {
      const { id, appId, agent, task, condition, reservation } = instance;
      const evacuation = evacuations.get(agent?.agentId ?? "");
      if (!evacuation) continue;
      const app = root.apps.get(appId);
      const mayRestart =
        evacuation.failedMoves && (reservation?.isConfirmed || app?.container?.volumes.some(({ named }) => named));
      if (task && condition === "Provisioned" && !known.has(task.id) && !mayRestart)
        throw new Violation("evacuation", `task ${task.id} was launched on the evacuated agent ${evacuation.agentId}`);
      if (!app || !isOwn || evacuation.force || reservation || app.onEveryAgent || deployments.hasApp(appId)) continue;
      // An instance cannot be replaced first if its data keeps it on the agent, or must have only one writer.
      const hasHostData = app.container?.volumes.some(({ hostPath }) => hostPath?.startsWith(hostDataRoot));
      if (hasHostData && (!evacuation.leaveData || isComposeService(app))) continue;
      if (app.container?.volumes.some(({ named }) => named) || evacuation.unmovableApps.includes(appId)) continue;
      // A machine that shuts down stops its instances, whether or not it is being evacuated.
      if (kills.shuttingDown.has(id)) continue;
      if (!this.#up.has(id) || !isRunning(instance) || !isStopped(instance)) continue;
      const min = Math.ceil(app.instances * app.upgradeStrategy.minimumHealthCapacity) - (app.instanceNumbers ? 1 : 0);
      const up = instances.countWhere(appId, isUp);
      if (up < min) throw new Violation("evacuation", `stopping ${id} leaves ${appId} with ${up} of at least ${min} instances`);
    }
    this.#up = new Set([...instances.all()].flatMap((one) => (isUp(one) && !deployments.hasApp(one.appId) ? one.id : [])));
  }
}
