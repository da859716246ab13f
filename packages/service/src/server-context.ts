// The parts that every daemon needs. A daemon gets them from its `ServerContext`, which closes them in reverse order when the
// daemon stops or its startup fails partway.
import type { RequestListener } from "node:http";
import type { Socket } from "node:net";
import { type Store, StoreError } from "@mesolite/coordination";
import type { AuthConfig } from "@mesolite/http-api";
import {
  type LibprocessNode,
  listenFault,
  listenHttp,
  type ListenHttpOptions,
  nodeProblem,
  refuseConnection,
  refuseRequest,
  type Tls,
} from "@mesolite/net";
import { unmapped } from "@mesolite/net/address-ranges";
import { type Log, ThrottledLog } from "@mesolite/runtime";
import { type AuditLog, openAuditLog } from "./audit/audit-log.ts";
import { HttpAuthenticator } from "./auth/http-authenticator.ts";
import { type AccessSettings, OpenConnections } from "./auth/open-connections.ts";
import { PublicClients } from "./auth/public-clients.ts";
import { type DaemonTlsOptions, openTls } from "./auth/tls.ts";
import { backendFor } from "./coordination/backends.ts";
import { type CoordinationOptions, type CoordinationPaths, type Coordinator, standalone } from "./coordination/coordinator.ts";
import { Leadership, type LeadershipParts, type Term } from "./coordination/leadership.ts";
import { maxWaitMs } from "./coordination/waiting-requests.ts";
import type { NamedMessage } from "./libprocess/internal-messages.ts";
import type { LibprocessHandlers, LibprocessListenOptions } from "./libprocess/open-daemon-node.ts";
import { Cleanup } from "./lifecycle/cleanup.ts";
import { countRequests } from "./lifecycle/current-work.ts";
import { type Daemon, type Failure, StartError } from "./lifecycle/daemon.ts";
import { Handover } from "./lifecycle/handover.ts";
import { portHolderText } from "./lifecycle/process-info.ts";
import { restartAdvice } from "./lifecycle/uncaught-errors.ts";
import { refuseAdopted } from "./storage/adoption-mark.ts";
import type { DiskSpace } from "./storage/disk-space.ts";
import { memoryStore, openWatchedStore } from "./storage/open-store.ts";

/** How long a stopping daemon with a successor waits for the first request of a connection that it has accepted. */
const settleMs = 500;

export interface ServerOptions {
  /** The daemon's name, such as `master`. It is the prefix of startup errors and the `at` field of the audit log. */
  readonly name: string;
  /** How a fatal error message refers to the daemon, such as `The master`. */
  readonly subject: string;
  /** The exit status for each kind of failure. Each defaults to 1. */
  readonly exitStatus?: {
    readonly invalidFlag?: number;
    readonly cannotBind?: number;
    readonly noCoordination?: number;
    readonly uncaught?: number;
  };
  readonly tls: Pick<DaemonTlsOptions, "listens" | "isEnabled">;
  /** The path of `--audit_log`. */
  readonly auditLog?: string | undefined;
  /** The value of `--trusted_clients`. */
  readonly trustedClients?: readonly string[] | undefined;
  readonly log: Log;
}

export interface HttpListenOptions {
  /** Default: all addresses. */
  readonly host: string | undefined;
  /** 0 selects a free port. */
  readonly port: number;
  /** The flags that an error message names, such as `--ip` and `--port`. */
  readonly flags: { readonly address: string; readonly port: string };
  readonly tls?: Tls | undefined;
  readonly onConnect?: ListenHttpOptions["onConnect"];
}

export interface CoordinatorChoice {
  /** The coordination backend. If undefined, the daemon is the only candidate and uses the embedded store. */
  readonly backend: CoordinationOptions | undefined;
  readonly paths: CoordinationPaths;
  /** The directory of the embedded store, and the flag that sets it. If undefined, the state is kept in memory. */
  readonly embedded: { readonly dir: string; readonly flag: string } | undefined;
}

/**
 * Starts a daemon: tests Node.js, loads its certificates, opens its audit log and runs `start`.
 * @param start returns the daemon's URL, and anything else that the daemon exposes
 * @throws StartError after closing everything that was opened
 */
