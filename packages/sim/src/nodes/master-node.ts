import { InvariantError, type Random, unreachable } from "@mesolite/base";
import { type AuthenticateeMessage, AuthenticationServer, isAuthenticationSession, Viewer } from "@mesolite/http-api";
import {
  defaultMasterFlags,
  Master,
  type MasterEffect,
  type MasterEvent,
  type MasterFlags,
  type MasterMessage,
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
  /** Called after every step, with the event that it handled. */
  readonly observe: (node: MasterNode, event: MasterEvent) => void;
  /** A framework got a status update. */
  readonly told: (status: TaskStatus) => void;
  readonly note: (text: string) => void;
  readonly slowness: Slowness;
  /** See {@link SimulatedProcess}. */
  readonly clockRate?: number | undefined;
  readonly before?: ((event: MasterEvent, node: MasterNode) => void) | undefined;
  /** Each on a host of its own. */
  readonly index: number;
  /** With whom it contends for leadership; absent: it stands alone. */
  readonly group?: Group | undefined;
  /** Called before each effect that others can see. */
  readonly acts?: ((node: MasterNode) => void) | undefined;
}

interface Subscriber {
  readonly view: OperatorView;
  readonly viewer: Viewer;
  readonly ended: () => void;
  /** It has had the state. */
  isBegun: boolean;
}

/** A master of the simulated cluster, with the HTTP streams of its frameworks, and of those who follow its events. */
export class MasterNode {
  readonly address: string;
  readonly pid: string;
  /** One term of leadership, where there is a group. */
  readonly process: SimulatedProcess<MasterEvent, MasterEffect>;
  readonly streams: SchedulerStreams;
  readonly contender: Contender | undefined;
  readonly #parts: MasterNodeParts;
  /** In the file of --whitelist: each term begins with reading it. Absent: no such flag. */
  #listed: readonly string[] | undefined;
  readonly #requests = new Map<string, (status: number | undefined) => void>();
  readonly #subscribers = new Map<string, Subscriber>();
  /** Of one term. */
  #authentication: AuthenticationServer;
  #challenges = 0;
  /** Those that have ended: connections end with them. */
  #terms = 0;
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
      incarnation: () => (contender ? contender.incarnation && contender.incarnation + this.#terms : incarnation()),
      receive: (from, message, to) => {
        const id = to.slice(0, to.indexOf("@"));
        if (isAuthenticationSession(id)) this.#authentication.receive(from, id, message as AuthenticateeMessage);
        else this.process.deliver({ kind: "messageReceived", from, message: message as MasterMessage });
      },
      linkBroken: (pid) => this.process.deliver({ kind: "linkBroken", pid }),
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

  /** Crashes among the effects of its next batch, and starts again `downMs` later. */
  crashMidBatch(downMs: number): void {
    this.#downMs = downMs;
    this.process.crashMidBatch();
  }

  /**
   * A write of an operator.
   * @param answered gets the status; undefined when the master was down, had not read its state yet, or crashed over it, and also when its
   * disk is full: then it is called once more when the write is saved after all, or never will be. 503: nothing happened.
   */
  request(call: master.Call, answered: (status: number | undefined) => void): void {
    if (!this.master) return answered(undefined);
    if (this.process.isShortOfSpace) return answered(503);
    const requestId = this.#parts.random.uuid();
    this.#requests.set(requestId, (status) => {
      this.#parts.note(`operator ${JSON.stringify(call)} -> ${status}`);
      answered(status);
    });
    this.process.deliver({ kind: "operatorCall", requestId, call });
  }

  /** The file of --whitelist has changed. @param hosts absent: all agents may be offered */
  whitelist(hosts: readonly string[] | undefined): void {
    this.#listed = hosts;
    this.process.deliver({ kind: "whitelistRead", hosts });
  }

  /**
   * SUBSCRIBE of the operator API.
   * @param ended called when the stream has ended, whoever ended it
   * @param principal who subscribes
   * @returns what ends it; undefined when the master is down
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
      for (const record of decoder.push(piece as Uint8Array).records) subscriber.view.hear(master.Event.decode(record));
  }

  #checkSubscribers(): void {
    const { master } = this;
    if (master) for (const { view, isBegun } of this.#subscribers.values()) if (isBegun) view.check(master.state);
  }

  #begin(term?: Term): void {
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

  #termEnded(): void {
    this.process.crash();
    this.#authentication = this.#newAuthentication();
    this.#terms++;
    this.#parts.network.processEnded(this.address);
    const unanswered = [...this.#requests.values()];
    this.#requests.clear();
    for (const answer of unanswered) answer(undefined);
    for (const streamId of this.#subscribers.keys()) this.#endSubscriber(streamId);
    this.streams.masterEnded();
  }

  #firstEvent(recovered: ReadonlyMap<string, Uint8Array>): MasterEvent {
    const { random, flags, index } = this.#parts;
    return {
      kind: "started",
      seed: random.uint32(),
      recovered,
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
          if (event) view.hear(event);
        }
        return;
      case "reply":
        return this.#reply(effect);
      case "exit":
        throw new InvariantError(`the master wants to end: ${effect.message}`);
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
        throw new InvariantError(`${effect.kind} is the driver's`);
      default:
        return unreachable(effect);
    }
  }
}
