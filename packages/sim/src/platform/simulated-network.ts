import type { Random } from "@mesolite/base";
import type { EventQueue } from "./event-queue.ts";
import { type Healing, Partitions } from "./partitions.ts";

/** A process that listens on an address. */
export interface Peer {
  /** Messages between processes on the same machine are never lost, delayed or duplicated, but their connections can break. */
  readonly machine?: string;
  /** Messages to and from this peer are never duplicated, because its protocol does not retry non-idempotent calls. */
  readonly neverDoubles?: boolean;
  /** Changes when the process restarts; undefined while it is down. */
  incarnation(): number | undefined;
  receive(from: string, message: unknown, to: string): void;
  linkBroken(pid: string): void;
}

export interface NetworkFaults {
  /** Probability that one message is lost. */
  loss: number;
  /** The probability that a message is delayed, and the maximum delay. */
  late: number;
  lateMs: number;
  /** Probability that a message arrives twice. */
  duplicate: number;
}

/**
 * Messages that the network never duplicates. Real TCP does not duplicate messages, so a simulated duplicate stands for a retry
 * by the sender, and these messages are never retried. The master would mistake a duplicate ExitedExecutorMessage for the exit of
 * a later executor with the same ID.
 */
const neverDuplicated = new Set(["mesos.internal.ExitedExecutorMessage"]);

/** The minimum time after which a connection attempt across a partition fails. The maximum is twice this time. */
const connectTimeoutMs = 5_000;

/**
 * Simulates libprocess messaging between addresses (`ip:port`). Messages between two processes stay in order while their link is
 * up, but can be lost, delayed or duplicated. When a process exits, its links break and its peers are notified. Messages to a
 * process that is down are lost. A message that is in flight when a link breaks may still arrive, after later messages on a new
 * connection.
 */
export class SimulatedNetwork {
  readonly faults: NetworkFaults = { loss: 0, late: 0, lateMs: 0, duplicate: 0 };
  /** Called for every message that is sent, including those that get lost. */
  onSend: (from: string, to: string, message: unknown) => void = () => {};
  readonly counts = { sent: 0, lost: 0, late: 0, duplicated: 0, reordered: 0, brokenLinks: 0 };
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #peers = new Map<string, Peer>();
  readonly #lastArrivalMs = new Map<string, number>();
  /** The sequence number of the newest delivered message in each direction, used to detect reordering. */
  readonly #newestArrived = new Map<string, number>();
  readonly #partitions: Partitions;
  readonly #links: Link[] = [];
  /** Pending connection attempts across a partition. */
  readonly #attempts = new Set<Attempt>();

  constructor(queue: EventQueue, random: Random) {
    this.#queue = queue;
    this.#random = random;
    this.#partitions = new Partitions(queue);
  }

  listen(address: string, peer: Peer): void {
    this.#peers.set(address, peer);
  }

