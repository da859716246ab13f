/** Relays UDP. A session is the traffic between one port of a client and one socket of the proxy, and has its own socket to an instance. */
import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import type { ServiceEndpoint } from "@mesolite/api";
import type { ProxyContext } from "../proxy-context.ts";
import type { Balancer, Instance } from "../routing/balancer.ts";
import { Traffic } from "../traffic.ts";

/** A draining instance gets this long to reply to its last datagram. */
const replyTimeMs = 1_000;
/** An instance that has refused a datagram is avoided for this long. Linux reports only one refusal a second, so earlier retries would be lost. */
const avoidMs = 1_500;
/** The limit for the datagrams that wait in one socket, and for the bytes that wait in all new sessions. */
const maxQueued = 64;
const maxWaitingBytes = 4 * 2 ** 20;
/** A session keeps its last datagram up to this size until a reply arrives, to send it elsewhere if the instance refuses it. */
const maxRepeatedBytes = 2_048;
const maxAttempts = 3;

/** Where a datagram has arrived. */
export interface Arrival {
  readonly balancer: Balancer;
  readonly socket: Socket;
  readonly port: number;
  readonly client: RemoteInfo;
}

interface Session extends Arrival {
  readonly instance: Instance;
  readonly upstream: Socket;
  readonly traffic: Traffic;
  timer: NodeJS.Timeout;
  /** Undefined once `upstream` is connected. */
  waiting: Buffer[] | undefined;
  unanswered: Buffer | undefined;
}

export class UdpSessions {
  size = 0;
  droppedDatagrams = 0;
  evictions = 0;
  readonly #context: ProxyContext;
  /** The current session of each client of a socket. */
  readonly #current = new WeakMap<Socket, Map<string, Session>>();
  /** Least recently used first. Includes the replaced sessions, which only wait for replies. */
  readonly #byBalancer = new Map<Balancer, Set<Session>>();
  /** By endpoint ID. */
  readonly #uses = new Map<string, { sessions: number; sentAtMs: number }>();
  readonly #avoidedUntilMs = new WeakMap<Instance, number>();
  #waitingBytes = 0;

  constructor(context: ProxyContext) {
    this.#context = context;
  }

