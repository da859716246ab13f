/**
 * A drain is an evacuation together with the master's calls before and after it. Its step is stored before the step's call is sent, and
 * every call can be repeated, so a new leader continues where the previous one stopped. Only one request per agent is in flight, which
 * keeps a cancellation from overtaking the call that it undoes.
 */
import { unreachable } from "@mesolite/base";
import type { master } from "@mesolite/wire";
import type { AgentCheckedEvent } from "../model/agent-check.ts";
import type { ActiveEvacuation, AgentWatch, Drain } from "../state/evacuation-state.ts";
import { clearTimer, log, setTimer, type Turn } from "../turn.ts";
import { strandedApps } from "../volumes/stranded-apps.ts";
import { type AppProgress, describeEvacuation } from "./describe-evacuation.ts";
import { advanceVolumeMoves, cancelVolumeMove, hasPendingVolumes } from "./evacuate-volumes.ts";
import { endEvacuation, startEvacuation } from "./run-evacuations.ts";

const checkIntervalMs = 1_000;
/** With many drains, each is checked less often, so that the master gets at most 50 requests per second. */
const intervalPerDrainMs = 20;
/** A rejected call is retried slowly, because each attempt is a line in the master's audit log. */
const rejectionBackoffMs = 30_000;
/** Long enough for a healthy agent to reregister after a master failover, so that it is drained gracefully. */
const lostAfterMs = 15_000;

export function instancesLeft(apps: readonly AppProgress[]): number {
  return apps.reduce((sum, { status, instances }) => (status === "kept" ? sum : sum + instances), 0);
}

/** Starts an evacuation or a whole drain, or replaces its request. */
export function startDrain(turn: Turn, evacuation: ActiveEvacuation): void {
  const { agentId } = evacuation;
  const pending = turn.state.evacuations.get(agentId)?.watch?.pending;
  const watch = { agentState: evacuation.watch?.agentState, pending: pending && { ...pending, isStale: true } };
  startEvacuation(turn, { ...evacuation, watch });
  advanceDrain(turn, agentId);
}

/** Reactivates the agent, and then ends the drain. */
export function cancelDrain(turn: Turn, evacuation: ActiveEvacuation, drain: Drain): void {
  cancelVolumeMove(turn, evacuation);
  startDrain(turn, { ...evacuation, deadline: undefined, volumeMove: undefined, drain: { ...drain, step: "cancelling" } });
}

/** Ends a drain, and leaves the agent in its current state on the master. */
export function endDrain(turn: Turn, evacuation: ActiveEvacuation): void {
  cancelVolumeMove(turn, evacuation);
  clearTimer(turn, timerIdOf(evacuation.agentId));
  endEvacuation(turn, evacuation);
}

export function resumeDrains(turn: Turn): void {
  for (const [agentId, evacuation] of turn.state.evacuations) {
    turn.state.evacuations.set(agentId, { ...evacuation, watch: {} });
    scheduleCheck(turn, agentId);
  }
}

function timerIdOf(agentId: string): string {
  return `evacuation-check/${agentId}`;
}

function scheduleCheck(turn: Turn, agentId: string): void {
  const delayMs = Math.max(checkIntervalMs, turn.state.evacuations.size * intervalPerDrainMs);
  setTimer(turn, timerIdOf(agentId), turn.nowMs + delayMs, { kind: "evacuationCheck", agentId });
}

/** Runs periodically for each evacuation. One that depends on the agent's state acts only after the master has reported that state. */
export function advanceDrain(turn: Turn, agentId: string): void {
  const evacuation = turn.state.evacuations.get(agentId);
  if (!evacuation?.watch) return;
  const { whileDeactivated, deadline, moveVolumes, watch } = evacuation;
  if (whileDeactivated || deadline || moveVolumes) scheduleCheck(turn, agentId);
  if (!whileDeactivated) applyOptions(turn, evacuation);
  else if (!watch.pending) checkAgent(turn, agentId, watch);
}

/** Enforces the deadline and moves volumes. */
function applyOptions(turn: Turn, evacuation: ActiveEvacuation): ActiveEvacuation {
  const { agentId, deadline, force } = evacuation;
  let next = advanceVolumeMoves(turn, evacuation);
  if (deadline?.forces && !force && turn.nowMs >= deadline.atMs) {
    log(turn, "info", `The evacuation of agent ${agentId} has reached its deadline, so its instances are stopped`);
    next = { ...next, force: true };
  }
  if (next !== evacuation) startEvacuation(turn, next);
  return next;
}

function checkAgent(turn: Turn, agentId: string, watch: AgentWatch, call?: master.Call): void {
  watch.pending = { id: turn.state.steps, isStale: false };
  turn.effects.push({ kind: "checkAgent", agentId, checkId: watch.pending.id, call });
}

export function onAgentChecked(turn: Turn, { agentId, checkId, response, agent, error }: AgentCheckedEvent): void {
  const evacuation = turn.state.evacuations.get(agentId);
  const watch = evacuation?.watch;
  if (!evacuation || watch?.pending?.id !== checkId) return;
  if (watch.pending.isStale) return checkAgent(turn, agentId, watch);
  watch.pending = undefined;
  if (error !== undefined && error !== watch.error) log(turn, "warn", `Cannot check the drain of agent ${agentId}: ${error}`);
  watch.error = error;
  watch.missingSinceMs = agent?.isMissing ? (watch.missingSinceMs ?? turn.nowMs) : undefined;
  const { drain } = evacuation;
  const isManual = !drain || drain.manualBecause !== undefined;
  // A Marathon that may not drain agents may be unable to read them too.
  if (!agent) return isManual ? void applyOptions(turn, evacuation) : undefined;
  watch.agentState = agent.state;
  if (isManual) return followOperator(turn, evacuation, watch);
  if (response && isOver(drain, response, watch)) return endDrain(turn, evacuation);
  if (response) recordResponse(turn, agentId, watch, response);
  const next = nextAction(turn, evacuation, drain, watch, response?.status === 200 && response.type === "DEACTIVATE_AGENT");
  if (next === "end") return endDrain(turn, evacuation);
  // The same call is repeated only after the next check.
  const isDue = next && next.type !== response?.type && turn.nowMs >= (watch.rejection?.atMs ?? -Infinity) + rejectionBackoffMs;
  if (isDue) checkAgent(turn, agentId, watch, next);
}

