import type { MarathonEvent, MarathonState } from "@mesolite/marathon";
import type { scheduler } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/** Longer than the pause after a mass return, and shorter than any periodic reconciliation. */
const maxIdleSeconds = 10;

/** Checks that Marathon reconciles the running tasks of an agent that is no longer missing. */
export class ReturnedAgents {
  /** The instances whose tasks have yet to be reconciled, by task ID. */
  readonly #due = new Map<string, { readonly instanceId: string; idleSeconds: number }>();

  beforeStep(state: MarathonState | undefined, event: MarathonEvent): void {
    // A new subscription reconciles all tasks.
    if (!state?.isSubscribed || event.kind === "schedulerDisconnected") return this.#due.clear();
    if (event.kind !== "missingAgentsListed") return;
    const returned = [...state.missing.sinceMs.keys()].filter((agentId) => !event.agents.some(({ id }) => id === agentId));
    for (const { id, task } of returned.flatMap((agentId) => state.instances.onAgent(agentId)))
      if (task && !task.containers) this.#due.set(task.id, { instanceId: id, idleSeconds: 0 });
  }

  called({ reconcile }: scheduler.Call): void {
    for (const { task_id } of reconcile?.tasks ?? []) this.#due.delete(task_id.value);
  }

  /** Call it for each second in which Marathon is neither paused nor waiting for its store. */
  idled({ instances }: MarathonState): void {
    for (const [taskId, due] of this.#due) {
      const instance = instances.get(due.instanceId);
      if (instance?.task?.id !== taskId || instance.condition !== "Running") this.#due.delete(taskId);
      else if (++due.idleSeconds > maxIdleSeconds)
        throw new Violation("returned agents", `task ${taskId} was not reconciled after its agent had returned`);
    }
  }
}
