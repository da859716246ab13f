/**
 * Passes a daemon's ports to its next process (ADR 41). Different releases speak this protocol to each other. The successor sends
 * `next`, and gets one socket each time until `end`. When it serves them, it sends `release`, and waits for the connection to close.
 */
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, rmSync } from "node:fs";
import type { RequestListener } from "node:http";
import { connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { HandoverChannel, ListeningSockets, type OfferedSocket, tryHandover } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { type Replacement, StartError } from "./daemon.ts";
import { canRequestSuccessor, requestSuccessor, retiringHeader } from "./successor-request.ts";

export interface HandoverHooks {
  /** Whether this process would serve clients as well as the previous one. */
  isReady(waitedMs: number): boolean;
  /** Gives up what only one process may have, but keeps serving. Called again if a successor fails. */
  prepare(): Promise<void>;
  /** Resolves when the remaining clients have been served. The successor already gets the new ones. */
  drain(): Promise<void>;
}

/** A successor that is still not ready takes over anyway, because it may never get its data. */
const readyTimeoutMs = 30_000;
/** After this time the other process counts as hung. */
const idleTimeoutMs = 2 * readyTimeoutMs;

export class Handover {
  readonly sockets = new ListeningSockets();
  readonly #name: string;
  readonly #log: Log;
  #directoryFd: number | undefined;
  /** The connection to the predecessor, and later to the successor. */
  #channel: HandoverChannel | undefined;
  #server: Server | undefined;
  /** Why this process cannot hand over its ports. */
  #problem: string | undefined;
  #isRetiring = false;

  constructor(name: string, log: Log) {
    this.#name = name;
    this.#log = log;
  }

  /** Gets the sockets of the previous process, if there is one. That process keeps serving until `complete`. @throws StartError */
  async begin(workDir: string | undefined): Promise<void> {
    if (workDir === undefined || !canRequestSuccessor()) return;
    try {
      mkdirSync(workDir, { recursive: true });
      this.#directoryFd = openSync(workDir, "r");
      this.#problem = await tryHandover(`${this.#path}.test`).then(() => undefined, errorMessage);
      const connection = connect(this.#path).pause();
      await once(connection, "connect");
      this.#channel = new HandoverChannel(connection, idleTimeoutMs);
    } catch (error) {
      if (!["ENOENT", "ECONNREFUSED"].includes((error as NodeJS.ErrnoException).code ?? ""))
        this.#log.warn(`Cannot look for a previous process in ${workDir}: ${errorMessage(error)}`);
      return;
    }
    const offered: OfferedSocket[] = [];
    for (let reply; (reply = await this.#channel.exchange("next")) && reply.line !== "end";)
      offered.push({ key: reply.line, handle: reply.handle });
    await this.sockets.inherit(offered).catch((error: unknown) => this.#fail(error));
  }

  /** The last step of a start. @returns undefined if this process cannot hand over its ports @throws StartError */
  async complete(hooks: HandoverHooks): Promise<Replacement | undefined> {
    const previous = this.#channel;
    if (previous) {
      const startMs = performance.now();
      const isDue = (waitedMs: number): boolean => hooks.isReady(waitedMs) || waitedMs > readyTimeoutMs;
      while (!isDue(performance.now() - startMs)) await sleep(20);
      await this.sockets
        .takeOver(async () => void (await previous.exchange("release")))
        .catch((error: unknown) => this.#fail(error));
      this.#closeChannel();
      this.#log.info("Took over the ports of the previous process");
    }
    if (this.#directoryFd === undefined) return undefined;
    return this.#awaitSuccessor(hooks).catch((error: unknown) => {
      this.close();
      return void this.#log.warn(`The ports will close during the next restart: ${errorMessage(error)}`);
    });
  }

  /** Moves the clients of an admin port to the successor. */
  marking(listener: RequestListener): RequestListener {
    return (request, response) => {
      if (this.#isRetiring) response.setHeader(retiringHeader, "true").setHeader("connection", "close");
      listener(request, response);
    };
  }

  close(): void {
    this.#server?.close(); // This deletes the file, which must happen before the successor creates its own.
    if (this.#directoryFd !== undefined) closeSync(this.#directoryFd);
    this.#server = this.#directoryFd = undefined;
    this.#closeChannel();
  }

  /** The path of a Unix socket has at most 107 bytes, which the work directory may exceed. */
  get #path(): string {
    return `/proc/self/fd/${this.#directoryFd}/handover.sock`;
  }

  async #awaitSuccessor(hooks: HandoverHooks): Promise<Replacement> {
    if (this.#problem !== undefined) throw new Error(this.#problem);
    const server = (this.#server = createServer({ pauseOnConnect: true }));
    const onError = (error: unknown): void => this.#log.warn(`Cannot hand over the ports: ${errorMessage(error)}`);
    const released = new Promise<void>((resolve) => {
      server.on("connection", (connection) => {
        if (this.#channel) connection.destroy();
        else this.#handOver(connection, hooks).then((isReleased) => isReleased && resolve(), onError);
      });
    });
    rmSync(this.#path, { force: true });
    // Connecting needs write permission. A later chmod would follow a link.
    const mask = process.umask(0o022);
    process.umask(mask | 0o022);
    server.listen(this.#path);
    process.umask(mask);
    await once(server, "listening");
    server.on("error", onError);
    return {
      request: () => !this.#isRetiring && (this.#isRetiring = requestSuccessor()),
      finished: released.then(() => hooks.drain()),
    };
  }

  /** @returns whether the successor has taken over */
  async #handOver(connection: Socket, hooks: HandoverHooks): Promise<boolean> {
    const channel = (this.#channel = new HandoverChannel(connection, idleTimeoutMs));
    try {
      let request = await channel.receive();
      if (request?.line !== "next") return false;
      this.#isRetiring = true;
      await hooks.prepare();
      for (const { key, handle } of this.sockets.offer())
        if (request?.line === "next") request = await channel.exchange(key, handle);
      if ((await channel.exchange("end"))?.line !== "release") throw new Error("the new process has not started; still serving");
      await this.sockets.release();
      this.close();
      this.#log.info("The new process has taken over the ports; finishing the open connections");
      return true;
    } finally {
      this.#closeChannel();
    }
  }

  #closeChannel(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }

  #fail(error: unknown): never {
    throw new StartError(
      `${this.#name}: cannot take over the ports of the previous process: ${errorMessage(error)}`,
      1,
      "listenFailed",
    );
  }
}
