import { decodeUtf8, executor, RecordDecoder, type TaskStatus } from "@mesolite/wire";
import { ApiConnection, type CallOutcome, type ContentKind, type SubscribeOutcome } from "../scheduler/api-connection.ts";
import type { ExecutorSettings } from "./executor-settings.ts";
import { Unacknowledged } from "./unacknowledged.ts";

export interface ExecutorClientOptions {
  readonly settings: ExecutorSettings;
  /** Default protobuf. */
  readonly contentKind?: ContentKind | undefined;
  /** In order, one at a time; must not throw. */
  readonly onEvent: (event: executor.Event) => void;
  /** The stream broke, or could not be had; another attempt follows by itself. */
  readonly onDisconnected?: ((reason: string) => void) | undefined;
  /** There will be no agent any more: the executor is to end. Called once at most, and not after `close`. */
  readonly onGivenUp: (reason: string) => void;
  /** An update that the agent does not take; it is not sent again. */
  readonly onUpdateRefused: (status: TaskStatus, reason: string) => void;
  /** Uniform number in [0, 1) for the jitter of attempts. */
  readonly random?: (() => number) | undefined;
  /** How long the agent may take to answer a call. Default 15,000. */
  readonly answerTimeoutMs?: number | undefined;
}

export interface ExecutorClient {
  start(): void;
  /**
   * Sends an update, which needs a uuid, after what was sent before it; again and again, until the agent has stored it.
   * @returns false when so many wait for a lost agent that there is no room; a task's last update always has some
   */
  update(status: TaskStatus): boolean;
  /** Sends bytes to the scheduler, after what was sent before them. They may get lost, and are while there is no stream. */
  message(data: Uint8Array): Promise<CallOutcome>;
  /** Updates that the agent has not said it has stored. */
  readonly unacknowledged: number;
  close(): void;
}

interface Waiting {
  readonly call: executor.Call;
  readonly bytes: number;
  readonly settle: (outcome: CallOutcome) => void;
}

/** Taken when this module is loaded: an author's test with fake timers has them for the tasks, not for the connection. */
const { setTimeout, clearTimeout } = globalThis;

const firstBackoffMs = 50;
/** Until an update that may not have arrived is sent again. */
const updateRetryMs = 200;
/** Messages waiting for their turn. */
const maxWaitingBytes = 16 * 1024 * 1024;
/** Longer timers of Node's come at once. */
const longestTimerMs = 2 ** 31 - 1;

/** A client of Mesos's v1 executor API. */
export function createExecutorClient(options: ExecutorClientOptions): ExecutorClient {
  return new Client(options);
}

class Client implements ExecutorClient {
  readonly #options: ExecutorClientOptions;
  readonly #unacknowledged = new Unacknowledged();
  /** Sent one after the other while there is a stream. */
  #outbox: Waiting[] = [];
  #waitingBytes = 0;
  /** Whose calls are being sent. */
  #sender: ApiConnection<executor.Call> | undefined;
  #connection: ApiConnection<executor.Call> | undefined;
  #isSubscribed = false;
  #isShuttingDown = false;
  #ended = false;
  #backoffMs = firstBackoffMs;
  #retry: NodeJS.Timeout | undefined;
  /** Runs while there is no stream. */
  #patience: NodeJS.Timeout | undefined;

  constructor(options: ExecutorClientOptions) {
    this.#options = options;
  }

  get unacknowledged(): number {
    return this.#unacknowledged.updateCount;
  }

  start(): void {
    this.#waitForAgent();
    this.#attempt();
  }

