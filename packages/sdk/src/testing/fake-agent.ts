import type { IncomingMessage, ServerResponse } from "node:http";
import { executorSettings, type HttpListening, listenHttp, writeChunks } from "@mesolite/net";
import { decodeUtf8, encodeRecord, encodeUtf8, executor, isTerminal, type TaskState, type TaskStatus } from "@mesolite/wire";
import { bytesOf, type Data } from "../bytes-of.ts";
import { Executor, type ExecutorHandlers } from "../executor.ts";
import { frameworkInfo } from "../framework-info.ts";
import type { UnplacedTask } from "../task.ts";

/** A task that a {@link FakeAgent} has launched. */
export interface FakeAgentTask {
  readonly id: string;
  /** The status updates that the executor has sent for this task, in order. */
  readonly updates: readonly TaskStatus[];
  readonly states: readonly TaskState[];
  /**
   * Waits until the task reaches this state.
   * @throws Error if the task terminates in another state
   */
  reaches(state: TaskState): Promise<TaskStatus>;
  /** Kills the task. `graceMs` overrides its grace period. */
  kill(graceMs?: number): void;
}

/**
 * Starts a fake agent for unit tests of executors. It launches the tasks that the test gives it and acknowledges their updates.
 * It has no containers and no master.
 * @param handlers the executor under test, which then runs in this process; if omitted, start your own process with the agent's
 * `env`
 * @param env overrides the executor's environment variables, as in `{ MESOS_CHECKPOINT: "0" }`
 */
export async function startFakeAgent(
  handlers?: ExecutorHandlers,
  env: Readonly<Record<string, string>> = {},
): Promise<FakeAgent> {
  const agent = new FakeAgent(env);
  await agent.open(handlers);
  return agent;
}

const ids = { executor_id: { value: "executor-1" }, framework_id: { value: "framework-1" } };
const agentId = { value: "agent-1" };

/** A fake agent for testing executors. Create one with {@link startFakeAgent}. */
export class FakeAgent {
  /** All status updates that the executor has sent, without duplicates. */
  readonly updates: TaskStatus[] = [];
  /** The messages that the executor has sent to the scheduler. */
  readonly messages: Uint8Array[] = [];
  readonly #env: Readonly<Record<string, string>>;
  readonly #seen = new Set<string>();
  readonly #launched: FakeAgentTask[] = [];
  /** Events that are queued until the executor subscribes. */
  #waiting: executor.Event[] = [];
  #stream: { readonly response: ServerResponse; readonly isJson: boolean } | undefined;
  #listening: HttpListening | undefined;
  #port = 0;
  #executor: Executor | undefined;
  #wakers: (() => void)[] = [];

  /** Use {@link startFakeAgent}. */
  constructor(env: Readonly<Record<string, string>>) {
    this.#env = env;
  }

  /** The environment that an agent gives its executors. Use it to start an executor, in any language, as a separate process. */
  get env(): Readonly<Record<string, string>> {
    return {
      MESOS_AGENT_ENDPOINT: `127.0.0.1:${this.#port}`,
      MESOS_SLAVE_PID: `slave(1)@127.0.0.1:${this.#port}`,
      MESOS_SLAVE_ID: agentId.value,
      MESOS_FRAMEWORK_ID: ids.framework_id.value,
      MESOS_EXECUTOR_ID: ids.executor_id.value,
      MESOS_CHECKPOINT: "1",
      MESOS_RECOVERY_TIMEOUT: "15mins",
      MESOS_SUBSCRIPTION_BACKOFF_MAX: "2secs",
      MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: "5secs",
      ...this.#env,
    };
  }

  /** Called by {@link startFakeAgent}. */
  async open(handlers: ExecutorHandlers | undefined): Promise<void> {
    await this.#listen();
    if (!handlers) return;
    const settings = executorSettings(this.env);
    if (!settings.ok) {
      await this.close();
      throw new TypeError(settings.error);
    }
    this.#executor = new Executor(handlers, settings.value);
  }

  /** Launches a task, as in `agent.launch(task({ name: "page", data: "…" }))`. */
  launch(task: UnplacedTask): FakeAgentTask {
    this.send({ type: "LAUNCH", launch: { task: { ...task, agent_id: agentId } } });
    const launched = this.#follow(task.task_id.value);
    this.#launched.push(launched);
    return launched;
  }

  /** Sends a scheduler message to the executor. */
  message(data: Data): void {
    this.send({ type: "MESSAGE", message: { data: bytesOf(data) } });
  }

  /** Waits for the executor's `count`th message, counted from 1. */
  waitForMessage(count = 1): Promise<Uint8Array> {
    return this.#until(() => this.messages[count - 1]);
  }

