import { errorMessage } from "@mesolite/base/error-message";
import { basicAuthorization, type Credential } from "@mesolite/http-api";
import { decodeUtf8, type FrameworkInfo, RecordDecoder, scheduler } from "@mesolite/wire";
import type { Tls } from "../tls/tls.ts";
import { isClusterPassword } from "../tokens/cluster-password.ts";
import { ApiConnection, type CallOutcome, type ContentKind, type StreamApi, type SubscribeOutcome } from "./api-connection.ts";
import type { MasterLocator } from "./master-locator.ts";

export interface SchedulerClientOptions {
  readonly locator: MasterLocator;
  readonly contentKind?: ContentKind;
  /** The credential for a master that requires authentication. It is sent with every call, including to redirect targets. */
  readonly credential?: Credential | undefined;
  /** Returns the current token, as an alternative to `credential`. Called for every request, because tokens expire. */
  readonly token?: (() => string) | undefined;
  /** Default: the TLS settings of the process. */
  readonly tls?: Tls | undefined;
  /** Called for each event, in order. Must not throw. */
  readonly onEvent: (event: scheduler.Event) => void;
  /** Called each time the event stream ends or a subscription attempt fails. The client retries automatically. */
  readonly onDisconnected: (
    reason: string,
    wasSubscribed: boolean,
    rejection?: { readonly status: number; readonly message: string },
  ) => void;
  /** Returns a uniform random number in [0, 1) for retry jitter. */
  readonly random?: () => number;
  /** The stream counts as broken after this many heartbeat intervals without data. Default 5, as in Mesos's own client. */
  readonly heartbeatsMissed?: number;
  /** The initial retry delay, which doubles up to `maxBackoffMs`. The defaults are 500 and 15,000. */
  readonly minBackoffMs?: number;
  readonly maxBackoffMs?: number;
  /** The timeout for the master's response to a call. Default 15,000. */
  readonly responseTimeoutMs?: number;
}

export interface Subscription {
  /** If `id` is set, this scheduler takes over that existing framework. */
  readonly frameworkInfo: FrameworkInfo;
  readonly suppressedRoles?: readonly string[];
}

export interface SchedulerClient {
  /**
   * Subscribes, and reconnects automatically until `close` is called or an ERROR event arrives. After an ERROR event, the
   * framework must not resubscribe.
   */
  subscribe(subscription: Subscription): void;
  /** Replaces the subscription that is used for reconnects, for example after UPDATE_FRAMEWORK. */
  updateSubscription(subscription: Subscription): void;
  /** Sends a call in order, with the framework ID filled in. Fails immediately if the client is not subscribed. */
  call(call: scheduler.Call): Promise<CallOutcome>;
  /** Closes the stream. Mesos then starts the framework's failover timeout. */
  close(): void;
  readonly frameworkId: string | undefined;
  /** The leader that the client is subscribed to. */
  readonly masterUrl: string | undefined;
}

const schedulerApi: StreamApi<scheduler.Call> = {
  path: "/api/v1/scheduler",
  calls: scheduler.Call,
  maxRedirects: 5,
  isRepeatable: ({ type }) => type === "ACKNOWLEDGE", // The master ignores duplicate acknowledgements.
};
/**
 * The maximum number of calls that may be waiting for a response. A scheduler with more pending calls could not catch up anyway.
 * Starting 50,000 tasks at once produces 50,000 acknowledgements. Acknowledgements therefore have their own limit, so that they
 * never cause a launch to be rejected.
 */
const maxPending = { acknowledgements: 200_000, others: 10_000 };
/** The heartbeat interval to assume until the SUBSCRIBED event provides the real one. */
const assumedHeartbeatMs = 15_000;

/** A client of Mesos's v1 scheduler API. */
export function createSchedulerClient(options: SchedulerClientOptions): SchedulerClient {
  return new Client(options);
}

