import { Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";
import { handleOf, listenOnHandle, type SocketHandle, stopReceiving } from "../node-internals.ts";
import { canMakeExclusive, makeExclusive } from "./make-exclusive.ts";

export interface ListenAddress {
  readonly host: string | undefined;
  readonly port: number;
  /** A UDP socket must have been created with the same value. */
  readonly ipv6Only?: boolean;
  /** Fails instead of waiting if the previous process has the port on an overlapping address. For a caller that retries. */
  readonly failsIfInUse?: boolean;
}

export interface ListeningSocket {
  readonly port: number;
  /** Frees the port immediately, and leaves established connections open. May be called repeatedly. */
  close(): void;
}

/** `key` is `PROTOCOL PORT HOST IPV6_ONLY`. Without a handle, the next process binds the address when this one has closed it. */
export interface OfferedSocket {
  readonly key: string;
  readonly handle: SocketHandle | undefined;
}

interface Entry extends ListeningSocket {
  readonly key: string;
  readonly socket: Server | UdpSocket;
  readonly address: ListenAddress;
}

const backlog = 4096;
/** Starting or closing this many sockets takes a few milliseconds. */
const socketsPerTurn = 200;

/** The TCP and UDP ports of a daemon. A port that the previous process still serves is only reserved until `takeOver`. */
export class ListeningSockets {
  readonly #open = new Set<Entry>();
  readonly #reserved = new Set<Entry>();
  readonly #inherited = new Map<string, SocketHandle | undefined>();

  /** @throws the unmodified listen error */
  async listen(socket: Server | UdpSocket, address: ListenAddress): Promise<ListeningSocket> {
    const prefixOf = (port: number): string => `${socket instanceof UdpSocket ? "udp" : "tcp"} ${port} `;
    const keyOf = (port: number): string => `${prefixOf(port)}${address.host ?? ""} ${address.ipv6Only ?? false}`;
    let { port } = address;
    let entries = this.#reserved;
    try {
      if (!this.#inherited.has(keyOf(port))) [port, entries] = [await bind(socket, address), this.#open];
    } catch (error) {
      const mayWait = (error as NodeJS.ErrnoException).code === "EADDRINUSE" && !address.failsIfInUse;
      const isUnclaimed = (key: string): boolean => ![...this.#reserved].some((one) => one.key === key);
      if (!mayWait || ![...this.#inherited.keys()].some((key) => key.startsWith(prefixOf(port)) && isUnclaimed(key))) {
        socket.close();
        throw error;
      }
    }
    const close = (): void => {
      if (this.#open.delete(entry) || this.#reserved.delete(entry)) socket.close();
    };
    const entry: Entry = { key: keyOf(port), socket, address, port, close };
    entries.add(entry);
    return entry;
  }

  *offer(): Generator<OfferedSocket> {
    for (const entry of this.#open) yield { key: entry.key, handle: isShareable(entry) ? handleOf(entry.socket) : undefined };
  }

  /** Leaves new clients to the next process. Shared UDP sockets stay open for the replies that are still due. */
  release(): Promise<void> {
    return forEachInTurns(this.#open, (entry) => {
      if (entry.socket instanceof UdpSocket && isShareable(entry)) stopReceiving(entry.socket);
      else entry.close();
    });
  }

  async inherit(offered: readonly OfferedSocket[]): Promise<void> {
    for (const { key, handle } of offered) this.#inherited.set(key, handle);
    await makeExclusive(offered.flatMap(({ key, handle }) => (handle && key.startsWith("udp") ? handle.fd : [])));
  }

  /**
   * Starts to serve the reserved ports, and closes the inherited sockets that the daemon has not asked for.
   * @param releasePrevious makes the previous process call `release`
   * @throws the unmodified listen error
   */
  async takeOver(releasePrevious: () => Promise<void>): Promise<void> {
    await forEachInTurns(this.#reserved, (entry) => {
      const handle = this.#inherited.get(entry.key);
      if (!handle) return;
      this.#inherited.delete(entry.key);
      this.#markOpen(entry);
      listenOnHandle(entry.socket, handle, backlog);
    });
    await forEachInTurns(this.#inherited, ([key, handle]) => {
      this.#inherited.delete(key);
      handle?.close();
    });
    await releasePrevious();
    await forEachInTurns(this.#reserved, async (entry) => {
      this.#markOpen(entry);
      await bind(entry.socket, entry.address);
    });
  }

  #markOpen(entry: Entry): void {
    this.#reserved.delete(entry);
    this.#open.add(entry);
  }
}

function isShareable({ socket, port }: Entry): boolean {
  return !(socket instanceof UdpSocket) || port < 1024 || canMakeExclusive();
}

async function bind(socket: Server | UdpSocket, { host, port, ipv6Only }: ListenAddress): Promise<number> {
  const listening = once(socket, "listening");
  if (socket instanceof UdpSocket) socket.bind(port, host);
  else socket.listen({ host, port, ipv6Only, backlog });
  await listening;
  return (socket.address() as AddressInfo).port;
}

async function forEachInTurns<Item>(items: Iterable<Item>, step: (item: Item) => void | Promise<void>): Promise<void> {
  let count = 0;
  for (const item of items) {
    await step(item);
    if (++count % socketsPerTurn === 0) await new Promise((resolve) => setImmediate(resolve));
  }
}
