import type { ContainerSpec, Exit, Random } from "@mesolite/base";
import type { TaskStatus } from "@mesolite/wire";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SimulatedNetwork } from "../platform/simulated-network.ts";
import { executorCommand } from "./executor-container.ts";
import { connectDriver } from "./executor-driver.ts";
import { drawExecutorManners } from "./executor-manners.ts";
import { ExecutorProcess } from "./executor-process.ts";
import { type AgentDoor, ExecutorStreams } from "./executor-streams.ts";
import type { Program, RunningTask } from "./scripted-host.ts";

export interface ExecutorHostParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly network: SimulatedNetwork;
  readonly hostname: string;
  readonly agentPid: string;
  readonly agent: AgentDoor;
  /** Ids of all tasks of the machine. */
  readonly neighbours: () => readonly string[];
  /** An executor was told that its agent has stored what it said of its own task. */
  readonly acknowledged: (frameworkId: string, status: TaskStatus) => void;
}

/** The executors' processes of one machine. */
export class ExecutorHost {
  readonly streams: ExecutorStreams;
  readonly #parts: ExecutorHostParts;
  #drivers = 0;

  constructor(parts: ExecutorHostParts) {
    this.#parts = parts;
    this.streams = new ExecutorStreams(parts.queue, parts.random, parts.agent);
  }

  /** The program of a container that has just started, when it is an executor. */
  start(spec: ContainerSpec, [word, connection]: readonly string[], exit: (exit: Exit) => void): Program | undefined {
    if (word !== executorCommand) return undefined;
    const { queue, random, neighbours, acknowledged } = this.#parts;
    const { frameworkId } = spec;
    const parts = {
      queue,
      random,
      exit,
      neighbours,
      manners: drawExecutorManners(random),
      acknowledged: (status: TaskStatus) => acknowledged(frameworkId, status),
    };
    const process = new ExecutorProcess(parts, (self) =>
      connection === "driver" ? connectDriver(self, spec, this.#placeOfDriver()) : this.streams.connect(self, spec),
    );
    return {
      terminate: () => process.terminate(),
      ended: () => process.ended(),
      tasks: () => process.running.map((taskId): RunningTask => ({ taskId, frameworkId, environment: {} })),
    };
  }

  #placeOfDriver() {
    const { network, hostname, agentPid } = this.#parts;
    return { network, address: `${hostname}:${40_000 + this.#drivers++}`, machine: hostname, agentPid };
  }
}
