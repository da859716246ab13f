import type { ZooKeeper } from "@mesolite/zookeeper";
import { isServing, type ServerMode, type ServerState } from "./server-mode.ts";

const timeoutMs = 1_000;

/**
 * Follows this machine's server through a session. `srvr` needs a TLS handshake each time, which would be most of an idle server's CPU time.
 * A server disconnects its clients before its mode changes, and every reply has its last transaction.
 */
export class ServerSession {
  readonly #connect: () => ZooKeeper;
  #client: ZooKeeper | undefined;
  /** Undefined until `srvr` has named it while the session was connected. */
  #mode: ServerMode | undefined;
  #isClosed = false;

  constructor(connect: () => ZooKeeper) {
    this.#connect = connect;
  }

  /** Takes note of a response to `srvr`. */
  follow(mode: ServerMode): void {
    if (this.#isClosed || !isServing(mode)) return void this.#drop();
    if (this.#client?.state.kind === "connected") this.#mode = mode;
    if (this.#client) return;
    const client = (this.#client = this.#connect());
    client.onState(({ kind }) => {
      if (kind !== "connected" && client === this.#client) void this.#drop();
    });
  }

  /** Returns undefined if only `srvr` can tell. */
  async read(): Promise<ServerState | undefined> {
    const [client, mode] = [this.#client, this.#mode];
    if (!client || !mode) return undefined;
    try {
      // No permission is needed for a node that does not exist.
      await client.exists("/zookeeper/probe", { timeoutMs });
      return client === this.#client ? { mode, zxid: client.lastZxid } : undefined;
    } catch {
      this.#mode = undefined;
      return undefined;
    }
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#drop();
  }

  async #drop(): Promise<void> {
    const client = this.#client;
    this.#client = this.#mode = undefined;
    await client?.close();
  }
}