  send(fromPid: string, toPid: string, message: unknown): void {
    const number = this.counts.sent++;
    this.onSend(fromPid, toPid, message);
    const [from, to] = [addressOf(fromPid), addressOf(toPid)];
    const peer = this.#peers.get(to);
    const connection = this.#connection(from, to);
    const incarnation = connection ? connection.peerIncarnation : peer?.incarnation();
    const isLocal = this.#isLocal(from, to);
    const isExact = peer?.neverDoubles === true || this.#peers.get(from)?.neverDoubles === true;
    if (!peer || incarnation === undefined || (!isLocal && this.#random.chance(this.faults.loss))) {
      this.counts.lost++;
      return;
    }
    const arrive = (): void => {
      if (peer.incarnation() !== incarnation) return;
      this.#noteOrder(from, to, number);
      peer.receive(fromPid, message, toPid);
    };
    const deliver = (): void => {
      this.#queue.at(this.#arrivalMs(from, to), arrive);
      if (isLocal || isExact || !this.#random.chance(this.faults.duplicate) || isNeverDuplicated(message)) return;
      this.counts.duplicated++;
      this.#queue.at(this.#arrivalMs(from, to), arrive);
    };
    if (!this.#partitions.isCut(from, to)) return deliver();
    const deadlineMs = connection ? Infinity : this.#queue.nowMs + 2 * connectTimeoutMs;
    this.#partitions.hold(from, to, () => this.#queue.nowMs < deadlineMs && deliver());
  }

  /**
   * Simulates a message that is delayed in the network for so long that its sender times out and retries.
   * @returns a function that delivers the message, provided that the recipient has not restarted
   */
  straggler(fromPid: string, toPid: string, message: unknown): () => void {
    const peer = this.#peers.get(addressOf(toPid));
    const incarnation = peer?.incarnation();
    return () => {
      if (incarnation !== undefined && peer?.incarnation() === incarnation) peer.receive(fromPid, message, toPid);
    };
  }

  /**
   * Returns the connection on which `from` sends to `to`. The peer may have exited unnoticed, in which case messages are lost.
   */
  #connection(from: string, to: string): Link | undefined {
    const self = this.#peers.get(from)?.incarnation();
    return this.#links.findLast((l) => l.from === from && l.incarnation === self && addressOf(l.pid) === to);
  }

  /** Links the process at `from` to a peer, so that it is notified when the peer exits. */
  link(from: string, toPid: string): void {
    const to = addressOf(toPid);
    const self = this.#peers.get(from)?.incarnation();
    if (self === undefined) return;
    if (this.#isCutEitherWay(from, to)) return this.#connectLater(from, self, toPid);
    const other = this.#peers.get(to)?.incarnation();
    if (other === undefined) return this.#break(from, self, toPid);
    const known = this.#links.some(
      (l) => l.from === from && l.incarnation === self && l.pid === toPid && l.peerIncarnation === other,
    );
    if (!known) this.#links.push({ from, incarnation: self, pid: toPid, peerIncarnation: other });
  }

  /** Returns whether a link exists and is not known to be broken. */
  isLinked(from: string, toPid: string): boolean {
    return this.#connection(from, addressOf(toPid)) !== undefined;
  }

  unlink(from: string, toPid: string): void {
    this.#drop((link) => link.from === from && link.pid === toPid);
  }

  /** Breaks all links to the process at `address`, which has exited. Partitioned peers are notified when the partition heals. */
  processEnded(address: string): void {
    const ended = this.#drop((l) => addressOf(l.pid) === address && !this.#partitions.isCut(address, l.from));
    for (const link of ended) this.#break(link.from, link.incarnation, link.pid);
    this.#drop((link) => link.from === address);
  }

  /** Returns whether the last in-flight message from `from` to `to` needs more than `ms` to arrive. */
  isLate(from: string, to: string, ms: number): boolean {
    return (this.#lastArrivalMs.get(`${from} ${to}`) ?? 0) > this.#queue.nowMs + ms;
  }

  /**
   * Resets one link, if there is one. It prefers a link with messages in flight, so that later messages can overtake them.
   * @param address prefer a link of this peer
   */
  breakOneLink(address?: string): void {
    const of = this.#links.filter(({ from, pid }) => from === address || addressOf(pid) === address);
    const links = of.length > 0 ? of : this.#links;
    if (links.length === 0) return;
    const isBusy = (link: Link): boolean =>
      directionsOf(link).some((direction) => (this.#lastArrivalMs.get(direction) ?? 0) > this.#queue.nowMs);
    const busy = links.filter(isBusy);
    const link = this.#random.pick(busy.length > 0 ? busy : links);
    this.#links.splice(this.#links.indexOf(link), 1);
    this.#break(link.from, link.incarnation, link.pid);
    for (const direction of directionsOf(link)) this.#lastArrivalMs.delete(direction);
  }

  /**
   * Breaks all links. Call this after a period of message loss, so that both sides of each link reconcile their state. Real TCP
   * never loses data without also breaking the connection.
   */
  breakAllLinks(): void {
    for (const link of this.#drop(() => true)) this.#break(link.from, link.incarnation, link.pid);
    this.#fail(() => true);
  }

  /** Blocks all traffic from `from` to `to`. The reverse direction is a separate partition. */
  cut(from: string, to: string): void {
    this.#partitions.cut(from, to);
  }

  /** Heals a partition. Links to processes that exited in the meantime always break. */
  heal(from: string, to: string, healing: Healing): void {
    if (!this.#partitions.isCut(from, to)) return;
    this.#partitions.heal(from, to, healing);
    const isBetween = ({ from: a, pid }: Attempt): boolean =>
      (a === from && addressOf(pid) === to) || (a === to && addressOf(pid) === from);
    const isStale = (link: Link): boolean => this.#peers.get(addressOf(link.pid))?.incarnation() !== link.peerIncarnation;
    const broken = this.#drop((link) => isBetween(link) && (healing === "breaks" || isStale(link)));
    for (const link of broken) this.#break(link.from, link.incarnation, link.pid);
    if (healing === "breaks") this.#fail(isBetween);
  }

  #isCutEitherWay(a: string, b: string): boolean {
    return this.#partitions.isCut(a, b) || this.#partitions.isCut(b, a);
  }

  #connectLater(from: string, incarnation: number, toPid: string): void {
    const attempt: Attempt = { from, incarnation, pid: toPid };
    this.#attempts.add(attempt);
    this.#queue.after(connectTimeoutMs + this.#random.int(connectTimeoutMs), () => {
      if (!this.#attempts.delete(attempt) || this.#peers.get(from)?.incarnation() !== incarnation) return;
      if (this.#isCutEitherWay(from, addressOf(toPid))) this.#break(from, incarnation, toPid);
      else this.link(from, toPid);
    });
  }

  #fail(matches: (attempt: Attempt) => boolean): void {
    for (const attempt of this.#attempts) {
      if (!matches(attempt)) continue;
      this.#attempts.delete(attempt);
      this.#break(attempt.from, attempt.incarnation, attempt.pid);
    }
  }

  #break(from: string, incarnation: number, pid: string): void {
    this.counts.brokenLinks++;
    this.#queue.after(1 + this.#random.int(50), () => {
      const peer = this.#peers.get(from);
      if (peer?.incarnation() === incarnation) peer.linkBroken(pid);
    });
  }

  #arrivalMs(from: string, to: string): number {
    const late = !this.#isLocal(from, to) && this.#random.chance(this.faults.late);
    if (late) this.counts.late++;
    const delayMs = 1 + this.#random.int(4) + (late ? this.#random.int(this.faults.lateMs) : 0);
    const key = `${from} ${to}`;
    const atMs = Math.max(this.#queue.nowMs + delayMs, this.#lastArrivalMs.get(key) ?? 0);
    this.#lastArrivalMs.set(key, atMs);
    return atMs;
  }

  #isLocal(from: string, to: string): boolean {
    const machine = this.#peers.get(from)?.machine;
    return machine !== undefined && machine === this.#peers.get(to)?.machine;
  }

  #noteOrder(from: string, to: string, number: number): void {
    const key = `${from} ${to}`;
    const newest = this.#newestArrived.get(key) ?? -1;
    if (number < newest) this.counts.reordered++;
    else this.#newestArrived.set(key, number);
  }

  #drop(matches: (link: Link) => boolean): Link[] {
    const dropped = this.#links.filter(matches);
    const kept = this.#links.filter((link) => !matches(link));
    this.#links.splice(0, this.#links.length, ...kept);
    return dropped;
  }
}

interface Attempt {
  readonly from: string;
  readonly incarnation: number;
  readonly pid: string;
}

interface Link extends Attempt {
  readonly peerIncarnation: number;
}

function directionsOf({ from, pid }: Link): readonly string[] {
  const to = addressOf(pid);
  return [`${from} ${to}`, `${to} ${from}`];
}

/** Returns `127.0.0.1:5050` for `master@127.0.0.1:5050`. */
export function addressOf(pid: string): string {
  return pid.slice(pid.indexOf("@") + 1);
}

function isNeverDuplicated(message: unknown): boolean {
  return neverDuplicated.has((message as { readonly name?: string }).name ?? "");
}
