import type { ContainerSpec, Exit, Random } from "@mesolite/base";
import type { TaskStatus } from "@mesolite/wire";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SimulatedNetwork } from "../platform/simulated-network.ts";
import { executorCommand } from "./executor-container.ts";
import { connectDriver } from "./executor-driver.ts";
import { drawExecutorBehavior } from "./executor-behavior.ts";
import { ExecutorProcess } from "./executor-process.ts";
import { type AgentEndpoint, ExecutorStreams } from "./executor-streams.ts";
import type { Program, RunningTask } from "./scripted-host.ts";

export interface ExecutorHostParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly network: SimulatedNetwork;
  readonly hostname: string;
  readonly agentPid: string;
  readonly agent: AgentEndpoint;
  /** Returns the IDs of all tasks on the machine. */
  readonly neighbours: () => readonly string[];
  /** Called when the agent acknowledges an executor's status update for one of the executor's own tasks. */
  readonly acknowledged: (frameworkId: string, status: TaskStatus) => void;
}

/** The executor processes of one machine. */
export class ExecutorHost {
  readonly streams: ExecutorStreams;
  readonly #parts: ExecutorHostParts;
  #drivers = 0;

  constructor(parts: ExecutorHostParts) {
    this.#parts = parts;
    this.streams = new ExecutorStreams(parts.queue, parts.random, parts.agent);
  }

  /** Returns the program for a newly started container, or undefined if the container is not an executor. */
  start(spec: ContainerSpec, [word, connection]: readonly string[], exit: (exit: Exit) => void): Program | undefined {
    if (word !== executorCommand) return undefined;
    const { queue, random, neighbours, acknowledged } = this.#parts;
    const { frameworkId } = spec;
    const parts = {
      queue,
      random,
      exit,
      neighbours,
      behavior: drawExecutorBehavior(random),
      acknowledged: (status: TaskStatus) => acknowledged(frameworkId, status),
    };
    const process = new ExecutorProcess(parts, (self) =>
      connection === "driver" ? connectDriver(self, spec, this.#nextDriverLocation()) : this.streams.connect(self, spec),
    );
    return {
      terminate: () => process.terminate(),
      ended: () => process.ended(),
      tasks: () => process.running.map((taskId): RunningTask => ({ taskId, frameworkId, environment: {} })),
    };
  }

  #nextDriverLocation() {
    const { network, hostname, agentPid } = this.#parts;
    return { network, address: `${hostname}:${40_000 + this.#drivers++}`, machine: hostname, agentPid };
  }
}
