import {
  type AgentBoundMessage,
  defaultMasterFlags,
  type DriverBoundMessage,
  Master,
  type MasterEffect,
  type MasterEvent,
  type MasterFlags,
  type MasterTimerEvent,
  type Reply,
} from "@mesolite/master";
import type { DomainInfo, FrameworkInfo, master, MasterInfo } from "@mesolite/wire";
import { checkAccounting } from "./accounting.ts";
import { FakeAgent } from "./fake-agent.ts";
import { FakeDriver } from "./fake-driver.ts";
import { FakeScheduler, type SchedulerOptions } from "./fake-scheduler.ts";

/**
 * A master with a virtual clock, a store that survives failovers, and scripted agents and schedulers. After every step it checks
 * that the state and the allocator agree on used and offered resources.
 */
export class World {
  master = new Master();
  nowMs = 1_000_000_000;
  readonly store = new Map<string, Uint8Array>();
  readonly log: string[] = [];
  /** The events published to operator API subscribers. */
  readonly published: master.Event[] = [];
  exited: string | undefined;
  readonly agents = new Map<string, FakeAgent>();
  readonly schedulers = new Map<string, FakeScheduler>();
  readonly drivers = new Map<string, FakeDriver>();
  readonly flags: MasterFlags;
  readonly #domain: DomainInfo | undefined;
  #timers = new Map<string, { atMs: number; event: MasterTimerEvent }>();
  #replies: Reply[] = [];
  #masters = 0;
  #ids = 0;
  #collected: MasterEffect[] | undefined;
  #isInBulk = false;

  constructor(flags: Partial<MasterFlags> = {}, domain?: DomainInfo) {
    this.#domain = domain;
    this.flags = { ...defaultMasterFlags, ...flags };
    this.elect();
  }

  /** Starts a new master from the store's contents, initially or to simulate a failover. */
  elect(): void {
    this.master = new Master();
    this.#timers.clear();
    const id = `m${this.#masters++}`;
    const masterInfo: MasterInfo = {
      id,
      ip: 16777343,
      port: 5050,
      pid: "master@127.0.0.1:5050",
      hostname: "localhost",
      version: "1.12.0",
      domain: this.#domain,
    };
    this.step({ kind: "started", seed: 6 + this.#masters, recovered: new Map(this.store), masterInfo, flags: this.flags });
  }

  get state(): Master["state"] {
    return this.master.state;
  }

  /** The keys in the store, without those of the usage ledger. */
  get registryKeys(): string[] {
    return [...this.store.keys()].filter((key) => key.startsWith("registry/"));
  }

  step(event: MasterEvent): readonly MasterEffect[] {
    const effects = this.master.step(event, this.nowMs);
    for (const effect of effects) this.#perform(effect);
    if (!this.#isInBulk) checkAccounting(this.master);
    this.#collected?.push(...effects);
    return effects;
  }

  /** Runs many setup steps and checks the accounting only once, at the end. */
  inBulk<T>(steps: () => T): T {
    this.#isInBulk = true;
    try {
      return steps();
    } finally {
      this.#isInBulk = false;
      checkAccounting(this.master);
    }
  }

  /** Returns a live list of all effects from now on. */
  collectEffects(): readonly MasterEffect[] {
    return (this.#collected ??= []);
  }

  /** Advances the clock and fires due timers in order. */
  advance(ms: number): void {
    const untilMs = this.nowMs + ms;
    for (;;) {
      const [next] = [...this.#timers].sort(([, a], [, b]) => a.atMs - b.atMs);
      if (!next || next[1].atMs > untilMs) break;
      this.#timers.delete(next[0]);
      this.nowMs = Math.max(this.nowMs, next[1].atMs);
      this.step(next[1].event);
    }
    this.nowMs = untilMs;
  }

  /**
   * Fires one timer that is due now.
   * @returns false if there is none
   */
  fireDue(): boolean {
    const due = [...this.#timers].find(([, { atMs }]) => atMs <= this.nowMs);
    if (!due) return false;
    this.#timers.delete(due[0]);
    this.step(due[1].event);
    return true;
  }

  /** Advances long enough for urgent allocation runs, but not for the batch. */
  settle(): void {
    this.advance(20);
  }

  newAgent(resources = "cpus:4;mem:1024;disk:2048;ports:[31000-32000]", hostname = `host${this.agents.size}`): FakeAgent {
    const pid = `slave(1)@10.0.0.${this.agents.size + 1}:5051`;
    const agent = new FakeAgent(this, pid, hostname, resources);
    this.agents.set(pid, agent);
    return agent;
  }

  /** @param pid defaults to a new pid, as for a restarted driver */
  newDriver(
    info: Partial<FrameworkInfo> = {},
    pid = `scheduler-${this.drivers.size}@10.0.1.${this.drivers.size + 1}:4000`,
  ): FakeDriver {
    const driver = new FakeDriver(this, pid, info);
    this.drivers.set(pid, driver);
    return driver;
  }

  newScheduler(options: SchedulerOptions = {}): FakeScheduler {
    return new FakeScheduler(this, options);
  }

  newId(prefix: string): string {
    return `${prefix}-${this.#ids++}`;
  }

  /**
   * Sends a request event and returns its reply. There must be exactly one, either immediately or after pending jobs have run.
   */
  ask(event: Extract<MasterEvent, { requestId: string }>): Reply {
    this.#replies = [];
    this.step(event);
    while (this.#replies.length === 0 && this.fireDue());
    const [reply] = this.#replies;
    if (!reply || this.#replies.length > 1) throw new Error(`${this.#replies.length} replies to ${JSON.stringify(event)}`);
    return reply;
  }

  /** @param principal the operator's authenticated principal */
  operate(call: master.Call, principal?: string): Reply {
    return this.ask({ kind: "operatorCall", requestId: this.newId("r"), call, principal });
  }

  #perform(effect: MasterEffect): void {
    switch (effect.kind) {
      case "send":
        this.drivers.get(effect.to)?.receive(effect.message as DriverBoundMessage);
        return this.agents.get(effect.to)?.receive(effect.message as AgentBoundMessage, effect.from);
      case "persist":
        for (const { key, value } of effect.puts) {
          if (value) this.store.set(key, value);
          else this.store.delete(key);
        }
        return;
      case "setTimer":
        return void this.#timers.set(effect.id, effect);
      case "clearTimer":
        return void this.#timers.delete(effect.id);
      case "log":
      case "logPeer":
        return void this.log.push(effect.message);
      case "reply":
        return void this.#replies.push(effect);
      case "sendEvent":
        return this.schedulers.get(effect.streamId)?.receive(effect.event);
      case "closeStream":
        return this.schedulers.get(effect.streamId)?.closed(effect.streamId);
      case "publish":
        return void this.published.push(effect.event);
      case "sendState":
        return;
      case "exit":
        this.exited = effect.message;
        return;
      case "link":
        if (this.drivers.get(effect.to)?.isAlive === false) this.step({ kind: "linkBroken", pid: effect.to });
        return;
      case "unlink":
      case "authenticate":
      case "endAuthentication":
        return;
    }
  }
}
