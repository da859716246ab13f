/** Keeps clients with a public address away from everything that a daemon does without authentication. */
import type { Socket } from "node:net";
import { privateSpaces } from "@mesolite/base";
import { AddressRanges, unmapped } from "@mesolite/net/address-ranges";
import type { ThrottledLog } from "@mesolite/runtime";

/** Loopback, link-local and private addresses. The internet routes none of them. */
const localRanges = ["127.0.0.0/8", "169.254.0.0/16", "::1", "fe80::/10", "fc00::/7", ...privateSpaces.map(({ text }) => text)];

export class PublicClients {
  readonly #subject: string;
  readonly #trusted: AddressRanges;
  readonly #log: ThrottledLog;
  readonly #isPublic = new WeakMap<Socket, boolean>();

  /** @param trusted the value of `--trusted_clients` */
  constructor(subject: string, trusted: readonly string[], log: ThrottledLog) {
    this.#subject = subject;
    this.#trusted = new AddressRanges([...localRanges, ...trusted]);
    this.#log = log;
  }

  /** Classifies a connection to a TCP port. Connections that are never passed here, such as those of a unix socket, are trusted. */
  add(socket: Socket): void {
    if (this.#isPublic.has(socket)) return;
    // A connection that was reset has no address. The machine's own programs connect from the address that they connect to.
    const { remoteAddress: address, localAddress } = socket;
    this.#isPublic.set(socket, address === undefined || !(address === localAddress || this.#trusted.has(address)));
  }

  /** Returns and logs the reason why a connection must not do anything without authentication, or undefined if it may. */
  refusal(socket: Socket): string | undefined {
    if (!this.#isPublic.get(socket)) return undefined;
    const address = unmapped(socket.remoteAddress ?? "an unknown address");
    const text = `${this.#subject} refuses the public address ${address}. Add it to --trusted_clients, or enable authentication for this request`;
    this.#log.write(address, text);
    return text;
  }
}