  /** Sends any event of the v1 executor API. The event is queued until the executor has subscribed. */
  send(event: executor.Event): void {
    if (!this.#stream) return void this.#waiting.push(event);
    const { response, isJson } = this.#stream;
    writeChunks(response, [encodeRecord(isJson ? encodeUtf8(executor.Event.toJsonText(event)) : executor.Event.encode(event))]);
  }

  /** Simulates a crash of the agent process. */
  async crash(): Promise<void> {
    this.#stream?.response.destroy();
    this.#stream = undefined;
    const listening = this.#listening;
    this.#listening = undefined;
    await listening?.close(0);
  }

  /** Restarts the agent, crashing it first if it is running. Resolves when the executor has reconnected. */
  async restart(): Promise<void> {
    await this.crash();
    await this.#listen();
    await this.#until(() => this.#stream);
  }

  /** Sends SHUTDOWN to the executor. Resolves when the executor has exited. */
  async shutdown(): Promise<void> {
    await this.#until(() => this.#stream);
    this.send({ type: "SHUTDOWN" });
    await this.#until(() => this.#stream === undefined || undefined);
    await this.#executor?.ended;
  }

  /** Stops the agent and the in-process executor. Tasks that ignore their abort signal are killed without a grace period. */
  async close(): Promise<void> {
    if (this.#stream) for (const task of this.#launched) task.kill(0);
    await this.#executor?.stop();
    await this.crash();
  }

  async #listen(): Promise<void> {
    this.#listening = await listenHttp({
      host: "127.0.0.1",
      port: this.#port,
      allowExit: true,
      listener: (request, response) => {
        const chunks: Buffer[] = [];
        request.on("data", (chunk: Buffer) => chunks.push(chunk));
        request.on("end", () => this.#answer(request, Buffer.concat(chunks), response));
      },
    });
    this.#port = this.#listening.port;
  }

  #answer(request: IncomingMessage, body: Buffer, response: ServerResponse): void {
    const isJson = request.headers["content-type"] === "application/json";
    let call: executor.Call;
    try {
      call = isJson ? executor.Call.fromJson(JSON.parse(decodeUtf8(body))) : executor.Call.decode(body);
    } catch (error) {
      return void response.writeHead(400).end(String(error));
    }
    const problem = callProblem(call);
    if (problem !== undefined) return void response.writeHead(400).end(problem);
    if (call.type === "SUBSCRIBE") this.#subscribe(call.subscribe, isJson, response);
    else if (!this.#stream) return void response.writeHead(403).end("Executor is not subscribed");
    else response.writeHead(202).end();
    if (call.update) this.#take(call.update);
    if (call.message) this.messages.push(call.message.data);
    this.#wake();
  }

  #subscribe(subscribe: executor.Call_Subscribe | undefined, isJson: boolean, response: ServerResponse): void {
    this.#stream?.response.end();
    this.#stream = { response, isJson };
    response.writeHead(200, { "Content-Type": isJson ? "application/json" : "application/x-protobuf" });
    response.flushHeaders();
    response.on("close", () => {
      if (this.#stream?.response === response) this.#stream = undefined;
      this.#wake();
    });
    this.send({
      type: "SUBSCRIBED",
      subscribed: {
        executor_info: { executor_id: ids.executor_id, framework_id: ids.framework_id },
        framework_info: { ...frameworkInfo({ name: "test" }), id: ids.framework_id },
        agent_info: { hostname: "127.0.0.1", id: agentId },
      },
    });
    for (const update of subscribe?.unacknowledged_updates ?? []) this.#take(update);
    for (const event of this.#waiting.splice(0)) this.send(event);
  }

  #take({ status }: executor.Call_Update): void {
    const { task_id, uuid = new Uint8Array() } = status;
    const key = Buffer.from(uuid).toString("hex");
    if (!this.#seen.has(key)) this.updates.push(status);
    this.#seen.add(key);
    this.send({ type: "ACKNOWLEDGED", acknowledged: { task_id, uuid } });
  }

  #follow(id: string): FakeAgentTask {
    const updatesOf = (): TaskStatus[] => this.updates.filter(({ task_id }) => task_id.value === id);
    return {
      id,
      get updates() {
        return updatesOf();
      },
      get states() {
        return updatesOf().map(({ state }) => state);
      },
      reaches: async (state) => {
        const found = await this.#until(() => updatesOf().find((status) => status.state === state || isTerminal(status.state)));
        if (found.state === state) return found;
        throw new Error(`task ${id} ended as ${found.state}, not ${state}: ${found.message ?? "no message"}`);
      },
      kill: (graceMs) => {
        const kill_policy = graceMs === undefined ? undefined : { grace_period: { nanoseconds: graceMs * 1e6 } };
        this.send({ type: "KILL", kill: { task_id: { value: id }, kill_policy } });
      },
    };
  }

  async #until<T>(find: () => T | undefined): Promise<T> {
    for (;;) {
      const found = find();
      if (found !== undefined) return found;
      await new Promise<void>((resolve) => this.#wakers.push(resolve));
    }
  }

  #wake(): void {
    for (const waker of this.#wakers.splice(0)) waker();
  }
}

/** Returns why a Mesos agent would reject the call, or undefined. */
function callProblem({ executor_id, framework_id, type, update }: executor.Call): string | undefined {
  if (framework_id.value !== ids.framework_id.value) return "Framework cannot be found";
  if (executor_id.value !== ids.executor_id.value) return "Executor cannot be found";
  if (type !== "UPDATE") return undefined;
  if (update?.status.uuid?.length !== 16) return "an update requires a status with a 16-byte uuid";
  if (update.status.source !== "SOURCE_EXECUTOR") return "an update from an executor must have the source SOURCE_EXECUTOR";
  return update.status.state === "TASK_STAGING" ? "an executor must not send TASK_STAGING" : undefined;
}
