import type { MarathonEvent, MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The check does not read Marathon's own record of the machines. */
type HostDataView = Pick<MarathonState, "root" | "instances" | "evacuations" | "agents" | "kills">;

/** The apps of `HostDataOperator` write below this path. */
export const hostDataRoot = "/srv/data";

/**
 * Checks that the only instance of an app with a writable host path is not launched on another machine without consent.
 */
export class KeptHostData {
  /** The machine on which each app must run next. */
  readonly #homes = new Map<string, { readonly agentId: string; readonly host: string }>();

  /** @param known the IDs of the tasks that existed before the current event */
  stepped({ root, instances, evacuations, agents, kills }: HostDataView, event: MarathonEvent, known: ReadonlySet<string>): void {
    const isKilled = (id: string): boolean => kills.draining.has(id) || kills.waiting.has(id) || kills.inFlight.has(id);
    if (event.kind === "apiRequest" && event.query["wipe"]) this.#homes.clear();
    for (const [appId, home] of this.#homes) {
      const hasConsent = [...evacuations.values()].some(
        ({ agentId, leaveData }) => leaveData && (agentId === home.agentId || agents.byId.get(agentId)?.agent.host === home.host),
      );
      if (hasConsent || !root.apps.has(appId)) this.#homes.delete(appId);
    }
    for (const app of root.apps.values()) {
      const hasData = app.container?.volumes.some(({ hostPath }) => hostPath?.startsWith(hostDataRoot));
      if (!hasData || app.instances > 1 || app.constraints.length > 0) {
        this.#homes.delete(app.id);
        continue;
      }
      for (const { id, agent, task, condition, goal } of instances.ofApp(app.id)) {
        if (!agent || !task || goal !== "Running") continue;
        const home = this.#homes.get(app.id);
        const evacuation = evacuations.get(agent.agentId);
        if (condition === "Provisioned" && !known.has(task.id) && home && home.host !== agent.host)
          throw new Violation("hostData", `${task.id} was launched on ${agent.host}, but its data is on ${home.host}`);
        const hasWritten = condition === "Running" && !isKilled(id);
        if (hasWritten && !evacuation?.leaveData && instances.countOf(app.id) === 1) this.#homes.set(app.id, agent);
      }
    }
  }
}
