import { InvariantError, type Random, unreachable } from "@mesolite/base";
import { type AuthenticateeMessage, AuthenticationServer, isAuthenticationSession, Viewer } from "@mesolite/http-api";
import {
  adoptedRegistry,
  defaultMasterFlags,
  Master,
  type MasterEffect,
  type MasterEvent,
  type MasterFlags,
  type MasterMessage,
  messageReceived,
  visibleEvent,
  subscribedRecord,
} from "@mesolite/master";
import { master, RecordDecoder, type TaskStatus } from "@mesolite/wire";
import { Contender, type Group } from "../coordinator/contender.ts";
import type { OperatorView } from "../invariants/operator-view.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { SchedulerStreams } from "../platform/scheduler-streams.ts";
import type { SimulatedNetwork } from "../platform/simulated-network.ts";
import { SimulatedProcess, type Term } from "../platform/simulated-process.ts";
import type { Slowness } from "../platform/slowness.ts";
import { plainDigest, secret } from "./secrets.ts";

export interface MasterNodeParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly network: SimulatedNetwork;
  readonly flags?: Partial<MasterFlags>;
  readonly adoptsRegistry?: boolean | undefined;
  readonly announcesRestarts?: boolean | undefined;
  /** Called after the master has handled an event. */
  readonly observe: (node: MasterNode, event: MasterEvent) => void;
  /** Called when a framework receives a status update. */
  readonly received: (status: TaskStatus) => void;
  readonly note: (text: string) => void;
  readonly slowness: Slowness;
  /** See {@link SimulatedProcess}. */
  readonly clockRate?: number | undefined;
  readonly before?: ((event: MasterEvent, node: MasterNode) => void) | undefined;
  /** Determines the address. Each master runs on its own host. */
  readonly index: number;
  /** The election group. If absent, this master runs standalone. */
  readonly group?: Group | undefined;
  /** Called before each externally visible effect. */
  readonly acts?: ((node: MasterNode) => void) | undefined;
}

interface Subscriber {
  readonly view: OperatorView;
  readonly viewer: Viewer;
  readonly ended: () => void;
  /** Whether the subscriber has received the initial state. */
  isBegun: boolean;
}

/** A simulated master, including the HTTP streams of its frameworks and operator API subscribers. */
export class MasterNode {
  readonly address: string;
  readonly pid: string;
  /** If there is an election group, this simulated process starts again for each term of leadership. */
  readonly process: SimulatedProcess<MasterEvent, MasterEffect>;
  readonly streams: SchedulerStreams;
  readonly contender: Contender | undefined;
  readonly #parts: MasterNodeParts;
  /** The hosts in the --whitelist file, which is read at the start of each term. Undefined if the flag is not set. */
  #listed: readonly string[] | undefined;
  readonly #requests = new Map<string, (status: number | undefined) => void>();
  readonly #subscribers = new Map<string, Subscriber>();
  /** Replaced each time this master becomes the leader. */
  #authentication: AuthenticationServer;
  #challenges = 0;
  /** The number of times that this master has closed its connections, which it does when a term starts or ends. */
  #disconnects = 0;
  #downMs = 0;

