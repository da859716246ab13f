import type { App, MarathonState } from "@mesolite/marathon";
import type { AgentRecord } from "@mesolite/master";
import { Violation } from "../violation.ts";
import { amounts, thousandths } from "./amounts.ts";

/** The part of Marathon's state that the checks read. */
export type CoverageView = Pick<MarathonState, "root" | "instances">;

const withoutTask = new Set(["Scheduled", "Error", "Failed", "Finished", "Killed", "Gone", "Dropped", "Unknown"]);

/**
 * Checks after every Marathon event that no agent has two instances of an `onEveryAgent` app, even during an update.
 * A suspended instance counts, because a second one would hide its data.
 */
export function checkOnePerAgent({ root, instances }: CoverageView): void {
  for (const { id, onEveryAgent } of root.apps.values()) {
    if (!onEveryAgent) continue;
    const taken = new Set<string>();
    for (const { agent, condition, reservation } of instances.ofApp(id)) {
      if (!agent || (withoutTask.has(condition) && !reservation)) continue;
      if (taken.has(agent.agentId)) throw new Violation("every agent", `agent ${agent.agentId} has two instances of ${id}`);
      taken.add(agent.agentId);
    }
  }
}

/**
 * Checks at quiescence that every matching agent with enough capacity runs an instance of each `onEveryAgent` app, and that no
 * other agent does.
 */
export function checkCovered({ root, instances }: CoverageView, agents: readonly AgentRecord[]): void {
  for (const app of root.apps.values()) {
    if (!app.onEveryAgent) continue;
    const running = new Set(
      instances.ofApp(app.id).flatMap(({ agent, condition }) => (agent && condition === "Running" ? agent.agentId : [])),
    );
    for (const agent of agents) {
      const isMeant = matches(app, agent);
      // Marathon reserves agents with GPUs for apps that need GPUs.
      const isOpen = isMeant && amounts(agent.total).gpus === 0;
      if (running.has(agent.id) && !isMeant)
        throw new Violation("every agent", `${app.id} runs on agent ${agent.id}, which does not match`);
      if (!running.has(agent.id) && isOpen && hasCapacity(app, agent))
        throw new Violation("every agent", `agent ${agent.id} has capacity for ${app.id}, but no instance of it`);
    }
  }
}

/**
 * Returns whether an agent satisfies an app's constraints. The simulated apps use only constraints that exclude hostnames by
 * pattern.
 */
function matches({ constraints }: App, { info }: AgentRecord): boolean {
  return constraints.every(([, , value = ""]) => !new RegExp(`^(?:${value})$`).test(info.hostname));
}

function hasCapacity(app: App, { total, used }: AgentRecord): boolean {
  const [all, taken] = [amounts(total.filter(({ reservations }) => !reservations?.length)), amounts(used)];
  return (["cpus", "mem"] as const).every((name) => all[name] - taken[name] >= thousandths(app[name]));
}
