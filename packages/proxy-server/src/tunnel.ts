/** Long-lived connections: plain TCP, WebSockets after their handshake, and the idle timeout of event streams. */
import type { Socket } from "node:net";
import { allows } from "./access/address-rules.ts";
import { connections, Dialer } from "./dialer.ts";
import type { Client } from "./clients.ts";
import type { ProxyContext } from "./proxy-context.ts";
import { type Balancer, timeoutMsOf } from "./routing/balancer.ts";
import { Traffic } from "./traffic.ts";

/** Keep-alive probes detect a peer that vanished, and keep the state of firewalls alive. */
const probeAfterMs = 60_000;

/** During a shutdown, a tunnel or an event stream is closed once it has been idle for this long. */
const stoppingIdleMs = 1_000;

interface EventStream {
  setStallTimeout(timeoutMs: number): void;
}

export class Tunnels {
  /** The open connections of TCP ports. */
  tcpConnections = 0;
  readonly #context: ProxyContext;
  /** The sockets to the instances. */
  readonly #open = new Set<Socket>();
  readonly #eventStreams = new Set<EventStream>();

  constructor(context: ProxyContext) {
    this.#context = context;
  }

  /** Connects the client of a TCP port to an instance. */
  accept(socket: Socket, client: Client, balancer: Balancer, localPort: number): void {
    const traffic = new Traffic(client.address, "TCP");
    traffic.route = balancer.primary;
    if (!traffic.route || !allows(traffic.route.rule, client.address)) {
      traffic.reason = traffic.route ? "address_denied" : "no_route";
      socket.destroy();
      return this.#context.record(traffic);
    }
    const dialer = new Dialer(
      balancer,
      this.#context.limits,
      traffic,
      {
        connector: connections,
        onConnected: (connection) => this.join(socket, connection.detach(), traffic),
        onDialFailed: (reason) => {
          traffic.reason = reason;
          socket.destroy();
        },
      },
      balancer.affinityOf(client.address),
      balancer.offsetOf(localPort),
    );
    this.tcpConnections++;
    socket.once("close", () => {
      this.tcpConnections--;
      dialer.cancel();
      this.#context.record(traffic);
    });
    dialer.dial("tunnel");
  }

  /** Copies data in both directions, with backpressure. Each direction ends separately, and an error ends both. */
  join(client: Socket, instance: Socket, traffic: Traffic): void {
    traffic.isLongLived = true;
    this.#open.add(instance);
    instance.once("close", () => this.#open.delete(instance));
    copy(client, instance, (chunk) => (traffic.bytesIn += chunk.length));
    copy(instance, client, (chunk) => (traffic.bytesOut += chunk.length));
    const { isStopping, limits } = this.#context;
    const timeoutMs = timeoutMsOf(traffic.route?.rule) ?? limits.tunnelTimeoutMs;
    const close = (): void => {
      client.destroy();
      instance.destroy();
    };
    instance.setTimeout(isStopping ? stoppingIdleMs : timeoutMs, close);
    // The client may still have data to read after the instance has closed.
    client.setTimeout(timeoutMs, close);
  }

  /** An event stream never finishes, so a shutdown would otherwise wait for its full timeout with all ports closed. */
  addEventStream(stream: EventStream): void {
    this.#eventStreams.add(stream);
    if (this.#context.isStopping) stream.setStallTimeout(stoppingIdleMs);
  }

  removeEventStream(stream: EventStream): void {
    this.#eventStreams.delete(stream);
  }

  stop(): void {
    for (const stream of this.#eventStreams) stream.setStallTimeout(stoppingIdleMs);
    for (const socket of this.#open) socket.setTimeout(stoppingIdleMs);
  }
}

function copy(from: Socket, to: Socket, count: (chunk: Buffer) => void): void {
  from.allowHalfOpen = true;
  from.setKeepAlive(true, probeAfterMs);
  from.on("data", count).pipe(to);
  from.once("close", () => {
    if (from.readableEnded && from.writableFinished) return;
    // A reset tells the peer that the data is incomplete. Node.js cannot reset a TLS socket, or one that is being shut down.
    if (to.destroyed || to.writableEnded || "encrypted" in to) to.destroy();
    else to.resetAndDestroy();
  });
}