  update(status: TaskStatus): boolean {
    const kept = this.#unacknowledged.add(status);
    if (!kept) return false;
    // Without a stream the next SUBSCRIBE has it.
    if (this.#connection) void this.#send({ type: "UPDATE", update: { status: kept } }, 0);
    return true;
  }

  async message(data: Uint8Array): Promise<CallOutcome> {
    if (!this.#isSubscribed) return { kind: "failed", message: "not subscribed to the agent" };
    if (this.#waitingBytes + data.length > maxWaitingBytes)
      return { kind: "failed", message: `too many queued messages (limit: ${maxWaitingBytes} bytes)` };
    return this.#send({ type: "MESSAGE", message: { data } }, data.length);
  }

  close(): void {
    this.#ended = true;
    clearTimeout(this.#retry);
    clearTimeout(this.#patience);
    this.#drop();
  }

  #call(call: Omit<executor.Call, "executor_id" | "framework_id">): executor.Call {
    const { executorId, frameworkId } = this.#options.settings;
    return { executor_id: { value: executorId }, framework_id: { value: frameworkId }, ...call };
  }

  #attempt(): void {
    const { settings, contentKind = "protobuf", answerTimeoutMs } = this.#options;
    const { path, socketPath, token } = settings;
    const headers = token === undefined ? undefined : { Authorization: `Bearer ${token}` };
    const api = { path, calls: executor.Call, maxRedirects: 0, headers, socketPath };
    const connection = new ApiConnection(api, settings.agentUrl, contentKind, answerTimeoutMs);
    this.#connection = connection;
    const call = this.#call({ type: "SUBSCRIBE", subscribe: this.#unacknowledged.toSubscribe() });
    void connection.subscribe(call).then((outcome) => {
      if (this.#connection === connection) this.#answered(connection, outcome);
    });
  }

  #answered(connection: ApiConnection<executor.Call>, outcome: SubscribeOutcome): void {
    if (outcome.kind === "failed") return this.#lost(outcome.message);
    if (outcome.kind === "refused") return this.#refused(outcome.status, outcome.message);
    const decoder = new RecordDecoder();
    outcome.body.on("data", (chunk: Buffer) => {
      const { records, error } = decoder.push(chunk);
      for (const record of records) if (this.#connection === connection) this.#received(record);
      if (error && this.#connection === connection) this.#lost(error.message);
    });
    const ended = (error?: Error): void => {
      if (this.#connection === connection) this.#lost(error?.message || "the agent closed the stream");
    };
    outcome.body.on("error", ended);
    outcome.body.on("end", () => ended());
  }

  /** An agent that is not ready yet is asked again; any other refusal is for good. */
  #refused(status: number, message: string): void {
    const isPassing = status === 404 || (status >= 500 && status !== 501);
    const reason = `the agent rejected the subscription: ${status} ${message}`;
    if (isPassing) this.#tryAgain(reason);
    else this.#giveUp(reason);
  }

  #received(record: Uint8Array): void {
    let event: executor.Event;
    try {
      event =
        this.#options.contentKind === "json"
          ? executor.Event.fromJson(JSON.parse(decodeUtf8(record)))
          : executor.Event.decode(record);
    } catch (error) {
      return this.#lost(`cannot decode an event: ${error instanceof Error ? error.message : String(error)}`);
    }
    switch (event.type) {
      case "SUBSCRIBED":
        this.#isSubscribed = true;
        this.#backoffMs = firstBackoffMs;
        clearTimeout(this.#patience);
        void this.#sendAll();
        break;
      case "LAUNCH":
        if (event.launch) this.#unacknowledged.launched(event.launch.task);
        break;
      case "LAUNCH_GROUP":
        for (const task of event.launch_group?.task_group.tasks ?? []) this.#unacknowledged.launched(task);
        break;
      case "ACKNOWLEDGED":
        if (event.acknowledged) this.#unacknowledged.acknowledged(event.acknowledged.task_id.value, event.acknowledged.uuid);
        break;
      case "SHUTDOWN":
        this.#isShuttingDown = true;
        break;
      case "ERROR":
        return this.#giveUp(`the agent reported an error: ${event.error?.message ?? "no reason given"}`);
      default: // What only the executor itself has to do with.
    }
    this.#options.onEvent(event);
  }

  #send(call: Omit<executor.Call, "executor_id" | "framework_id">, bytes: number): Promise<CallOutcome> {
    this.#waitingBytes += bytes;
    return new Promise((settle) => {
      this.#outbox.push({ call: this.#call(call), bytes, settle });
      void this.#sendAll();
    });
  }

  async #sendAll(): Promise<void> {
    const connection = this.#connection;
    if (!connection || this.#sender === connection) return;
    this.#sender = connection;
    while (this.#connection === connection && this.#isSubscribed) {
      const [first] = this.#outbox;
      if (!first) break;
      const outcome = await connection.call(first.call, undefined);
      if (this.#connection === connection) await this.#sent(first, outcome);
    }
    if (this.#sender === connection) this.#sender = undefined;
  }

  async #sent(first: Waiting, outcome: CallOutcome): Promise<void> {
    const { update } = first.call;
    if (outcome.kind === "refused" && outcome.status === 403) return this.#lost(outcome.message); // It knows of no stream.
    if (outcome.kind === "failed" && update) return pause(updateRetryMs);
    this.#outbox.shift();
    this.#settle(first, outcome);
    if (outcome.kind !== "refused" || !update) return;
    this.#unacknowledged.forget(update.status.uuid);
    this.#options.onUpdateRefused(update.status, `${outcome.status} ${outcome.message}`);
  }

  #settle({ bytes, settle }: Waiting, outcome: CallOutcome): void {
    this.#waitingBytes -= bytes;
    settle(outcome);
  }

  /** Nobody answers, or the stream broke. */
  #lost(reason: string): void {
    const { settings } = this.#options;
    const what = `lost the connection to the agent at ${settings.socketPath ?? settings.agentUrl}: ${reason}`;
    if (this.#isShuttingDown) this.#giveUp(what);
    else if (!settings.isCheckpointed) this.#giveUp(`${what}; the executor cannot reconnect because checkpointing is disabled`);
    else this.#tryAgain(what);
  }

  #tryAgain(reason: string): void {
    const wasSubscribed = this.#isSubscribed;
    this.#drop();
    if (wasSubscribed) this.#waitForAgent();
    // An agent that comes back waits for its executors as long as the longest pause is: half of it leaves time to answer.
    const longestMs = this.#options.settings.maxBackoffMs / 2;
    const waitMs = Math.min(this.#backoffMs, longestMs) * (0.5 + (this.#options.random ?? Math.random)() / 2);
    this.#backoffMs = Math.min(this.#backoffMs * 2, longestMs);
    this.#retry = setTimeout(() => this.#attempt(), waitMs);
    this.#options.onDisconnected?.(reason);
  }

  #waitForAgent(): void {
    const { recoveryTimeoutMs } = this.#options.settings;
    const late = (): void => this.#giveUp(`could not reconnect to the agent within ${recoveryTimeoutMs / 1_000} s`);
    this.#patience = setTimeout(late, Math.min(recoveryTimeoutMs, longestTimerMs));
  }

  #giveUp(reason: string): void {
    if (this.#ended) return;
    this.close();
    this.#options.onGivenUp(reason);
  }

  #drop(): void {
    this.#isSubscribed = false;
    const connection = this.#connection;
    this.#connection = undefined;
    connection?.close();
    for (const waiting of this.#outbox.splice(0)) {
      this.#settle(waiting, { kind: "failed", message: "the connection to the agent was lost" });
    }
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
