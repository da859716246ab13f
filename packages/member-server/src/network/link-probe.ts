import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import type { LinkReport } from "@mesolite/api";
import { linkEcho } from "@mesolite/service";

/** A round tests the next machines in the list, so its cost does not grow with the cluster. */
const peersPerRound = 16;
const ticksPerRound = 10;
/** WireGuard repeats a handshake after 5 seconds, and replaces the session with a peer that has restarted after 15. */
const maxAttempts = 18;
/** Beyond this, the oldest failures are forgotten until their next turn. */
const maxAwaited = 64;
const { request, response } = linkEcho;

export interface ProbeEnd {
  readonly name: string;
  /** The machine's gateway address. */
  readonly address: string;
  readonly port: number;
}

/** Tests the link by exchanging datagrams with the member daemons of other machines. */
export class LinkProbe {
  #own: ProbeEnd | undefined;
  #socket: Socket | undefined;
  /** By address, in the order of their next turns. */
  #peers = new Map<string, ProbeEnd>();
  /** The number of unanswered requests, by address. */
  readonly #awaited = new Map<string, number>();
  /** The awaited addresses that have had no result since they became peers. */
  readonly #untested = new Set<string>();
  #ticks = 0;

  get isListening(): boolean {
    return this.#socket !== undefined;
  }

  result(): Pick<LinkReport, "isTested" | "unreachable"> {
    const failed = [...this.#awaited].filter(([, attempts]) => attempts > maxAttempts);
    return {
      isTested: this.isListening && this.#untested.size === 0,
      unreachable: failed.flatMap(([address]) => this.#peers.get(address)?.name ?? []),
    };
  }

  /** @param ends all machines in the cluster's order, including the one named `name` */
  follow(name: string, ends: readonly ProbeEnd[]): void {
    const index = ends.findIndex((end) => end.name === name);
    if (ends[index]?.address !== this.#own?.address) this.close();
    this.#own = ends[index];
    const others = new Map([...ends.slice(index + 1), ...ends.slice(0, Math.max(0, index))].map((end) => [end.address, end]));
    for (const [address, peer] of this.#peers) {
      if (others.get(address)?.name === peer.name) continue;
      this.#peers.delete(address);
      this.#forget(address);
    }
    const added = [...others.keys()].slice(0, peersPerRound).filter((address) => !this.#peers.has(address));
    this.#peers = new Map([...this.#peers, ...others]);
    for (const address of added) {
      this.#untested.add(address);
      this.#await(address);
    }
  }

  /** Call it once per second. @throws if the socket cannot be opened */
  async tick(): Promise<void> {
    const socket = (this.#socket ??= this.#own && (await this.#listen(this.#own)));
    if (!socket) return;
    if (this.#ticks++ % ticksPerRound === 0)
      for (const [address, peer] of [...this.#peers].slice(0, peersPerRound)) {
        this.#peers.delete(address);
        this.#peers.set(address, peer);
        this.#await(address);
      }
    for (const [address, attempts] of this.#awaited) {
      this.#awaited.set(address, attempts + 1);
      if (attempts >= maxAttempts) this.#untested.delete(address);
      this.#send(request, address);
    }
  }

  /** `follow` starts the test again. */
  close(): void {
    this.#socket?.close();
    this.#socket = this.#own = undefined;
    for (const collection of [this.#peers, this.#awaited, this.#untested]) collection.clear();
  }

  #await(address: string): void {
    this.#awaited.set(address, this.#awaited.get(address) ?? 0);
    const [oldest] = this.#awaited.keys();
    if (oldest !== undefined && this.#awaited.size > maxAwaited) this.#forget(oldest);
  }

  #forget(address: string): void {
    this.#awaited.delete(address);
    this.#untested.delete(address);
  }

  /** A datagram that cannot be sent counts as unanswered. */
  #send(message: string, address: string, port?: number): void {
    const peer = this.#peers.get(address);
    if (peer) this.#socket?.send(message, port || peer.port, address, () => {});
  }

  /** @returns undefined until the DNS server has given the address to the bridge */
  async #listen({ address, port }: ProbeEnd): Promise<Socket | undefined> {
    const socket = createSocket("udp4", (message, sender) => {
      if (String(message) === request) this.#send(response, sender.address, sender.port);
      else if (String(message) === response) this.#forget(sender.address);
    });
    try {
      await once(socket.bind(port, address), "listening");
    } catch (error) {
      socket.close();
      if ((error as NodeJS.ErrnoException).code === "EADDRNOTAVAIL") return undefined;
      throw error;
    }
    socket.setTTL(1); // If the route to the link is missing, the datagram ends at the first router.
    return socket.on("error", () => {});
  }
}