  constructor(parts: MasterNodeParts) {
    this.#parts = parts;
    this.#authentication = this.#newAuthentication();
    this.address = `127.0.0.${1 + parts.index}:5050`;
    this.pid = `master@${this.address}`;
    this.process = new SimulatedProcess(
      {
        name: parts.group ? `master-${parts.index}` : "master",
        boot: (recovered) => ({ core: new Master(), first: this.#firstEvent(recovered) }),
        perform: (effect) => this.#perform(effect),
        observe: (_, event) => parts.observe(this, event),
        before: (event) => parts.before?.(event, this),
        clockRate: parts.clockRate,
        extraCommitMs: () => parts.slowness.extraMs("slowCommit"),
        settled: () => this.#checkSubscribers(),
        full: () => this.#requests.forEach((answer) => answer(undefined)),
        deposed: () => this.contender?.broken(),
        crashed: () => {
          this.crash();
          parts.queue.after(this.#downMs, () => this.start());
        },
      },
      parts.queue,
      parts.random,
    );
    this.contender = parts.group && this.#newContender(parts.group);
    const incarnation = (): number | undefined => (this.process.up ? this.process.incarnation : undefined);
    const { contender } = this;
    this.streams = new SchedulerStreams({ ...parts, master: { incarnation, deliver: (event) => this.process.deliver(event) } });
    parts.network.listen(this.address, {
      incarnation: () => (contender ? contender.incarnation && contender.incarnation + this.#disconnects : incarnation()),
      receive: (from, message, to) => {
        const id = to.slice(0, to.indexOf("@"));
        if (isAuthenticationSession(id)) this.#authentication.receive(from, id, message as AuthenticateeMessage);
        else this.process.deliver(messageReceived(from, message as MasterMessage, id));
      },
      linkBroken: (pid) => {
        if (parts.announcesRestarts) this.#announceRestarts();
        this.process.deliver({ kind: "linkBroken", pid });
      },
    });
  }

  get master(): Master | undefined {
    return this.process.core as Master | undefined;
  }

  start(): void {
    if (this.contender) this.contender.boot();
    else this.#begin();
  }

  crash(): void {
    this.contender?.crash();
    this.#termEnded();
  }

  /** Crashes partway through the effects of the next batch, and restarts `downMs` later. */
  crashMidBatch(downMs: number): void {
    this.#downMs = downMs;
    this.process.crashMidBatch();
  }

  /**
   * Sends an operator API call that changes state.
   * @param onResponse receives the status, or undefined if the master is down, has not recovered yet, or crashed during the call.
   * If the disk is full, it is called first with undefined, and again once the write is saved or definitely lost. Status 503
   * means that nothing was changed.
   */
  request(call: master.Call, onResponse: (status: number | undefined) => void): void {
    if (!this.master) return onResponse(undefined);
    if (this.process.isShortOfSpace) return onResponse(503);
    const requestId = this.#parts.random.uuid();
    this.#requests.set(requestId, (status) => {
      this.#parts.note(`operator ${JSON.stringify(call)} -> ${status}`);
      onResponse(status);
    });
    this.process.deliver({ kind: "operatorCall", requestId, call });
  }

  /**
   * Simulates a change to the --whitelist file.
   * @param hosts undefined allows all agents
   */
  whitelist(hosts: readonly string[] | undefined): void {
    this.#listed = hosts;
    this.process.deliver({ kind: "whitelistRead", hosts });
  }

  /**
   * Subscribes to the operator API's event stream.
   * @param ended called when either side closes the stream
   * @param principal the subscriber's principal
   * @returns a function that closes the stream, or undefined if the master is down
   */
  subscribe(view: OperatorView, ended: () => void, principal?: string): (() => void) | undefined {
    if (!this.master) return undefined;
    const streamId = `events-${this.process.incarnation}-${this.#subscribers.size}-${this.#parts.queue.nowMs}`;
    this.#subscribers.set(streamId, {
      view,
      viewer: new Viewer(this.master.state.flags.acls, principal),
      ended,
      isBegun: false,
    });
    this.process.deliver({ kind: "operatorSubscribed", streamId, principal });
    return () => {
      this.#endSubscriber(streamId);
      this.process.deliver({ kind: "operatorStreamClosed", streamId });
    };
  }

