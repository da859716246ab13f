import type { ClearTimer, SetTimer } from "./core.ts";

/** One write to a core's store. An undefined `value` deletes the key. Keys are `/`-separated paths without a leading slash. */
export interface Put {
  readonly key: string;
  readonly value: Uint8Array | undefined;
}

/** Requests that the driver write `puts` durably before it performs any other effect of the batch. */
export interface Persist {
  readonly kind: "persist";
  readonly puts: readonly Put[];
}

/** A line for the daemon's log. */
export interface LogLine {
  readonly kind: "log";
  readonly level: "info" | "warn" | "error";
  readonly message: string;
}

/** The effects that all cores share. The driver performs them itself. */
export type CommonEffect<Timer> = Persist | LogLine | SetTimer<Timer> | ClearTimer;

/** The context in which a core handles one event: the state to read and modify, and the effects collected so far. */
export interface TurnOf<State, Effect> {
  readonly state: State;
  readonly nowMs: number;
  readonly effects: Effect[];
  /** All store writes made while handling this event. They are combined into one `persist` effect. */
  readonly puts: Put[];
}

/** Any event-handling context (see `TurnOf`) that can collect an `Effect`. */
interface EffectSink<Effect> {
  readonly effects: { readonly push: (effect: Effect) => unknown };
}

export function put(turn: { readonly puts: Put[] }, key: string, value: Uint8Array | undefined): void {
  turn.puts.push({ key, value });
}

export function log(turn: EffectSink<LogLine>, level: LogLine["level"], message: string): void {
  turn.effects.push({ kind: "log", level, message });
}

/** There is at most one timer per ID; see {@link SetTimer}. */
export function setTimer<Timer>(turn: EffectSink<SetTimer<Timer>>, id: string, atMs: number, event: Timer): void {
  turn.effects.push({ kind: "setTimer", id, atMs, event });
}

export function clearTimer(turn: EffectSink<ClearTimer>, id: string): void {
  turn.effects.push({ kind: "clearTimer", id });
}

/** Returns the effects collected while handling an event, with the store writes first. */
export function finishTurn<Effect>({ puts, effects }: TurnOf<unknown, Effect | Persist>): readonly (Effect | Persist)[] {
  return puts.length === 0 ? effects : [{ kind: "persist", puts }, ...effects];
}
