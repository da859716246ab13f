import { type AgentEvent, type AgentState, executorCallProblem } from "@mesolite/agent";
import type { Random } from "@mesolite/base";
import type { executor } from "@mesolite/wire";
import type { EventQueue } from "../platform/event-queue.ts";
import type { ExecutorLink, ExecutorProcess } from "./executor-process.ts";

/** The interface to the machine's agent. It matches what the HTTP layer of the real daemon can access. */
export interface AgentEndpoint {
  /** Changes when the process restarts; undefined while it is down. */
  incarnation(): number | undefined;
  /** Returns undefined until the agent has started. */
  state(): AgentState | undefined;
  deliver(event: AgentEvent): void;
}

export interface ExecutorIds {
  readonly frameworkId: string;
  readonly executorId: string;
}

interface Stream {
  readonly id: string;
  readonly process: ExecutorProcess;
  /** The arrival time of the most recently sent event. */
  lastArrivalMs: number;
}

type Call = Omit<executor.Call, "framework_id" | "executor_id">;

/**
 * Simulates HTTP between an agent and the executors on its machine. Calls arrive or fail in order. A stream delivers events in
 * order until it breaks, and then both sides are notified.
 */
export class ExecutorStreams {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #agent: AgentEndpoint;
  readonly #streams = new Map<string, Stream>();

  constructor(queue: EventQueue, random: Random, agent: AgentEndpoint) {
    this.#queue = queue;
    this.#random = random;
    this.#agent = agent;
  }

  /** Creates the link to the agent for one executor process. */
  connect(process: ExecutorProcess, { frameworkId, executorId }: ExecutorIds): ExecutorLink {
    const ids = { frameworkId, executorId };
    let lastArrivalMs = 0;
    let refusals = 0;
    /** Runs `act` if the agent accepts the call, and `failed` otherwise. */
    const call = (made: Call, act: () => void, failed: () => void = () => {}): void => {
      lastArrivalMs = Math.max(lastArrivalMs, this.#queue.nowMs + 1 + this.#random.int(4));
      this.#queue.at(lastArrivalMs, () => {
        const state = this.#agent.state();
        const whole = { ...made, framework_id: { value: frameworkId }, executor_id: { value: executorId } };
        if (state && executorCallProblem(state, whole) === undefined) act();
        else failed();
      });
    };
    return {
      subscribe: ({ tasks, updates }) =>
        call(
          { type: "SUBSCRIBE" },
          () =>
            this.#agent.deliver({
              kind: "executorSubscribed",
              ...ids,
              connection: { kind: "stream", streamId: this.#open(process) },
              unacknowledgedTasks: tasks.map(({ task_id }) => task_id.value),
              unacknowledgedUpdates: updates,
            }),
          () => process.disconnected(),
        ),
      update: (status) => {
        const before = refusals;
        const refuse = (): void => {
          refusals++;
          process.refused();
        };
        const take = (): void =>
          before === refusals ? this.#agent.deliver({ kind: "executorUpdated", ...ids, status }) : refuse();
        call({ type: "UPDATE", update: { status } }, take, refuse);
      },
      sendMessage: (data) =>
        call({ type: "MESSAGE", message: { data } }, () => this.#agent.deliver({ kind: "executorSpoke", ...ids, data })),
      leave: () => this.#breakOf(process),
      end: () => this.#breakOf(process),
    };
  }

  /** Performs the agent's `sendToExecutor` effect. */
  send(streamId: string, event: executor.Event): void {
    this.#onStream(streamId, ({ process }) => process.receive(event));
  }

  /** Performs the agent's `closeExecutorStream` effect. */
  close(streamId: string): void {
    this.#onStream(streamId, (stream) => this.#break(stream));
  }

  /** Breaks all streams and notifies both sides. Also called when the agent process exits. */
  breakAll(): void {
    for (const stream of this.#streams.values()) this.#break(stream);
  }

  #open(process: ExecutorProcess): string {
    const id = this.#random.uuid();
    this.#streams.set(id, { id, process, lastArrivalMs: 0 });
    return id;
  }

  /** Delivers in order, and drops anything that would arrive after the stream has closed. */
  #onStream(streamId: string, arrive: (stream: Stream) => void): void {
    const stream = this.#streams.get(streamId);
    if (!stream) return;
    stream.lastArrivalMs = Math.max(stream.lastArrivalMs, this.#queue.nowMs + 1 + this.#random.int(4));
    this.#queue.at(stream.lastArrivalMs, () => this.#streams.has(streamId) && arrive(stream));
  }

  #breakOf(process: ExecutorProcess): void {
    for (const stream of this.#streams.values()) if (stream.process === process) this.#break(stream);
  }

  #break({ id, process }: Stream): void {
    this.#streams.delete(id);
    const incarnation = this.#agent.incarnation();
    this.#queue.after(1 + this.#random.int(50), () => {
      if (incarnation !== undefined && this.#agent.incarnation() === incarnation)
        this.#agent.deliver({ kind: "executorDisconnected", streamId: id });
    });
    const isReplaced = [...this.#streams.values()].some((other) => other.process === process);
    if (!isReplaced) this.#queue.after(1 + this.#random.int(50), () => process.disconnected());
  }
}