  #endSubscriber(streamId: string): void {
    const subscriber = this.#subscribers.get(streamId);
    this.#subscribers.delete(streamId);
    subscriber?.ended();
  }

  #sendState({ streamId, cluster }: Extract<MasterEffect, { kind: "sendState" }>): void {
    const subscriber = this.#subscribers.get(streamId);
    if (!subscriber) return;
    subscriber.isBegun = true;
    const decoder = new RecordDecoder();
    for (const piece of subscribedRecord(cluster, "protobuf"))
      for (const record of decoder.push(piece as Uint8Array).records) subscriber.view.receive(master.Event.decode(record));
  }

  #checkSubscribers(): void {
    const { master } = this;
    if (master) for (const { view, isBegun } of this.#subscribers.values()) if (isBegun) view.check(master.state);
  }

  #begin(term?: Term): void {
    if (this.contender) this.#disconnect();
    this.process.start(term);
    if (this.#listed) this.whitelist(this.#listed);
  }

  #newContender(group: Group): Contender {
    const { queue, random, note, clockRate = 1 } = this.#parts;
    const begin = (term: Term): void => this.#begin(term);
    return new Contender({ group, queue, random, clockRate, address: this.address, note, begin, end: () => this.#termEnded() });
  }

  #newAuthentication(): AuthenticationServer {
    return new AuthenticationServer({
      secrets: { credentials: new Map([[secret.principal, secret.secret]]), hmacMd5: plainDigest },
      newChallenge: () => new Uint8Array([++this.#challenges >> 8, this.#challenges]),
      send: (from, to, message) => this.#parts.network.send(`${from}@${this.address}`, to, message),
      ended: (outcome) => this.process.deliver({ kind: "authenticationEnded", ...outcome }),
    });
  }

  #disconnect(): void {
    this.#disconnects++;
    this.#parts.network.processEnded(this.address);
  }

  #termEnded(): void {
    this.process.crash();
    this.#authentication = this.#newAuthentication();
    this.#disconnect();
    const unanswered = [...this.#requests.values()];
    this.#requests.clear();
    for (const answer of unanswered) answer(undefined);
    for (const streamId of this.#subscribers.keys()) this.#endSubscriber(streamId);
    this.streams.masterEnded();
  }

  #announceRestarts(): void {
    const state = this.master?.state;
    if (!state || state.restartingAgents?.length) return;
    this.process.deliver({ kind: "restartsAnnounced", agentIds: [...state.agents.keys(), ...state.recoveredAgents.keys()] });
    this.#parts.queue.after(120_000, () => this.process.deliver({ kind: "restartsAnnounced", agentIds: [] }));
  }

  #firstEvent(recovered: ReadonlyMap<string, Uint8Array>): MasterEvent {
    const { random, flags, index } = this.#parts;
    return {
      kind: "started",
      seed: random.uint32(),
      // The grace period of the frameworks is over, so that the run can settle.
      recovered: this.#parts.adoptsRegistry ? adoptedRegistry(recovered, [], Number.MIN_SAFE_INTEGER) : recovered,
      masterInfo: {
        id: random.uuid(),
        ip: 16_777_343 + index * 0x100_0000,
        port: 5050,
        pid: this.pid,
        hostname: "localhost",
        version: "1.12.0",
      },
      flags: { ...defaultMasterFlags, ...flags },
    };
  }

  #reply({ requestId, status, body = "" }: Extract<MasterEffect, { kind: "reply" }>): void {
    const answer = this.#requests.get(requestId);
    if (!answer) return this.streams.reply(requestId, status, body);
    this.#requests.delete(requestId);
    answer(status);
  }

  #perform(effect: MasterEffect): void {
    const { network } = this.#parts;
    if (effect.kind !== "log") this.#parts.acts?.(this);
    switch (effect.kind) {
      case "send":
        return network.send(`${effect.from ?? "master"}@${this.address}`, effect.to, effect.message);
      case "link":
        return network.link(this.address, effect.to);
      case "unlink":
        return network.unlink(this.address, effect.to);
      case "sendEvent":
        return this.streams.sendEvent(effect.streamId, effect.event);
      case "closeStream":
        this.#endSubscriber(effect.streamId);
        return this.streams.closeStream(effect.streamId);
      case "sendState":
        return this.#sendState(effect);
      case "publish":
        for (const { view, viewer, isBegun } of this.#subscribers.values()) {
          const event = isBegun ? visibleEvent(viewer, effect) : undefined;
          if (event) view.receive(event);
        }
        return;
      case "reply":
        return this.#reply(effect);
      case "exit":
        throw new InvariantError(`the master tried to exit: ${effect.message}`);
      case "log":
        return this.#parts.note(`${this.process.name} ${effect.level}: ${effect.message}`);
      case "logPeer":
        return this.#parts.note(`${this.process.name} warn: ${effect.message}`);
      case "authenticate":
        return this.#authentication.begin(effect);
      case "endAuthentication":
        return this.#authentication.end(effect.number);
      case "persist":
      case "setTimer":
      case "clearTimer":
        throw new InvariantError(`${effect.kind} must be handled by the driver`);
      default:
        return unreachable(effect);
    }
  }
}
