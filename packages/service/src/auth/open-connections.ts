import type { Socket } from "node:net";
import { type Acls, changedPermissions, type Credentials } from "@mesolite/http-api";
import { type Reloading, watchSetting } from "./reloading.ts";

/** The settings that decide who may use a daemon. */
export interface AccessSettings {
  readonly credentials?: Reloading<Credentials> | undefined;
  /** The ACLs that the daemon enforces now. */
  readonly acls?: Reloading<Acls | undefined> | undefined;
}

/**
 * Closes a principal's connections when its permissions change, or the password that they used is no longer accepted. A request
 * is authorized only when it starts, so an event stream or a terminal would otherwise outlive the account. A client that is still
 * allowed reconnects.
 */
export class OpenConnections {
  /** The principal of the latest request on each connection. It is undefined for an unauthenticated client. */
  readonly #principals = new Map<Socket, string | undefined>();
  /** The master itself disconnects a framework that is no longer allowed. Closing any other could end its tasks. */
  readonly #schedulers = new WeakSet<Socket>();
  /** Whether the password of the latest request is still accepted. */
  readonly #rechecks = new WeakMap<Socket, (() => boolean) | undefined>();
  readonly #stops: (() => void)[] = [];

  constructor({ credentials, acls }: AccessSettings) {
    if (credentials) this.#stops.push(watchSetting(credentials, (after, before) => this.#closeRevoked(before, after)));
    if (acls)
      this.#stops.push(
        watchSetting(
          acls,
          (after, before) =>
            before && after && this.#close(changedPermissions(before, after), (socket) => this.#schedulers.has(socket)),
        ),
      );
  }

  add(socket: Socket, principal: string | undefined, isScheduler = false, recheck?: () => boolean): void {
    if (principal !== undefined) this.#rechecks.set(socket, recheck);
    // A scheduler call that is pipelined behind another stream must not protect that stream.
    if (!isScheduler) this.#schedulers.delete(socket);
    else if (!this.#principals.has(socket)) this.#schedulers.add(socket);
    if (socket.destroyed || this.#stops.length === 0) return;
    if (!this.#principals.has(socket)) socket.once("close", () => this.#principals.delete(socket));
    this.#principals.set(socket, principal ?? this.#principals.get(socket));
  }

  stop(): void {
    for (const stop of this.#stops) stop();
  }

  #closeRevoked(before: Credentials, after: Credentials): void {
    this.#close(changedSecrets(before, after), (socket) => this.#rechecks.get(socket)?.() ?? true);
  }

  #close(isAffected: (principal: string | undefined) => boolean, isExempt?: (socket: Socket) => boolean): void {
    const affected = new Set([...new Set(this.#principals.values())].filter(isAffected));
    for (const [socket, principal] of this.#principals) if (affected.has(principal) && !isExempt?.(socket)) socket.destroy();
  }
}

function changedSecrets(before: Credentials, after: Credentials): (principal: string | undefined) => boolean {
  return (principal) => principal !== undefined && JSON.stringify(before.get(principal)) !== JSON.stringify(after.get(principal));
}
