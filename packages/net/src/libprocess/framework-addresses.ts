import type { Socket } from "node:net";
import type { Upid } from "@mesolite/wire";
import { certifiedPeer } from "../tls/peer-certificate.ts";

/** The master reopens a broken link once. The address stays protected for longer than that attempt can take. */
const keptMs = 35_000;

/** Whether drivers use this libprocess ID. No message for a master or an agent goes to such an ID, except a login challenge. */
export function isDriverId(id: string): boolean {
  return /^(scheduler|executor)|authenticatee/.test(id);
}

/**
 * A framework's certificate names no host, so that the framework can move. Instead, an address belongs to the certificate that
 * listens on it, and messages in its name need the same certificate. Otherwise one team could launch tasks as another.
 */
export class FrameworkAddresses {
  readonly #owners = new Map<string, { readonly fingerprint: string }>();

  /** Records the certificate of an outgoing connection. */
  connected({ host, port }: Upid, socket: Socket): void {
    const address = `${host}:${port}`;
    const fingerprint = certifiedPeer(socket).framework;
    if (fingerprint === undefined) return void this.#owners.delete(address);
    const owner = { fingerprint };
    this.#owners.set(address, owner);
    const forget = (): void => {
      if (this.#owners.get(address) === owner) this.#owners.delete(address);
    };
    socket.once("close", () => setTimeout(forget, keptMs).unref());
  }

  /** Whether the peer of an incoming connection may act for the process. */
  allows({ host, port }: Upid, socket: Socket): boolean {
    const owner = this.#owners.get(`${host}:${port}`);
    return owner === undefined || owner.fingerprint === certifiedPeer(socket).framework;
  }
}
