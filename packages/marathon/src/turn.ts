import type { EventFields } from "@mesolite/api";
import * as base from "@mesolite/base";
import { encodeAllUtf8, type scheduler } from "@mesolite/wire";
import type { MarathonEventType } from "./events/event-types.ts";
import type { MarathonEffect, MarathonTimer } from "./messages.ts";
import type { Instance } from "./model/instance.ts";
import { jobPath } from "./runspec/job/run-spec.ts";
import { allApps } from "./runspec/root.ts";
import { timestampOf } from "./runspec/timestamp.ts";
import { appsPerSlice } from "./slices.ts";
import type { MarathonState } from "./state/marathon-state.ts";
import { countCall } from "./state/metrics.ts";

export { clearTimer, log } from "@mesolite/base";

/**
 * The context in which a long change is prepared. Unlike a `Turn`, it cannot emit effects, because the preparation continues
 * after the event that started it has been handled.
 */
export interface ReadContext {
  readonly state: MarathonState;
  readonly nowMs: number;
  /** The result is only reported, so nothing needs to be encoded for the store. */
  readonly isDryRun?: boolean;
}

/**
 * The number of instances at which an app counts as large. Evaluating such an app during a rolling update takes a millisecond.
 */
const largeApp = 1_000;

/** The events that name the principal if a request causes them. */
const eventsOfRequests: ReadonlySet<MarathonEventType> = new Set([
  "api_post_event",
  "pod_created_event",
  "pod_updated_event",
  "pod_deleted_event",
  "subscribe_event",
  "unsubscribe_event",
  "group_change_success",
  "group_change_failed",
  "job_created",
  "job_updated",
  "job_deleted",
  "job_run_started",
]);

interface EventSubject {
  readonly appId?: string;
  readonly runSpecId?: string;
  readonly jobId?: string;
  readonly [name: string]: unknown;
}

function appIn({ appId, runSpecId, jobId }: EventSubject): string | undefined {
  return appId ?? runSpecId ?? (jobId === undefined ? undefined : jobPath(jobId));
}

/**
 * The context in which the core handles one event. Handling one event is called a step. The context collects the effects of the
 * step and limits how much work the step does.
 */
export class Turn implements base.TurnOf<MarathonState, MarathonEffect> {
  readonly state: MarathonState;
  readonly nowMs: number;
  readonly effects: MarathonEffect[] = [];
  readonly puts: base.Put[] = [];
  /** Apps whose desired and actual state must be compared before the step ends. */
  readonly touchedApps = new Set<string>();
  /** The instances of job runs that were expunged as unreachable, by spec ID, until their runs have recorded the loss. */
  readonly lostInstances = new Map<string, Instance[]>();
  /** Apps that were already compared in this step. */
  readonly #settledApps = new Set<string>();
  /**
   * How many more instances may be created while this event is handled. The initial budget is about 10 ms of work. Any further
   * instances are created later.
   */
  scheduleBudget = 500;
  /** How many more instances may be retired while this event is handled. The budget has the same size as `scheduleBudget`. */
  killBudget = 500;
  #principal: string | undefined;
  #timestamp: string | undefined;
  /** The records to store at the end of the step, by key. Bytes are stored as they are, and everything else as JSON. */
  readonly #records = new Map<string, unknown>();
  #settlesApps = true;
  /** Whether this step processes apps that earlier steps deferred. */
  #settlesLeftOvers = false;
  #abdicates = false;

  constructor(state: MarathonState, nowMs: number) {
    this.state = state;
    this.nowMs = nowMs;
  }

  get timestamp(): string {
    return (this.#timestamp ??= timestampOf(this.nowMs));
  }

  /** The principal of the request that is being applied. It is undefined during the rest of the step. */
  get principal(): string | undefined {
    return this.#principal;
  }

  /** Applies a request, and records its principal in the versions and events that it creates. */
  onBehalfOf<T>(principal: string | undefined, apply: () => T): T {
    this.#principal = principal;
    const result = apply();
    this.#principal = undefined;
    return result;
  }

  /**
   * Stores JSON or bytes under a key, or deletes the key if the record is undefined. Only the last write to a key in a step is
   * encoded.
   */
  persist(key: string, record: unknown): void {
    this.#records.set(key, record);
  }

  /** Defers the processing of all apps that this event affects. Called when handling the event has already taken a lot of time. */
  leaveAppsUnsettled(): void {
    this.#settlesApps = false;
  }

  /** Moves deferred apps into `touchedApps`, up to the number that can be processed for one event. */
  touchUnsettled(): void {
    this.#settlesLeftOvers = true;
    for (const id of this.state.unsettledApps) {
      if (this.touchedApps.size >= appsPerSlice) return;
      this.touchedApps.add(id);
    }
  }

  /**
   * Returns the affected apps that should be processed now. Only a limited number of apps is processed per event, and the rest
   * are deferred. Large apps are deferred too, so that a burst of status updates causes them to be processed only once.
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
   * Publishes an event, adding its type and timestamp.
   * @param about the affected apps, if the fields do not name one. Without any, an event goes to all subscribers, unless a client
   * has caused it: other teams must not learn that client's name or address
   */
  publish<T extends MarathonEventType>(
    eventType: T,
    fields: EventFields<T> & EventSubject,
    about: string | readonly string[] | undefined = appIn(fields),
  ): void {
    const principal = eventsOfRequests.has(eventType) ? this.#principal : undefined;
    const json = JSON.stringify({ ...fields, principal, eventType, timestamp: this.timestamp });
    if (about === undefined && (eventsOfRequests.has(eventType) || "remoteAddress" in fields))
      this.effects.push({ kind: "publish", eventType, json, about: [allApps], requester: this.#principal });
    else this.effects.push({ kind: "publish", eventType, json, about: typeof about === "string" ? [about] : (about ?? []) });
  }

  /**
   * Like `publish`, but serializes the event only if there is a subscriber. Use this only for events that are always small,
   * regardless of user input.
   */
  publishSmall<T extends MarathonEventType>(eventType: T, fields: EventFields<T>, appId: string): void {
    this.effects.push({ kind: "publish", eventType, json: { fields, timestamp: this.timestamp }, about: [appId] });
  }

  /** Like `publish`, for fields that are already JSON text and may affect several apps. */
  publishText(eventType: MarathonEventType, fields: string, about: readonly string[]): void {
    const [type, timestamp] = [JSON.stringify(eventType), JSON.stringify(this.timestamp)];
    this.effects.push({ kind: "publish", eventType, json: `{${fields},"eventType":${type},"timestamp":${timestamp}}`, about });
  }

  /** Gives up leadership after all other effects of this step, so that the client still gets its response. */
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

/** @param id setting a timer replaces any pending timer with the same ID */
export function setTimer(turn: Turn, id: string, atMs: number, timer: MarathonTimer): void {
  base.setTimer(turn, id, atMs, { kind: "timer", timer });
}
