/**
 * Measures usage. There is one meter per framework and role. When a task or an executor starts or stops, its meter adds the time
 * since its last change to the ledger, so the cost does not depend on the number of tasks.
 */
import { userOf } from "@mesolite/http-api";
import { toMillis } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import type { MasterState } from "../state/master-state.ts";
import type { LedgerRow, LedgerRows, UsageAmounts, UsageMeter, UsageState } from "../state/usage.ts";
import { setTimer, type Turn } from "../turn.ts";
import { decodeBucket, forEachHour } from "./buckets.ts";
import { addAmounts, addRow, noAmounts, rowKey } from "./rows.ts";

/** A task or an executor. */
export interface Holder {
  readonly frameworkId: string;
  readonly role: string;
  readonly resources: readonly Resource[];
}

/**
 * The delay of the first write after an idle period. It is short, because the next master counts the time without a leader only
 * if it finds a recent checkpoint.
 */
const firstFlushDelayMs = 1_000;

/** A longer role, framework ID or user is not recorded separately. Frameworks choose these, and a bucket must stay small. */
const maxIdLength = 255;
const maxNameLength = 100;

export function startMetering(turn: Turn, holder: Holder): void {
  changeMeter(turn, holder, 1);
}

export function stopMetering(turn: Turn, holder: Holder): void {
  changeMeter(turn, holder, -1);
}

function changeMeter(turn: Turn, { frameworkId, role, resources }: Holder, sign: 1 | -1): void {
  const { state, nowMs } = turn;
  if (!state.usage.isEnabled) return;
  const { meters } = state.usage;
  const key = rowKey(role, frameworkId);
  let meter = meters.get(key);
  if (meter) settleMeter(turn, meter);
  else meters.set(key, (meter = { frameworkId, role, heldMillis: noAmounts(), sinceMs: nowMs }));
  addResourceMillis(meter.heldMillis, resources, sign);
  if (meter.heldMillis.some((millis) => millis !== 0)) scheduleFlush(turn);
  else meters.delete(key);
}

export function addResourceMillis(sum: UsageAmounts, resources: readonly Resource[], sign: 1 | -1 = 1): void {
  for (const { name, scalar, revocable } of resources) {
    if (scalar === undefined) continue;
    if (name === "cpus") sum[revocable ? 3 : 0] += sign * toMillis(scalar.value);
    else if (name === "mem") sum[revocable ? 4 : 1] += sign * toMillis(scalar.value);
    else if (name === "gpus") sum[2] += sign * toMillis(scalar.value);
  }
}

/** Adds the usage between the meter's `sinceMs` and `untilMs` to the ledger. */
export function settleMeter({ state, nowMs }: Turn, meter: UsageMeter, untilMs = nowMs): void {
  if (meter.sinceMs >= untilMs) return;
  const row = emptyRow(state, meter);
  const key = rowKey(row.role, row.framework?.id);
  forEachHour(meter.sinceMs, untilMs, (startMs, overlapMs) => {
    const rows = openHour(state.usage, startMs);
    let known = rows.get(key);
    if (!known) rows.set(key, (known = { ...row, amounts: noAmounts() }));
    addAmounts(known.amounts, meter.heldMillis, overlapMs / 1000);
  });
  meter.sinceMs = untilMs;
}

/** Returns a row for the meter's framework and role. The row has the framework's user, because ACLs are checked against it. */
export function emptyRow({ frameworks, completedFrameworks }: MasterState, { frameworkId: id, role }: UsageMeter): LedgerRow {
  const amounts = noAmounts();
  if (role.length > maxIdLength) return { amounts };
  const info = (frameworks.get(id) ?? completedFrameworks.get(id)?.framework)?.info;
  if (!info || id.length > maxIdLength || info.user.length > maxIdLength) return { role, amounts };
  return { role, framework: { id, name: info.name.slice(0, maxNameLength), user: userOf(info.user) }, amounts };
}

function openHour({ hours, openHours }: UsageState, startMs: number): LedgerRows {
  let rows = openHours.get(startMs);
  if (rows) return rows;
  openHours.set(startMs, (rows = new Map()));
  for (const row of decodeBucket(hours.get(startMs))) addRow(rows, row);
  return rows;
}

export function scheduleFlush(turn: Turn, delayMs = firstFlushDelayMs): void {
  const { usage } = turn.state;
  if (usage.isFlushScheduled) return;
  usage.isFlushScheduled = true;
  setTimer(turn, delayMs, { kind: "usageFlushDue" });
}
