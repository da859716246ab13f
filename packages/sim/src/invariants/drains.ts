import { allVolumes, type MarathonState } from "@mesolite/marathon";
import type { master } from "@mesolite/wire";
import { Violation } from "../violation.ts";

const activeConditions: ReadonlySet<string> = new Set(["Staging", "Starting", "Running"]);

/**
 * Checks a call that Marathon sends to the master for a drain. The call must not go beyond the request. The master may kill tasks only
 * after Marathon's own instances have left, and only after all volumes have moved, if that was requested.
 */
export function checkDrainCall(state: MarathonState, agentId: string, checkId: number, { type, drain_agent }: master.Call): void {
  const { drain, moveVolumes, failedMoves, watch, instanceIds } = state.evacuations.get(agentId) ?? {};
  // Effects follow their batch of events, and a later event of the batch may have changed the request.
  if (watch?.pending?.id !== checkId || watch.pending.isStale) return;
  const fail = (problem: string): never => {
    throw new Violation("stored drain", `Marathon sent ${type} for agent ${agentId}, ${problem}`);
  };
  const marksGone = type === "MARK_AGENT_GONE" || drain_agent?.mark_gone === true;
  if (!drain) return fail("which has no drain");
  if (type === "REACTIVATE_AGENT" && drain.step === "deactivating" && failedMoves) return; // It restarts the apps of those moves.
  if ((type === "REACTIVATE_AGENT") !== (drain.step === "cancelling")) fail(`while ${drain.step}`);
  if (!marksGone && type !== "DRAIN_AGENT") return;
  if (drain.lastStep !== (marksGone ? "markGone" : "drain")) fail(`whose last step is ${drain.lastStep}`);
  // The volumes of a global service belong to their machine. The plan of the drain lists them as staying.
  const movable = [...allVolumes(state)].filter(({ appId }) => !state.root.apps.get(appId)?.onEveryAgent);
  const volume = movable.find((one) => one.agentId === agentId && ["in-use", "suspended"].includes(one.state));
  if (moveVolumes && volume) fail(`which still has volume ${volume.id}`);
  // With markGone, instances with volumes are kept running, and the agent may be lost.
  const ids = marksGone ? [] : [...(instanceIds?.values() ?? [])].flat();
  const left = ids
    .flatMap((id) => state.instances.get(id) ?? [])
    .find(({ agent, condition }) => agent?.agentId === agentId && activeConditions.has(condition));
  if (left) fail(`which still runs ${left.id}`);
}