type Response = NonNullable<AgentCheckedEvent["response"]>;

function isRejection({ status }: Response): boolean {
  return status >= 400 && status < 500;
}

/** Whether the response leaves nothing for Marathon to do. */
function isOver({ lastStep, step }: Drain, response: Response, { agentState }: AgentWatch): boolean {
  const { type, status } = response;
  if (type === "REACTIVATE_AGENT")
    return step === "cancelling" && (status === 200 || (isRejection(response) && agentState !== "draining"));
  if (status === 200) return type === "MARK_AGENT_GONE" || (type === "DRAIN_AGENT" && lastStep === "drain");
  // The master accepts these calls for an unreachable agent, so this one is gone.
  return agentState === "absent" && (status === 400 || status === 404);
}

function recordResponse(turn: Turn, agentId: string, watch: AgentWatch, response: Response): void {
  const { type, status } = response;
  const text = `The master rejected ${type}: ${response.text || `status ${status}`}`;
  if (isRejection(response) && text !== watch.rejection?.text) log(turn, "warn", `Cannot drain agent ${agentId}. ${text}`);
  watch.rejection = isRejection(response) ? { text, atMs: turn.nowMs } : undefined;
  watch.isDrainSent ||= type === "DRAIN_AGENT" && status === 200;
}

/** The operator sends the master's calls, and the evacuation ends when the agent is reactivated or drained. */
function followOperator(turn: Turn, evacuation: ActiveEvacuation, { agentState }: AgentWatch): void {
  const { drain } = evacuation;
  const awaitsDeactivation = drain?.step === "deactivating";
  const isDrained = (agentState === "draining" || agentState === "drained") && !hasPendingVolumes(turn.state, evacuation);
  if (isDrained || (agentState === "active" && !awaitsDeactivation)) return endDrain(turn, evacuation);
  const current = applyOptions(turn, evacuation);
  if (awaitsDeactivation && agentState === "deactivated")
    startEvacuation(turn, { ...current, drain: { ...drain, step: "evacuating" } });
}

/**
 * Stores the steps that the drain has reached, and returns the call that is due.
 * @param isAccepted whether the master has just accepted the deactivation
 */
function nextAction(
  turn: Turn,
  evacuation: ActiveEvacuation,
  drain: Drain,
  watch: AgentWatch,
  isAccepted = false,
): master.Call | "end" | undefined {
  const { agentState, missingSinceMs = Infinity } = watch;
  const agent_id = { value: evacuation.agentId };
  const mark_gone = drain.lastStep === "markGone";
  const isLost = mark_gone && turn.nowMs >= missingSinceMs + lostAfterMs;
  const isEmpty = (current: ActiveEvacuation): boolean =>
    !hasPendingVolumes(turn.state, current) && (isLost || instancesLeft(describeEvacuation(turn, current)) === 0);
  const enter = (current: ActiveEvacuation, step: Drain["step"]): ReturnType<typeof nextAction> => {
    const next = { ...current, drain: { ...drain, step } };
    startEvacuation(turn, next);
    return nextAction(turn, next, next.drain, watch);
  };
  if (agentState === "active" && drain.step !== "deactivating") return "end";
  // The master offers only active agents, so the drain goes back one step until the apps of a failed move have been launched.
  const needsOffers = (current: ActiveEvacuation): boolean =>
    (agentState === "active" || agentState === "deactivated") &&
    missingSinceMs === Infinity &&
    strandedApps(turn.state, current).length > 0;
  switch (drain.step) {
    case "deactivating":
      if (needsOffers(evacuation)) {
        applyOptions(turn, evacuation);
        return agentState === "active" ? undefined : { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } };
      }
      return isAccepted ? enter(evacuation, "evacuating") : { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id } };
    case "evacuating": {
      const current = applyOptions(turn, evacuation);
      if (needsOffers(current)) return enter(current, "deactivating");
      return drain.lastStep !== "evacuate" && isEmpty(current) ? enter(current, "draining") : undefined;
    }
    case "draining":
      // An unreachable agent may have returned with its instances before the master has accepted the call.
      if (!watch.isDrainSent && !isEmpty(evacuation)) return enter(evacuation, "evacuating");
      if (isLost) return { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id } };
      // For an absent agent, the response shows whether it is gone or only unreachable.
      if (watch.isDrainSent && (agentState === "draining" || agentState === "recovered")) return undefined;
      return { type: "DRAIN_AGENT", drain_agent: { agent_id, max_grace_period: graceOf(evacuation), mark_gone } };
    case "cancelling":
      return agentState === "draining" ? undefined : { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } };
    default:
      return unreachable(drain.step);
  }
}

function graceOf({ maxGracePeriodMs: ms }: ActiveEvacuation): master.Call_DrainAgent["max_grace_period"] {
  return ms === undefined ? undefined : { seconds: Math.floor(ms / 1000), nanos: Math.floor((ms % 1000) * 1e6) };
}
