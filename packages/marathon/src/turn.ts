import type { EventFields } from "@mesolite/api";
import * as base from "@mesolite/base";
import { encodeAllUtf8, type scheduler } from "@mesolite/wire";
import type { MarathonEventType } from "./events/event-types.ts";
import type { MarathonEffect, MarathonTimer } from "./messages.ts";
import { jobPath } from "./runspec/job/run-spec.ts";
import { timestampOf } from "./runspec/timestamp.ts";
import { appsPerSlice } from "./slices.ts";
import type { MarathonState } from "./state/marathon-state.ts";
import { countCall } from "./state/metrics.ts";

export { clearTimer, log } from "@mesolite/base";

/** What a long change reads while it is prepared: no effect of it may go to the turn in which it began. */
export interface Moment {
  readonly state: MarathonState;
  readonly nowMs: number;
  /** It will only be shown: nothing needs to be made ready for the store. */
  readonly isDryRun?: boolean;
}

/** So many instances, and to compare an app that is being restarted takes a millisecond. */
const largeApp = 1_000;

interface EventSubject {
  readonly appId?: string;
  readonly runSpecId?: string;
  readonly jobId?: string;
  readonly [name: string]: unknown;
}

function appIn({ appId, runSpecId, jobId }: EventSubject): string | undefined {
  return appId ?? runSpecId ?? (jobId === undefined ? undefined : jobPath(jobId));
}

/** One step of Marathon in progress, which knows how much one step may do. */
export class Turn implements base.TurnOf<MarathonState, MarathonEffect> {
  readonly state: MarathonState;
  readonly nowMs: number;
  readonly effects: MarathonEffect[] = [];
  readonly puts: base.Put[] = [];
  /** Apps whose wanted and actual state must be compared again before the step ends. */
  readonly touchedApps = new Set<string>();
  /** Those that were compared in this step. */
  readonly #settledApps = new Set<string>();
  /** Instances that this step may still make: some 10 ms of work. What is left over is made in steps of its own. */
  scheduleBudget = 500;
  /** Instances that this step may still give up, by the same measure. */
  killBudget = 500;
  #timestamp: string | undefined;
  /** By key, what becomes a put when the step is over: bytes as they are, everything else as JSON. */
  readonly #records = new Map<string, unknown>();
  #settlesApps = true;
  /** Whether its time is for what former steps have left. */
  #settlesLeftOvers = false;
  #abdicates = false;

  constructor(state: MarathonState, nowMs: number) {
    this.state = state;
    this.nowMs = nowMs;
  }

  get timestamp(): string {
    return (this.#timestamp ??= timestampOf(this.nowMs));
  }

  /** Stores JSON, or bytes, under a key; `undefined` deletes. The last one of a step wins, and only that one is encoded. */
  persist(key: string, record: unknown): void {
    this.#records.set(key, record);
  }

  /** This step has enough to do: apps that it touches are compared in later ones. */
  leaveAppsUnsettled(): void {
    this.#settlesApps = false;
  }

  /** Some of those that former steps have left: as many as this one can compare. */
  touchUnsettled(): void {
    this.#settlesLeftOvers = true;
    for (const id of this.state.unsettledApps) {
      if (this.touchedApps.size >= appsPerSlice) return;
      this.touchedApps.add(id);
    }
  }

  /**
   * The touched apps to be compared next. Beyond a step's measure of them they are left for a later one; so are large ones, which are
   * compared once for all the updates that wait already.
   */
  takeTouched(): string[] {
    const { unsettledApps, instances } = this.state;
    const taken: string[] = [];
    for (const id of this.touchedApps) {
      const isFull = !this.#settledApps.has(id) && this.#settledApps.size >= appsPerSlice;
      const isLarge = instances.countOf(id) > largeApp;
      if (!this.#settlesApps || isFull || (isLarge && !this.#settlesLeftOvers)) unsettledApps.add(id);
      else {
        this.#settledApps.add(id);
        unsettledApps.delete(id);
        taken.push(id);
      }
    }
    this.touchedApps.clear();
    return taken;
  }

  call(call: scheduler.Call): void {
    countCall(this.state.counters, call);
    this.effects.push({ kind: "callScheduler", call });
  }

  /**
   * One event on the bus; every event carries its type and time.
   * @param appId what it is about, where no field says it as most do; without one everybody hears of it who hears events
   */
  publish<T extends MarathonEventType>(eventType: T, fields: EventFields<T> & EventSubject, appId = appIn(fields)): void {
    const json = JSON.stringify({ ...fields, eventType, timestamp: this.timestamp });
    this.effects.push({ kind: "publish", eventType, json, about: appId === undefined ? [] : [appId] });
  }

  /** The same with fields that are short, whoever sent them: nothing is written until somebody reads it. */
  publishSmall<T extends MarathonEventType>(eventType: T, fields: EventFields<T>, appId: string): void {
    this.effects.push({ kind: "publish", eventType, json: { fields, timestamp: this.timestamp }, about: [appId] });
  }

  /** The same with fields that are JSON text already, about several apps. */
  publishText(eventType: MarathonEventType, fields: string, about: readonly string[]): void {
    const [type, timestamp] = [JSON.stringify(eventType), JSON.stringify(this.timestamp)];
    this.effects.push({ kind: "publish", eventType, json: `{${fields},"eventType":${type},"timestamp":${timestamp}}`, about });
  }

  /** After everything else that this step does: whoever asked for it is to have the answer. */
  abdicate(): void {
    this.#abdicates = true;
  }

  finish(): readonly MarathonEffect[] {
    if (this.#abdicates) this.effects.push({ kind: "abdicate" });
    const records = [...this.#records];
    const written = encodeAllUtf8(records.map(([, record]) => (isReady(record) ? "" : JSON.stringify(record))));
    for (const [i, [key, record]] of records.entries()) base.put(this, key, isReady(record) ? record : written[i]);
    return base.finishTurn(this);
  }
}

function isReady(record: unknown): record is Uint8Array | undefined {
  return record === undefined || record instanceof Uint8Array;
}

/** @param id one timer at a time exists for each id */
export function setTimer(turn: Turn, id: string, atMs: number, timer: MarathonTimer): void {
  base.setTimer(turn, id, atMs, { kind: "timer", timer });
}
