import type { ContainerSpec } from "@mesolite/base";
import { Violation } from "../violation.ts";

/** The part of a machine's state that the check reads. */
export interface MachineView {
  readonly name: string;
  /** Undefined if the agent is down. */
  readonly agent:
    | { readonly phase: string; readonly streams: ReadonlyMap<string, { readonly frameworkId: string; readonly taskId: string }> }
    | undefined;
  readonly alive: readonly ContainerSpec[];
}

/**
 * Checks at quiescence that every agent is registered and has no unacknowledged updates, and that no task runs for a framework
 * that was torn down or exceeded its failover timeout.
 * @param frameworkIds the IDs of the live frameworks
 */
export function checkMachinesSettled(machines: readonly MachineView[], frameworkIds: ReadonlySet<string>): void {
  for (const { name, agent, alive } of machines) {
    if (agent?.phase !== "running") throw new Violation("registration", `${name} is ${agent?.phase ?? "down"} at quiescence`);
    // Ignore the updates of removed frameworks. An agent that has only pending updates left for such a framework does not learn
    // of the removal until it retries those updates, which can take ten minutes.
    const waiting = [...agent.streams.values()].find(({ frameworkId }) => frameworkIds.has(frameworkId));
    if (waiting)
      throw new Violation("updates", `${name} still holds an unacknowledged update of task ${waiting.taskId} at quiescence`);
    for (const { taskId, frameworkId } of alive) {
      if (!frameworkIds.has(frameworkId))
        throw new Violation("removed", `task ${taskId} still runs on ${name}, but its framework ${frameworkId} is gone`);
    }
  }
}

/** Checks at quiescence that there is a leader and that it has responded to all requests. */
export function checkAnswered(leader: { readonly openRequests: number } | undefined): void {
  if (!leader) throw new Violation("wanted", "there is no Marathon leader at quiescence");
  if (leader.openRequests > 0)
    throw new Violation("liveness", `${leader.openRequests} requests to Marathon have no response at quiescence`);
}