export function startServer<Started extends Pick<Daemon, "url" | "leave">>(
  options: ServerOptions,
  start: (context: ServerContext) => Promise<Started>,
): Promise<Started & Daemon> {
  const { name, log, exitStatus } = options;
  const cleanup = new Cleanup();
  return cleanup.guard(async () => {
    const unsupported = await nodeProblem("server");
    if (unsupported !== undefined) throw new StartError(`${name}: ${unsupported}`);
    const tls = await openTls({ program: name, log, ...options.tls, exitStatus: exitStatus?.invalidFlag });
    const context = new ServerContext(options, cleanup, tls, openAuditLog(name, options.auditLog, log, cleanup));
    return { ...(await start(context)), failed: context.failed, stop: () => cleanup.run() };
  });
}

export class ServerContext {
  /** The TLS configuration for connections within the cluster. */
  readonly tls: Tls;
  readonly audit: AuditLog | undefined;
  /** A rate-limited log, for warnings that a peer can trigger arbitrarily often. */
  readonly peerLog: ThrottledLog;
  readonly failed: Promise<Failure>;
  readonly #options: ServerOptions;
  readonly #cleanup: Cleanup;
  readonly #publicClients: PublicClients;
  /** Whether any HTTP request needs authentication. */
  #authenticates = false;
  #leadership: Leadership<Term> | undefined;
  #handover: Handover | undefined;
  #fail: (failure: Failure) => void = () => {};