  receive(arrival: Arrival, datagram: Buffer, attempt = 1): void {
    const session = arrival.client.port > 0 && !this.#context.isStopping ? this.#sessionFor(arrival, attempt) : undefined;
    if (!session) return void this.droppedDatagrams++;
    const { waiting, traffic, instance } = session;
    this.#touch(session);
    this.#uses.get(instance.endpoint.id)!.sentAtMs = performance.now();
    traffic.bytesIn += datagram.length;
    session.unanswered = datagram.length <= maxRepeatedBytes ? datagram : undefined;
    if (!waiting) return this.#send(session.upstream, datagram);
    if (waiting.length >= maxQueued || this.#waitingBytes >= maxWaitingBytes) return void this.droppedDatagrams++;
    waiting.push(datagram);
    this.#waitingBytes += datagram.length;
  }

  isBusy({ id }: ServiceEndpoint): boolean {
    return performance.now() < (this.#uses.get(id)?.sentAtMs ?? -Infinity) + replyTimeMs;
  }

  stop(): void {
    for (const sessions of this.#byBalancer.values()) for (const session of sessions) this.#close(session);
  }

  #sessionFor(arrival: Arrival, attempt: number): Session | undefined {
    const known = this.#current.get(arrival.socket)?.get(keyOf(arrival));
    if (known && arrival.balancer.serves(known.instance)) return known;
    const instance = this.#pick(arrival);
    if (!instance || (instance.endpoint.networks && this.#context.limits.awaitsMarathon())) return undefined;
    if (known?.instance.endpoint.id === instance.endpoint.id && known.instance.port === instance.port) return known;
    if (known) {
      clearTimeout(known.timer);
      known.timer = setTimeout(() => this.#close(known), replyTimeMs);
    }
    return this.#open(arrival, instance, attempt);
  }

  #pick({ balancer, client }: Arrival): Instance | undefined {
    const nowMs = performance.now();
    const isUsable = (instance: Instance): boolean => (this.#avoidedUntilMs.get(instance) ?? 0) <= nowMs;
    const next = balancer.pick(nowMs, [], balancer.affinityOf(client.address));
    return next && isUsable(next) ? next : (balancer.instances.find(isUsable) ?? balancer.pickStandby([]) ?? next);
  }

  #open({ balancer, socket, port, client }: Arrival, instance: Instance, attempt: number): Session {
    const { maxUdpSessions, udpTimeoutMs } = this.#context.limits;
    if (this.size >= maxUdpSessions) this.#evict();
    const { host, endpoint, claim } = instance;
    const target = { ...instance, port: instance.port + balancer.offsetOf(port) };
    const upstream = createSocket(host.includes(":") ? "udp6" : "udp4");
    const traffic = Object.assign(new Traffic(client.address, "UDP"), { instance: target, attempts: attempt, isLongLived: true });
    const timer = setTimeout(() => this.#close(session), udpTimeoutMs);
    const session: Session = {
      balancer,
      socket,
      port,
      client,
      instance,
      upstream,
      traffic,
      timer,
      waiting: [],
      unanswered: undefined,
    };
    const use = this.#uses.get(endpoint.id) ?? { sessions: 0, sentAtMs: 0 };
    use.sessions++;
    this.size++;
    this.#uses.set(endpoint.id, use);
    this.#current.set(socket, (this.#current.get(socket) ?? new Map<string, Session>()).set(keyOf(session), session));
    this.#byBalancer.set(balancer, (this.#byBalancer.get(balancer) ?? new Set<Session>()).add(session));

    upstream.on("error", (error) => this.#onError(session, error));
    upstream.on("message", (reply) => {
      session.unanswered = undefined;
      traffic.bytesOut += reply.length;
      this.#touch(session);
      this.#send(socket, reply, client);
    });
    upstream.once("connect", () => this.#takeWaiting(session).forEach((datagram) => this.#send(upstream, datagram)));
    // Isolation lets this source through, so it is only for an address that the agent has leased to the instance.
    upstream.bind(0, endpoint.networks && claim.service.sourceFor(host), () => upstream.connect(target.port, host));
    return session;
  }

  #onError(session: Session, { code, message }: NodeJS.ErrnoException): void {
    if (code === "EMSGSIZE") return; // The kernel has learned a smaller MTU, and fragments the next datagram.
    const { traffic, instance, unanswered, balancer } = session;
    traffic.reason = "connect_failed";
    traffic.error = code ?? message;
    this.#close(session);
    // Most ports of a range are closed at any time, so a refusal says nothing about the instance.
    if (balancer.isRange) return;
    this.#avoidedUntilMs.set(instance, performance.now() + avoidMs);
    const hasOther = balancer.instances.length > 1 || balancer.pickStandby([]) !== undefined;
    if (unanswered && hasOther && traffic.attempts < maxAttempts) this.receive(session, unanswered, traffic.attempts + 1);
  }

  #send(socket: Socket, datagram: Buffer, to?: RemoteInfo): void {
    try {
      if (socket.getSendQueueCount() >= maxQueued) this.droppedDatagrams++;
      else if (to) socket.send(datagram, to.port, to.address);
      else socket.send(datagram);
    } catch {
      this.droppedDatagrams++; // The service has released the port.
    }
  }

  #takeWaiting(session: Session): readonly Buffer[] {
    const { waiting = [] } = session;
    session.waiting = undefined;
    for (const { length } of waiting) this.#waitingBytes -= length;
    return waiting;
  }

  #touch(session: Session): void {
    const sessions = this.#byBalancer.get(session.balancer)!;
    sessions.delete(session);
    sessions.add(session);
    session.timer.refresh();
  }

  /** Takes from the listener with the most sessions, so that a flood on one port does not end the sessions of the others. */
  #evict(): void {
    const [oldest] = [...this.#byBalancer.values()].reduce((most, next) => (next.size > most.size ? next : most));
    this.evictions++;
    this.#close(oldest!);
  }

  #close(session: Session): void {
    const {
      balancer,
      socket,
      instance: { endpoint },
    } = session;
    const sessions = this.#byBalancer.get(balancer);
    if (!sessions?.delete(session)) return;
    if (sessions.size === 0) this.#byBalancer.delete(balancer);
    if (--this.#uses.get(endpoint.id)!.sessions === 0) this.#uses.delete(endpoint.id);
    const current = this.#current.get(socket)!;
    if (current.get(keyOf(session)) === session) current.delete(keyOf(session));
    this.size--;
    this.droppedDatagrams += this.#takeWaiting(session).length;
    clearTimeout(session.timer);
    session.upstream.close();
    this.#context.record(session.traffic);
  }
}

function keyOf({ client }: Arrival): string {
  return `${client.port} ${client.address}`;
}
