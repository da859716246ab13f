import { unreachable } from "@mesolite/base";
import type { ZooKeeperError } from "../errors.ts";
import type { Answer } from "../protocol/operation.ts";
import type { WatchEvent } from "../protocol/watch-event.ts";
import type { SessionConfig, SessionEffect, SessionEvent, SessionState } from "../session/messages.ts";
import { Session } from "../session/session.ts";
import { Connection, type ConnectionSettings } from "./connection.ts";
import { Delivery } from "./delivery.ts";

export interface DriverListener {
  answered(id: number, answer: Answer): void;
  failed(id: number, error: ZooKeeperError): void;
  watchFired(id: number, event: WatchEvent): void;
  stateChanged(state: SessionState): void;
  sessionAtRisk(): void;
}

/** Feeds socket and timer events to a session, and performs the effects that the session returns. */
export class Driver {
  readonly #session: Session;
  readonly #listener: DriverListener;
  readonly #connecting: ConnectionSettings;
  readonly #monotonicMs: () => number;
  readonly #delivery = new Delivery();
  #connection: Connection | undefined;
  /**
   * Events that arrive while effects are being performed, for example from a listener that submits a request. They are processed
   * afterwards.
   */
  #inbox: SessionEvent[] = [];
  #busy = false;
  #timer: NodeJS.Timeout | undefined;
  #timerAtMs = Infinity;

  constructor(config: SessionConfig, connecting: ConnectionSettings, monotonicMs: () => number, listener: DriverListener) {
    this.#session = new Session(config);
    this.#connecting = connecting;
    this.#monotonicMs = monotonicMs;
    this.#listener = listener;
  }

  get lastZxid(): bigint {
    return this.#session.lastZxid;
  }

  safeForMs(): number {
    return this.#session.safeForMs(this.#monotonicMs());
  }

  requestWindow(): number {
    return this.#session.requestWindow(this.#monotonicMs());
  }

  get lastFault(): string | undefined {
    return this.#session.lastFault;
  }

  feed(event: SessionEvent): void {
    this.#inbox.push(event);
    if (this.#busy) return;
    this.#busy = true;
    try {
      for (let next = this.#inbox.shift(); next; next = this.#inbox.shift()) {
        for (const effect of this.#session.step(next, this.#monotonicMs())) this.#perform(effect);
      }
    } finally {
      this.#busy = false;
      this.#arm();
    }
  }

  #perform(effect: SessionEffect): void {
    switch (effect.kind) {
      case "connect":
        return this.#connect(effect.server);
      case "disconnect":
        this.#connection?.drop();
        this.#connection = undefined;
        return;
      case "send":
        return this.#connection?.send(effect.bytes);
      case "answer":
        return this.#delivery.answer(() => this.#listener.answered(effect.id, effect.answer));
      case "fail":
        return this.#delivery.answer(() => this.#listener.failed(effect.id, effect.error));
      case "fireWatches":
        return this.#delivery.event(() => {
          for (const id of effect.ids) this.#listener.watchFired(id, effect.event);
        });
      // State changes and risk reports are time-critical, so they are not queued behind responses.
      case "changeState":
        return this.#listener.stateChanged(effect.state);
      case "reportRisk":
        return this.#listener.sessionAtRisk();
      default:
        return unreachable(effect);
    }
  }

  #connect(server: { host: string; port: number }): void {
    this.#connection = new Connection(server, this.#connecting, {
      opened: () => this.feed({ kind: "connectionOpened" }),
      received: (frame) => this.feed({ kind: "frameReceived", frame }),
      closed: (cause) => this.feed({ kind: "connectionClosed", cause }),
    });
  }

  /**
   * Sets the timer for the session's next deadline. Every request postpones the deadlines, and waking up early is harmless. An
   * existing timer is therefore reset only if it would fire too late.
   */
  #arm(): void {
    const wakeAtMs = this.#session.wakeAtMs();
    if (wakeAtMs === Infinity) {
      clearTimeout(this.#timer);
      this.#timerAtMs = Infinity;
      return;
    }
    if (wakeAtMs >= this.#timerAtMs) return;
    clearTimeout(this.#timer);
    this.#timerAtMs = wakeAtMs;
    this.#timer = setTimeout(() => this.#wake(), Math.max(0, Math.ceil(wakeAtMs - this.#monotonicMs())));
  }

  #wake(): void {
    this.#timerAtMs = Infinity;
    this.feed({ kind: "woke" });
  }
}
