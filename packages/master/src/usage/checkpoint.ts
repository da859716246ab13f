/**
 * The checkpoint says up to what time usage is in the stored buckets. It is written in the same commit as the buckets, so the
 * next master can count the time after it without counting anything twice.
 *  A master's clock is monotonic while it leads, so a clock jump shows only between two masters. If the checkpoint is in the
 * future, this master adds the difference to the checkpoints that it writes. A later master with a correct clock then does not
 * mistake that difference for a time without a leader.
 */
import type { Put } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import type { MasterState } from "../state/master-state.ts";
import { log, type Turn } from "../turn.ts";
import { dayMs, parseStored } from "./buckets.ts";

const checkpointKey = "usage/checkpoint";

/** A longer gap is more likely a wrong clock than a cluster that ran without a master, so it is not counted. */
const maxGapMs = dayMs;

interface Checkpoint {
  readonly untilMs: number;
  /** The agents that had not reregistered yet, grouped by the earlier time up to which their usage is recorded. */
  readonly lateAgents: readonly (readonly [untilMs: number, agentIds: readonly string[]])[];
}

/** The time up to which earlier masters recorded the usage of an agent that was recovered from the registry. */
export function recordedUntilMs({ usage }: MasterState, agentId: string): number {
  return usage.lateAgents.get(agentId) ?? usage.recordedUntilMs;
}

export function putCheckpoint({ state, nowMs }: Turn): Put {
  const { clockOffsetMs } = state.usage;
  const lateAgents = new Map<number, string[]>();
  for (const agentId of state.recoveredAgents.keys()) {
    const untilMs = recordedUntilMs(state, agentId) + clockOffsetMs;
    const others = lateAgents.get(untilMs);
    if (others) others.push(agentId);
    else lateAgents.set(untilMs, [agentId]);
  }
  const checkpoint: Checkpoint = { untilMs: nowMs + clockOffsetMs, lateAgents: [...lateAgents] };
  return { key: checkpointKey, value: encodeUtf8(JSON.stringify(checkpoint)) };
}

/** Without a usable checkpoint, usage is counted from this master's election. */
export function recoverCheckpoint(turn: Turn, recovered: ReadonlyMap<string, Uint8Array>): void {
  const { state, nowMs } = turn;
  const { usage } = state;
  usage.recordedUntilMs = nowMs;
  const checkpoint = parseStored(recovered.get(checkpointKey));
  if (!isCheckpoint(checkpoint)) return;
  const gapMs = nowMs - checkpoint.untilMs;
  if (Math.abs(gapMs) > maxGapMs) {
    const when = `${Math.floor(Math.abs(gapMs) / dayMs)} or more days ${gapMs > 0 ? "ago" : "ahead of this master's clock"}`;
    return log(turn, "info", `Resource usage was last recorded ${when}; counting resumes at this election`);
  }
  usage.clockOffsetMs = Math.max(0, -gapMs);
  usage.recordedUntilMs = checkpoint.untilMs - usage.clockOffsetMs;
  for (const [untilMs, agentIds] of checkpoint.lateAgents) {
    const ownMs = untilMs - usage.clockOffsetMs;
    for (const agentId of agentIds) usage.lateAgents.set(agentId, nowMs - ownMs > maxGapMs ? nowMs : ownMs);
  }
}

function isCheckpoint(value: unknown): value is Checkpoint {
  const { untilMs, lateAgents } = (value ?? {}) as Partial<Record<keyof Checkpoint, unknown>>;
  const isGroup = (group: unknown): boolean => Array.isArray(group) && Number.isFinite(group[0]) && Array.isArray(group[1]);
  return Number.isFinite(untilMs) && Array.isArray(lateAgents) && lateAgents.every(isGroup);
}