class Client implements SchedulerClient {
  readonly #options: SchedulerClientOptions;
  #subscription: Subscription | undefined;
  #frameworkId: string | undefined;
  #connection: ApiConnection<scheduler.Call> | undefined;
  #streamId: string | undefined;
  #isSubscribed = false;
  /** The secret with which the stream was opened. The secret of a credential can change. */
  #streamSecret: string | undefined;
  /** Keeps the leader known while the client subscribes again with a new secret. */
  #renewingUrl: string | undefined;
  /** Whether the locator has started and reports leader changes. */
  #isLocatorStarted = false;
  readonly #waiting = { acknowledgements: 0, others: 0 };
  #backoffMs: number;
  #retry: NodeJS.Timeout | undefined;
  #watchdog: NodeJS.Timeout | undefined;
  #heartbeatMs = assumedHeartbeatMs;
  #ended = false;

  constructor(options: SchedulerClientOptions) {
    this.#options = options;
    this.#backoffMs = options.minBackoffMs ?? 500;
  }

  get frameworkId(): string | undefined {
    return this.#frameworkId;
  }

  get masterUrl(): string | undefined {
    return this.#isSubscribed ? this.#connection?.url : this.#renewingUrl;
  }

  subscribe(subscription: Subscription): void {
    this.updateSubscription(subscription);
    this.#startLocator();
  }

  updateSubscription(subscription: Subscription): void {
    this.#subscription = subscription;
    this.#frameworkId = subscription.frameworkInfo.id?.value ?? this.#frameworkId;
  }

