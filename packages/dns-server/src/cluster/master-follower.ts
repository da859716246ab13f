import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { ClientError, type ClientOptions, MasterClient, TimeoutBackoff } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { readMasterInfo } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { type CoordinationOptions, OutageLog, watchMasters } from "@mesolite/service";
import type { master, MasterInfo } from "@mesolite/wire";
import type { ClusterState, Masters } from "./cluster-table.ts";
import type { ClusterTask } from "./cluster-task.ts";
import { MasterStream } from "./master-stream.ts";

export interface MasterSource {
  /** The configured masters. With `zookeeper`, they are used only while ZooKeeper names no leader. */
  readonly urls: readonly string[];
  readonly zookeeper: CoordinationOptions | undefined;
  readonly scheme: "http" | "https";
  readonly credential: ClientOptions["credential"];
}

export interface MasterListener {
  /** Returns an equal task that takes less memory. */
  intern(task: ClusterTask): ClusterTask;
  /** No event follows until the promise has resolved. */
  onState(state: ClusterState): Promise<void>;
  onEvent(event: master.Event): void;
  onMasters(change: Partial<Masters>): void;
}

/** Two missed heartbeats, which the master sends every 15 s. */
const idleTimeoutMs = 35_000;
/** The master sends nothing while the subscription waits for its turn, or while it computes the length of the snapshot. */
const firstByteTimeoutMs = 5 * 60_000;
const minBackoffMs = 100;
const maxBackoffMs = 2_000;
/** Each subscription costs the master a snapshot, so the backoff keeps growing, up to this limit, while streams end early. */
const maxResubscribeBackoffMs = 30_000;

/** Follows the event stream of the leading master, and retries until it is stopped. */
export class MasterFollower {
  /** Whether a stream is open and its state has been applied. */
  isConnected = false;
  lastContactMs: number | undefined;
  subscriptions = 0;

  readonly #source: MasterSource;
  readonly #listener: MasterListener;
  readonly #log: Log;
  readonly #backoff = new TimeoutBackoff();
  readonly #outage: OutageLog;
  readonly #configured: MasterClient | undefined;
  readonly #running: Promise<void>;
  #electedUrl: string | undefined;
  /** Aborts the current connection, or the wait before the next one. */
  #attempt = new AbortController();
  /** Whether the master has accepted the current attempt. */
  #hasSubscribed = false;
  #isStopped = false;

  constructor(source: MasterSource, listener: MasterListener, log: Log) {
    this.#source = source;
    this.#listener = listener;
    this.#log = log;
    this.#outage = new OutageLog((message) => log.warn(message));
    this.#configured = source.urls.length > 0 ? this.#clientOf(source.urls) : undefined;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#attempt.abort();
    await this.#running;
    this.#outage.clear();
  }

  #clientOf(url: string | readonly string[]): MasterClient {
    return new MasterClient({ url, credential: this.#source.credential, transport: nodeTransport });
  }

  async #run(): Promise<void> {
    const { zookeeper } = this.#source;
    const election = zookeeper && watchMasters(zookeeper, (message) => this.#log.warn(message));
    const watch = await election?.watchLeader(
      (data) => this.#onElected(data),
      (candidates) => this.#onCandidates(candidates),
    );
    let [failures, shortStreams] = [0, 0];
    while (!this.#isStopped) {
      const startMs = performance.now();
      const connection = (this.#attempt = new AbortController());
      const error = await this.#follow(connection.signal).catch((caught: unknown) => caught);
      const hadSubscribed = this.#hasSubscribed;
      this.isConnected = this.#hasSubscribed = false;
      if (connection.signal.aborted) continue;
      connection.abort();
      this.#reportOutage(error);
      failures = hadSubscribed ? 0 : failures + 1;
      if (hadSubscribed) shortStreams = performance.now() - startMs < 60_000 ? shortStreams + 1 : 0;
      const backoffMs = hadSubscribed
        ? Math.min(minBackoffMs * 2 ** shortStreams, maxResubscribeBackoffMs)
        : Math.min(minBackoffMs * 2 ** failures, maxBackoffMs);
      this.#attempt = new AbortController();
      await sleep(backoffMs * (0.5 + Math.random() / 2), undefined, { signal: this.#attempt.signal }).catch(() => {});
    }
    watch?.stop();
    await election?.close();
  }

  /** The current stream stays open while ZooKeeper names no leader, because only this server may have lost its session. */
  #onElected(data: Uint8Array | undefined): void {
    const leader = addressOf(data && readMasterInfo(data));
    this.#electedUrl = leader && `${this.#source.scheme}://${leader.host}:${leader.port}`;
    if (leader) this.#attempt.abort();
  }

  #onCandidates(candidates: readonly Uint8Array[]): void {
    const hosts = candidates.flatMap((data) => addressOf(readMasterInfo(data))?.host ?? []);
    // Sort them, so that a failover does not change the meaning of `master0`.
    if (hosts.length > 0 && !this.#configured) this.#listener.onMasters({ hosts: hosts.sort() });
  }

  async #follow(signal: AbortSignal): Promise<never> {
    const client = this.#electedUrl === undefined ? this.#configured : this.#clientOf(this.#electedUrl);
    if (!client) throw new Error("ZooKeeper names no leading master");
    const { body, context } = await client.connection.open("POST", "/api/v1", {
      body: { type: "SUBSCRIBE" },
      headers: { Accept: "application/x-protobuf" },
      isReadOnly: true,
      firstChunkTimeoutMs: firstByteTimeoutMs,
      bodyTimeoutMs: idleTimeoutMs,
      backoff: this.#backoff,
      signal,
    });
    this.#hasSubscribed = true;
    const stream = new MasterStream(body);
    await this.#loadState(stream, client, new URL(context.url).host, signal);
    for (;;) {
      this.lastContactMs = Date.now();
      this.#listener.onEvent(await stream.readEvent());
    }
  }

  /** This is a separate method so that the list of tasks is freed while the stream stays open. */
  async #loadState(stream: MasterStream, client: MasterClient, host: string, signal: AbortSignal): Promise<void> {
    const state = await stream.readState((task) => this.#listener.intern(task));
    const { response } = await client.call({ type: "GET_MASTER" }, { signal });
    this.#listener.onMasters({ leader: addressOf(response.get_master?.master_info) });
    await this.#listener.onState(state);
    this.isConnected = true;
    this.subscriptions++;
    this.#outage.clear();
    this.#log.info(`Following ${state.tasks.length} tasks on ${state.agents.length} agents of the master at ${host}`);
  }

  #reportOutage(error: unknown): void {
    const reason = errorMessage(error).replace(/\.$/, "");
    const isRejected = error instanceof ClientError && (error.status === 401 || error.status === 403);
    const remedy = isRejected ? ". Set --credential to a credential that the master's HTTP API accepts" : "";
    this.#outage.report(`Cannot follow the master: ${reason}${remedy}. Serving the last known records`);
  }
}

function addressOf(info: Pick<MasterInfo, "address" | "hostname" | "port"> | undefined): Masters["leader"] {
  const host = info?.address?.ip ?? info?.address?.hostname ?? info?.hostname;
  return host === undefined ? undefined : { host, port: info?.address?.port ?? info?.port ?? 5050 };
}
