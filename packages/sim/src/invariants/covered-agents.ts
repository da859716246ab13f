import type { App, MarathonState } from "@mesolite/marathon";
import type { AgentRecord } from "@mesolite/master";
import { Violation } from "../violation.ts";
import { amounts, thousandths } from "./amounts.ts";

/** What the checks read of Marathon's state. */
export type CoverageView = Pick<MarathonState, "root" | "instances">;

const withoutTask = new Set(["Scheduled", "Error", "Failed", "Finished", "Killed", "Gone", "Dropped", "Unknown"]);

/** After every event of Marathon: of an app that is to be on every agent no agent has two instances, not even while they are replaced. */
export function checkOnePerAgent({ root, instances }: CoverageView): void {
  for (const { id, onEveryAgent } of root.apps.values()) {
    if (!onEveryAgent) continue;
    const taken = new Set<string>();
    for (const { agent, condition } of instances.ofApp(id)) {
      if (!agent || withoutTask.has(condition)) continue;
      if (taken.has(agent.agentId)) throw new Violation("every agent", `agent ${agent.agentId} has two instances of ${id}`);
      taken.add(agent.agentId);
    }
  }
}

/** In calm: each agent that matches and has room for it has one, and no other agent has. */
export function checkCovered({ root, instances }: CoverageView, agents: readonly AgentRecord[]): void {
  for (const app of root.apps.values()) {
    if (!app.onEveryAgent) continue;
    const running = new Set(
      instances.ofApp(app.id).flatMap(({ agent, condition }) => (agent && condition === "Running" ? agent.agentId : [])),
    );
    for (const agent of agents) {
      const isMeant = matches(app, agent);
      // Agents with GPUs are left to those who need them, as long as they offer some.
      const isOpen = isMeant && amounts(agent.total).gpus === 0;
      if (running.has(agent.id) && !isMeant)
        throw new Violation("every agent", `${app.id} runs on agent ${agent.id}, which does not match`);
      if (!running.has(agent.id) && isOpen && hasRoom(app, agent))
        throw new Violation("every agent", `agent ${agent.id} has room for ${app.id}, and no instance of it`);
    }
  }
}

/** The simulated apps know one kind of constraint. */
function matches({ constraints }: App, { info }: AgentRecord): boolean {
  return constraints.every(([, , value = ""]) => !new RegExp(`^(?:${value})$`).test(info.hostname));
}

function hasRoom(app: App, { total, used }: AgentRecord): boolean {
  const [all, taken] = [amounts(total.filter(({ reservations }) => !reservations?.length)), amounts(used)];
  return (["cpus", "mem"] as const).every((name) => all[name] - taken[name] >= thousandths(app[name]));
}