  async call(call: scheduler.Call): Promise<CallOutcome> {
    const connection = this.#connection;
    if (!connection || !this.#isSubscribed) return { kind: "failed", message: "not subscribed to a master" };
    const kind = call.type === "ACKNOWLEDGE" ? "acknowledgements" : "others";
    if (this.#waiting[kind] >= maxPending[kind])
      return { kind: "failed", message: `too many queued calls (limit: ${maxPending[kind]})` };
    this.#waiting[kind]++;
    const framework_id = call.framework_id ?? (this.#frameworkId === undefined ? undefined : { value: this.#frameworkId });
    const outcome = await connection.call({ ...call, framework_id }, this.#streamId);
    this.#waiting[kind]--;
    return outcome;
  }

  close(): void {
    this.#ended = true;
    clearTimeout(this.#retry);
    this.#options.locator.stop();
    this.#drop();
  }

  #startLocator(): void {
    this.#options.locator
      .start(() => this.#leaderChanged())
      .then(
        () => {
          if (this.#ended) return this.#options.locator.stop(); // The client was closed while the locator was starting.
          this.#isLocatorStarted = true;
          this.#attempt();
        },
        (error: unknown) => this.#failed(`cannot discover the leading master: ${errorMessage(error)}`),
      );
  }

  #leaderChanged(): void {
    if (this.#ended || !this.#isLocatorStarted) return;
    const url = this.#options.locator.current();
    // Reset the backoff, because the failures concerned the previous leader.
    this.#backoffMs = this.#options.minBackoffMs ?? 500;
    if (!this.#connection) return url === undefined ? undefined : this.#attempt();
    if (url === this.#connection.url) return;
    const wasSubscribed = this.#isSubscribed;
    this.#drop();
    this.#options.onDisconnected(
      url === undefined ? "the master lost its leadership" : "another master became the leader",
      wasSubscribed,
    );
    this.#attempt();
  }

  #attempt(): void {
    clearTimeout(this.#retry);
    if (this.#ended || !this.#subscription) return;
    if (!this.#isLocatorStarted) return this.#startLocator();
    const url = this.#options.locator.current();
    if (url === undefined) return this.#failed("no leader is elected");
    const { tls, credential } = this.#options;
    const connection = new ApiConnection(
      { ...schedulerApi, headers: this.#login(), tls, rejectsAgentMachines: isClusterPassword(credential?.secret ?? "") },
      url,
      this.#options.contentKind ?? "protobuf",
      this.#options.responseTimeoutMs,
    );
    this.#connection = connection;
    this.#streamSecret = credential?.secret;
    void connection.subscribe(this.#subscribeCall(this.#subscription)).then((outcome) => {
      if (this.#connection === connection) this.#onSubscribeOutcome(connection, outcome);
    });
  }

  #login(): StreamApi<scheduler.Call>["headers"] {
    const { credential, token } = this.#options;
    if (token) return () => ({ Authorization: `Bearer ${token()}` });
    return credential && (() => ({ Authorization: basicAuthorization(credential) }));
  }

  #subscribeCall({ frameworkInfo, suppressedRoles }: Subscription): scheduler.Call {
    const id = this.#frameworkId === undefined ? undefined : { value: this.#frameworkId };
    return {
      type: "SUBSCRIBE",
      framework_id: id,
      subscribe: { framework_info: { ...frameworkInfo, id }, suppressed_roles: suppressedRoles },
    };
  }

  #onSubscribeOutcome(connection: ApiConnection<scheduler.Call>, outcome: SubscribeOutcome): void {
    if (outcome.kind === "failed") return this.#failed(`${connection.url}: ${outcome.message}`);
    if (outcome.kind === "refused")
      return this.#failed(`${connection.url} rejected the subscription: ${outcome.status} ${outcome.message}`, {
        status: outcome.status,
        message: outcome.message,
      });
    this.#streamId = outcome.streamId;
    this.#feedWatchdog();
    const decoder = new RecordDecoder();
    outcome.body.on("data", (chunk: Buffer) => {
      if (this.#connection !== connection) return;
      this.#feedWatchdog();
      const { records, error } = decoder.push(chunk);
      for (const record of records) this.#received(connection, record);
      if (error && this.#connection === connection) this.#failed(error.message);
    });
    const ended = (error?: Error): void => {
      if (this.#connection === connection) this.#failed(error?.message ?? "the master closed the stream");
    };
    outcome.body.on("error", ended);
    outcome.body.on("end", () => ended());
  }

  #received(connection: ApiConnection<scheduler.Call>, record: Uint8Array): void {
    if (this.#connection !== connection) return; // An earlier event in the same chunk closed the connection.
    let event: scheduler.Event;
    try {
      event =
        this.#options.contentKind === "json"
          ? scheduler.Event.fromJson(JSON.parse(decodeUtf8(record)))
          : scheduler.Event.decode(record);
    } catch (error) {
      return this.#failed(`cannot decode an event: ${errorMessage(error)}`);
    }
    if (event.type === "SUBSCRIBED") {
      this.#isSubscribed = true;
      this.#frameworkId = event.subscribed?.framework_id.value ?? this.#frameworkId;
      this.#heartbeatMs = (event.subscribed?.heartbeat_interval_seconds ?? assumedHeartbeatMs / 1_000) * 1_000;
      this.#backoffMs = this.#options.minBackoffMs ?? 500;
      this.#feedWatchdog();
    }
    // Do not resubscribe after ERROR. If another scheduler has taken over the framework, resubscribing would disconnect it.
    if (event.type === "ERROR") this.close();
    this.#options.onEvent(event);
  }

  #feedWatchdog(): void {
    clearTimeout(this.#watchdog);
    const silenceMs = this.#heartbeatMs * (this.#options.heartbeatsMissed ?? 5);
    this.#watchdog = setTimeout(() => this.#failed(`no heartbeat for ${Math.round(silenceMs / 1_000)} s`), silenceMs);
  }

  #failed(reason: string, rejection?: { readonly status: number; readonly message: string }): void {
    if (this.#ended) return;
    const wasSubscribed = this.#isSubscribed;
    const url = this.#connection?.url;
    this.#drop();
    const hasNewSecret = wasSubscribed && this.#streamSecret !== this.#options.credential?.secret;
    if (hasNewSecret) this.#renewingUrl = url;
    const waitMs = hasNewSecret ? 0 : this.#backoffMs * (0.5 + (this.#options.random ?? Math.random)() / 2);
    this.#backoffMs = Math.min(this.#backoffMs * 2, this.#options.maxBackoffMs ?? 15_000);
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => this.#attempt(), waitMs);
    this.#options.onDisconnected(reason, wasSubscribed, rejection);
  }

  #drop(): void {
    clearTimeout(this.#watchdog);
    this.#isSubscribed = false;
    this.#streamId = this.#renewingUrl = undefined;
    const connection = this.#connection;
    this.#connection = undefined;
    connection?.close();
  }
}