  constructor(options: ServerOptions, cleanup: Cleanup, tls: Tls, audit: AuditLog | undefined) {
    this.#options = options;
    this.#cleanup = cleanup;
    this.tls = tls;
    this.audit = audit;
    this.peerLog = new ThrottledLog((line) => options.log.warn(line));
    this.#publicClients = new PublicClients(options.subject, options.trustedClients ?? [], this.peerLog);
    this.failed = new Promise((resolve) => (this.#fail = resolve));
  }

  /** Registers a step of the shutdown. Steps run in reverse order. */
  onStop(step: () => Promise<void> | void): void {
    this.#cleanup.add(step);
  }

  /** Stops the daemon with exactly this message. */
  readonly exit = (message: string, exitStatus = 1): void => this.#fail({ message, reason: message, exitStatus });

  /** Stops the daemon because of an error that a restart may fix. */
  readonly crash = (problem: string): void => {
    const reason = `${this.#options.subject} stopped: ${problem}`;
    this.#fail({ message: `${reason}. ${restartAdvice}`, reason, exitStatus: this.#options.exitStatus?.uncaught ?? 1 });
  };

  /**
   * @param auth the realms that require authentication, or undefined if none does
   * @param access a change to these settings closes the connections of the principals that it affects
   */
  authenticator(auth: AuthConfig | undefined, access: AccessSettings = {}): HttpAuthenticator {
    const connections = new OpenConnections(access);
    this.onStop(() => connections.stop());
    this.#authenticates = auth !== undefined;
    return new HttpAuthenticator(auth, this.#options.log, this.audit, undefined, connections, this.#publicClients);
  }

  /** Keeps the daemon's ports, including those of later `listenHttp` calls, open across restarts. @throws StartError */
  async beginHandover(workDir: string | undefined): Promise<Handover> {
    const handover = (this.#handover = new Handover(this.#options.name, this.#options.log));
    this.onStop(() => handover.close());
    await handover.begin(workDir);
    return handover;
  }

  /** Serves HTTP or HTTPS. @returns the port @throws StartError */
  async listenHttp({ host, port, flags, tls, onConnect }: HttpListenOptions, listener: RequestListener): Promise<number> {
    const listening = await this.#listen({ host, port, flags }, () =>
      listenHttp({
        ...(host === undefined ? {} : { host }),
        port,
        sockets: this.#handover?.sockets,
        listener: this.#tracked(this.#guarded(this.#handover?.marking(listener) ?? listener)),
        tls,
        onConnect:
          onConnect &&
          ((request, head) => {
            const refusal = this.#refusal(request.socket, this.#authenticates);
            return refusal === undefined ? onConnect(request, head) : refuseConnection(request.socket, refusal);
          }),
        note: (line, peer) => this.peerLog.write(peer, line),
      }),
    );
    return listening.port;
  }

  /** Serves libprocess messages and HTTP on the port of `--ip` and `--port`. @throws StartError */
  async listenLibprocess<Message extends NamedMessage>(
    options: LibprocessListenOptions,
    handlers: LibprocessHandlers<Message>,
  ): Promise<LibprocessNode> {
    // Loaded on demand, because it imports the codec of every internal message, and only the master and the agent need those.
    const { openDaemonNode } = await import("./libprocess/open-daemon-node.ts");
    const { isEnabled, requiresCertificates, supportsDowngrade } = this.tls.settings;
    const hasCertifiedClients = isEnabled && requiresCertificates && !supportsDowngrade;
    const listener = this.#tracked(hasCertifiedClients ? handlers.listener : this.#guarded(handlers.listener));
    const refusal = (socket: Socket): string | undefined =>
      hasCertifiedClients || handlers.isPeer?.(unmapped(socket.remoteAddress ?? ""))
        ? undefined
        : this.#refusal(socket, handlers.authenticatesMessages);
    return this.#listen({ host: options.ip, port: options.port, flags: { address: "--ip", port: "--port" } }, () =>
      openDaemonNode(options, { ...handlers, listener }, this.peerLog, refusal),
    );
  }

  /** Opens the embedded store, and monitors the free space of its disk. @throws StartError */
  async openStore(dir: string, flag: string): Promise<Store & { readonly space: DiskSpace }> {
    refuseAdopted(this.#options.name, dir);
    const store = await openWatchedStore(this.#options.name, dir, flag, this.#options.log);
    this.onStop(() => store.close());
    return store;
  }

  /** Opens the election and the store. `space` is set if the store is on a local disk. @throws StartError */
  async openCoordinator({ backend, paths, embedded }: CoordinatorChoice): Promise<Coordinator & { readonly space?: DiskSpace }> {
    if (backend) {
      const coordinator = backendFor(backend.address).openCoordinator(backend, paths, (line) => this.#options.log.warn(line));
      this.onStop(() => coordinator.close());
      return coordinator;
    }
    if (!embedded) return standalone(memoryStore());
    // Open the store now and not after the election, so that an unusable directory is reported at startup.
    const store = await this.openStore(embedded.dir, embedded.flag);
    return { ...standalone(store), space: store.space };
  }

  /** Prepares the election. The daemon becomes a candidate with `contend`, after it has started to listen. */
  leadership<T extends Term>(parts: Omit<LeadershipParts<T>, "log" | "onFatal">): Leadership<T> {
    return new Leadership({ ...parts, log: this.#options.log, onFatal: this.crash });
  }

  /** Contends for leadership until the daemon stops. @throws StartError if the backend rejects the daemon */
  async contend(leadership: Leadership<Term>): Promise<void> {
    const { name, exitStatus } = this.#options;
    this.#leadership = leadership;
    this.onStop(() => leadership.stop());
    try {
      await leadership.start();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      throw new StartError(`${name}: --zk: ${error.message}`, exitStatus?.noCoordination, "coordinationFailed");
    }
  }

  /** Refuses public clients if no request needs authentication. If some do, the authenticator refuses the others. */
  #guarded(listener: RequestListener): RequestListener {
    return (request, response) => {
      const refusal = this.#refusal(request.socket, this.#authenticates);
      return refusal === undefined ? listener(request, response) : refuseRequest(response, refusal);
    };
  }

  #refusal(socket: Socket, isAuthenticated: boolean): string | undefined {
    this.#publicClients.add(socket);
    return isAuthenticated ? undefined : this.#publicClients.refusal(socket);
  }

  /** Adds each request to the audit log, and to the work in progress that a crash message lists. */
  #tracked(listener: RequestListener): RequestListener {
    const tracked = countRequests(this.audit?.listener(listener) ?? listener);
    return (request, response) => {
      // Otherwise the connection could be closed just as the client sends its next request.
      if (this.#leadership?.hasSuccessor) response.setHeader("Connection", "close");
      tracked(request, response);
    };
  }

  async #listen<Listening extends { close(graceMs?: number, settleMs?: number): Promise<void> }>(
    { host = "0.0.0.0", port, flags }: HttpListenOptions,
    open: () => Promise<Listening>,
  ): Promise<Listening> {
    try {
      const listening = await open();
      // The requests that were forwarded to the successor may have to wait there.
      this.onStop(() => (this.#leadership?.hasSuccessor ? listening.close(maxWaitMs, settleMs) : listening.close()));
      return listening;
    } catch (error) {
      const { name, exitStatus } = this.#options;
      const isInUse = (error as NodeJS.ErrnoException).code === "EADDRINUSE";
      const problem = listenFault(error, host, port, flags, isInUse ? portHolderText(port) : "");
      throw new StartError(`${name}: ${problem}`, exitStatus?.cannotBind, isInUse ? "addressInUse" : "listenFailed");
    }
  }
}
