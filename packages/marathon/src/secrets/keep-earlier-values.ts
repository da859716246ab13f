/** Keeps the values that secrets and variables lose for a week, within limits. */
import { earlierValueLifetimeMs, earlierValueOf, type StoredEarlierValue } from "../model/earlier-value.ts";
import type { StoredSecret } from "../model/stored-secret.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { topGroupOf } from "../state/earlier-values.ts";
import { wallClockMs } from "../state/job-state.ts";
import { clearTimer, log, setTimer, type Turn } from "../turn.ts";

/**
 * A release compares each of its secrets with all values of that name, and one step checks all values of a top-level group. A group
 * has room for ten imports that replace all variables of the largest project.
 */
export const earlierValueLimits = { perName: 20, alwaysKept: 10, perGroup: 5_000, sealedLengthPerGroup: 10 * 2 ** 20 };

/** The wall clock may be set in the meantime. */
const maxWaitMs = 3_600_000;

/** Keeps what a change of a record removes: its value, and that of a release in progress. @param after undefined for a deletion */
export function keepEarlierValues(turn: Turn, before: StoredSecret, after: StoredSecret | undefined): void {
  const { name, pending } = before;
  const endedAtMs = wallClockMs(turn.state, turn.nowMs);
  const endedBy = turn.principal;
  if (!after) keep(turn, earlierValueOf(before, { reason: "deleted", endedAtMs, endedBy }));
  else if (after.sealed !== before.sealed)
    keep(turn, earlierValueOf(before, { reason: "replaced", endedAtMs, endedBy: after.changedBy }));
  if (pending && pending.sealed !== after?.sealed && pending.sealed !== after?.pending?.sealed)
    keep(turn, earlierValueOf({ ...pending, name, changedAt: pending.release }, { reason: "discarded", endedAtMs, endedBy }));
}

function keep(turn: Turn, value: StoredEarlierValue): void {
  const { earlierValues } = turn.state;
  let { version } = value;
  // Several values can be set in one millisecond.
  while (earlierValues.find(value.name, version)) version = timestampOf(Date.parse(version) + 1);
  earlierValues.put(turn, { ...value, version });
  wakeAfter(turn, topGroupOf(value.name), 0);
}

export function resumeEarlierValues(turn: Turn): void {
  for (const group of turn.state.earlierValues.groups()) wakeAfter(turn, group, 0);
}

/** Deletes the values that have expired or exceed a limit. The briefest go first, so a script in a loop displaces no real password. */
export function pruneEarlierValues(turn: Turn, group: string): void {
  const { earlierValues } = turn.state;
  const { perName, alwaysKept, perGroup, sealedLengthPerGroup } = earlierValueLimits;
  const leftMs = ({ endedAtMs }: StoredEarlierValue): number =>
    endedAtMs + earlierValueLifetimeMs - wallClockMs(turn.state, turn.nowMs);
  for (const value of earlierValues.ofGroup(group).flat()) if (leftMs(value) <= 0) earlierValues.delete(turn, value);
  const excess = earlierValues
    .ofGroup(group)
    .flatMap((values) => longestUsedFirst(values.slice(alwaysKept)).slice(perName - alwaysKept));
  for (const value of excess) earlierValues.delete(turn, value);
  let [count, length, waitMs] = [0, 0, maxWaitMs];
  for (const value of longestUsedFirst(earlierValues.ofGroup(group).flat())) {
    length += value.sealed?.length ?? 0;
    if (++count <= perGroup && length <= sealedLengthPerGroup) waitMs = Math.min(waitMs, leftMs(value));
    else {
      earlierValues.delete(turn, value);
      excess.push(value);
    }
  }
  if (excess.length > 0)
    log(turn, "warn", `Deleted ${excess.length} earlier values in ${group} early, because it has too many: ${excess[0]?.name}`);
  if (count > 0) wakeAfter(turn, group, waitMs);
  else clearTimer(turn, timerIdOf(group));
}

function longestUsedFirst(values: readonly StoredEarlierValue[]): StoredEarlierValue[] {
  return values
    .map((value) => ({ value, usedMs: value.endedAtMs - Date.parse(value.version) }))
    .sort((a, b) => b.usedMs - a.usedMs)
    .map(({ value }) => value);
}

function timerIdOf(group: string): string {
  return `earlier-values${group}`;
}

function wakeAfter(turn: Turn, group: string, delayMs: number): void {
  setTimer(turn, timerIdOf(group), turn.nowMs + delayMs, { kind: "earlierValuesDue", group });
}
