/** Marks the instances that evacuations have to remove from their agents. `relocate` acts on the marks. */
import { followsOwner } from "../deployments/follow-owner.ts";
import { killWithoutDrain } from "../instances/kill-service.ts";
import { counts, type Instance } from "../model/instance.ts";
import type { Mark } from "../relocation/plan-relocation.ts";
import type { Evacuations } from "../state/evacuation-state.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import { type ReadContext, setTimer, type Turn } from "../turn.ts";
import { currentPhase, isReplaced, occupantOf, occupantsOf, phases, statusOf, type Occupant } from "./evacuation-plan.ts";

/** An instance that gets no replacement is marked only when its turn to stop has come. */
export function drainMarks(now: ReadContext, appId: string, evacuations: Evacuations = now.state.evacuations): Mark[] {
  const { state } = now;
  const marks: Mark[] = [];
  const stopping = new Set<Instance>();
  for (const evacuation of evacuations.values()) {
    const occupant = evacuation.instanceIds.has(appId) ? occupantOf(state, evacuation, appId) : undefined;
    if (!occupant || isSidecar(occupant)) continue;
    const { app, method, instances } = occupant;
    const phase = phases[method] === 0 ? 0 : currentPhase(evacuation, occupantsOf(state, evacuation));
    const isDue = isReplaced(method)
      ? evacuation.force || !app
      : statusOf(now, evacuation, occupant, phase, stopping) === "stopping";
    if (!isDue && !isReplaced(method)) continue;
    const keepsInstance = method !== "replace" && method !== "everyAgent";
    for (const instance of instances.filter(counts)) {
      marks.push({ instance, reason: "drain", sinceMs: evacuation.startedAtMs, isDue, keepsInstance });
      if (isDue) stopping.add(instance);
    }
  }
  return marks;
}

/** A sidecar stops when its owner has. */
function isSidecar({ app, method }: Occupant): boolean {
  return method !== "job" && followsOwner(app);
}

/** Whether an evacuation is replacing instances of the app. */
export function isEvacuating(now: ReadContext, appId: string): boolean {
  return drainMarks(now, appId).length > 0;
}

/** Has the apps processed whose turn to stop has come because of a change to the `touched` apps, or will come with time. */
export function wakeEvacuatedApps(turn: Turn, touched: readonly string[]): void {
  const { state } = turn;
  const isUp = (instance: Instance): boolean => counts(instance) && !isBeingKilled(state.kills, instance);
  for (const evacuation of state.evacuations.values()) {
    if (!touched.some((appId) => evacuation.instanceIds.has(appId))) continue;
    const occupants = occupantsOf(state, evacuation);
    const phase = currentPhase(evacuation, occupants);
    for (const occupant of occupants) {
      const { appId, instances } = occupant;
      // The agent may have started a kill itself, after failed health checks. Only a KILL call makes the limit apply to it.
      if (evacuation.maxGracePeriodMs !== undefined)
        for (const { id, condition } of instances) if (condition === "Killing") killWithoutDrain(turn, id);
      const status = statusOf(turn, evacuation, occupant, phase);
      if (status === "waitsForJob")
        setTimer(turn, `evacuate/${appId}`, evacuation.startedAtMs + evacuation.jobTimeoutMs, { kind: "steadyCheck", appId });
      const isQueued = touched.includes(appId) || state.unsettledApps.has(appId);
      if (status === "stopping" && !isQueued && !isSidecar(occupant) && instances.some(isUp)) turn.touchedApps.add(appId);
    }
  }
}
