/** The ports that belong to one service each. They open and close as services claim and release them. */
import { createServer, type Server, type Socket } from "node:net";
import type { Log } from "@mesolite/runtime";

const retryIntervalMs = 1_000;

/** Each port takes a file descriptor. */
const maxDedicatedPorts = 10_000;

/** Listens for TCP connections. @throws the unmodified listen error */
export function listenTcp(host: string, port: number, accept: (socket: Socket) => void, log: Log): Promise<Server> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, accept);
  return new Promise((resolve, reject) => {
    server.once("error", reject).listen({ host, port, backlog: 4096 }, () => {
      let loggedMs = -Infinity;
      server.off("error", reject).on("error", (error) => {
        if (performance.now() - loggedMs < 60_000) return;
        loggedMs = performance.now();
        log.warn(`Cannot accept a connection on port ${port}: ${error.message}`);
      });
      resolve(server);
    });
  });
}

interface Port {
  server?: Server;
  /** Why the last attempt to listen failed. */
  error?: string | undefined;
  retry?: NodeJS.Timeout;
}

export class DedicatedPorts {
  readonly #host: string;
  readonly #accept: (socket: Socket, port: number) => void;
  readonly #log: Log;
  readonly #ports = new Map<number, Port>();
  #reserved: readonly number[] = [];
  #listening = 0;
  #isStopped = false;

  constructor(host: string, accept: (socket: Socket, port: number) => void, log: Log) {
    this.#host = host;
    this.#accept = accept;
    this.#log = log;
  }

  /** The number of claimed ports that the proxy could not open. */
  get failedCount(): number {
    return [...this.#ports.values()].filter(({ error }) => error !== undefined).length;
  }

  statusOf(number: number): { readonly listening: boolean; readonly error: string | undefined } {
    const port = this.#ports.get(number);
    return { listening: port?.server !== undefined, error: port?.error };
  }

  get reserved(): readonly number[] {
    return this.#reserved;
  }

  /** Sets the ports that must stay free. Claimed ports open or close accordingly. */
  reserve(numbers: readonly number[]): void {
    const changed = [...this.#reserved, ...numbers].filter(
      (number) => this.#reserved.includes(number) !== numbers.includes(number),
    );
    this.#reserved = numbers;
    for (const number of changed.filter((one) => this.#ports.has(one))) {
      this.close(number);
      this.open(number);
    }
  }

  /** Opens a port, and keeps retrying if that fails. */
  open(number: number): void {
    if (this.#isStopped) return;
    const port: Port = {};
    this.#ports.set(number, port);
    if (!this.#reserved.includes(number)) return void this.#listen(number, port);
    port.error = "the port is reserved for SSH or a daemon on this machine";
    this.#log.warn(`Not opening the dedicated port ${number}: ${port.error}. Change the service's listenPort`);
  }

  /** Established connections stay open. */
  close(number: number): void {
    const port = this.#ports.get(number);
    this.#ports.delete(number);
    clearTimeout(port?.retry);
    if (!port?.server) return;
    port.server.close();
    this.#listening--;
  }

  stop(): void {
    this.#isStopped = true;
    for (const number of this.#ports.keys()) this.close(number);
  }

  async #listen(number: number, port: Port): Promise<void> {
    try {
      if (++this.#listening > maxDedicatedPorts) throw new Error(`the limit of ${maxDedicatedPorts} dedicated ports is reached`);
      const server = await listenTcp(this.#host, number, (socket) => this.#accept(socket, number), this.#log);
      if (this.#ports.get(number) !== port) {
        this.#listening--;
        return void server.close();
      }
      if (port.error !== undefined) this.#log.info(`Listening on the dedicated port ${number}`);
      port.server = server;
      port.error = undefined;
    } catch (error) {
      this.#listening--;
      if (this.#ports.get(number) !== port) return;
      const { message } = error as Error;
      if (port.error !== message)
        this.#log.warn(
          `Cannot listen on the dedicated port ${number}: ${message}. Retrying every second. Free the port, or change the service's listenPort`,
        );
      port.error = message;
      port.retry = setTimeout(() => void this.#listen(number, port), retryIntervalMs);
    }
  }
}
