import { type Exit, type Random, toVersion4Uuid, unreachable } from "@mesolite/base";
import type { executor, TaskInfo, TaskState, TaskStatus } from "@mesolite/wire";
import type { EventQueue } from "../platform/event-queue.ts";
import type { ExecutorBehavior } from "./executor-behavior.ts";

/** The tasks and status updates of an executor that the agent has not acknowledged yet. */
export interface Unacknowledged {
  readonly tasks: readonly TaskInfo[];
  readonly updates: readonly TaskStatus[];
}

/** An executor's connection to its agent: a v1 API stream or a legacy driver. Messages sent while disconnected are lost. */
export interface ExecutorLink {
  /** Subscribes or resubscribes. The result is either a SUBSCRIBED event or a call to `disconnected`. */
  subscribe(unacknowledged: Unacknowledged): void;
  /**
   * Sends a status update. If the agent rejects it, `ExecutorProcess.refused` is called for this update and for any later updates
   * that are already in flight.
   */
  update(status: TaskStatus): void;
  sendMessage(data: Uint8Array): void;
  /** Closes the connection so that the executor reconnects. This does nothing for a legacy driver. */
  leave(): void;
  /** Called when the process has exited. */
  end(): void;
}

/** The dependencies of an executor process. */
export interface ExecutorProcessParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly behavior: ExecutorBehavior;
  readonly exit: (exit: Exit) => void;
  /** Returns the IDs of all tasks on the machine, including those of other executors. */
  readonly neighbours: () => readonly string[];
  /** Called when the agent acknowledges a status update for one of this executor's own tasks. */
  readonly acknowledged: (status: TaskStatus) => void;
}

interface Task {
  readonly info: TaskInfo;
  /** The tasks of the same task group. If one fails or is killed, the others are killed. */
  readonly group: readonly string[];
  isOver: boolean;
}

/** The `--recovery_timeout` of the simulated agents. An executor exits after being disconnected for this long. */
export const recoveryTimeoutMs = 60_000;
const resendIntervalMs = 10_000;

/**
 * Simulates a custom executor. It runs each task according to the script in its `data` (`finish MS`, `fail MS`, `run`), retries
 * status updates until they are acknowledged, and survives agent restarts. Its `ExecutorBehavior` determines how it misbehaves.
 */
export class ExecutorProcess {
  readonly #parts: ExecutorProcessParts;
  readonly #link: ExecutorLink;
  readonly #tasks = new Map<string, Task>();
  /** Tasks for which no update has been acknowledged yet. */
  readonly #unacknowledgedTasks = new Set<string>();
  /** Unacknowledged updates by UUID, in the order in which they were created. */
  readonly #unacknowledgedUpdates = new Map<string, TaskStatus>();
  #isConnected = false;
  #isBehind = false;
  #isTerminating = false;
  #hasEnded = false;
  /** Incremented on every connect and disconnect, to invalidate earlier recovery timeouts. */
  #connections = 0;

  constructor(parts: ExecutorProcessParts, connect: (self: ExecutorProcess) => ExecutorLink) {
    this.#parts = parts;
    this.#link = connect(this);
    const { registersAfterMs, diesAfterMs, leavesEveryMs, claimsOthers } = parts.behavior;
    if (registersAfterMs !== undefined) this.#after(registersAfterMs, () => this.#subscribe());
    if (diesAfterMs !== undefined) this.#after(diesAfterMs, () => this.#exit({ kind: "signaled", signal: 11 }));
    if (leavesEveryMs !== undefined) this.#every(leavesEveryMs, () => this.#link.leave());
    if (claimsOthers) this.#every(10_000, () => this.#claimOther());
    this.#every(resendIntervalMs, () => this.#resendUpdates());
    this.#watchIdleness();
  }

  /** The IDs of the running tasks. */
  get running(): readonly string[] {
    return [...this.#tasks].filter(([, { isOver }]) => !isOver).map(([id]) => id);
  }

  /** Handles an event from the agent. */
  receive(event: executor.Event): void {
    if (this.#hasEnded) return;
    switch (event.type) {
      case "SUBSCRIBED":
        this.#isConnected = true;
        this.#connections++;
        return;
      case "LAUNCH":
        return event.launch && this.#launch([event.launch.task]);
      case "LAUNCH_GROUP":
        return this.#launch(event.launch_group?.task_group.tasks ?? []);
      case "KILL":
        return event.kill && this.#kill(event.kill.task_id.value);
      case "ACKNOWLEDGED":
        return event.acknowledged && this.#acknowledged(event.acknowledged);
      case "MESSAGE":
        return this.#link.sendMessage(event.message?.data ?? new Uint8Array());
      case "SHUTDOWN":
        return this.terminate();
      case "ERROR":
      case "HEARTBEAT":
      case "UNKNOWN":
      case undefined:
        return;
      default:
        return unreachable(event.type);
    }
  }

  /** Handles a lost connection or a failed attempt to connect. The executor retries until the recovery timeout expires. */
  disconnected(): void {
    if (this.#hasEnded) return;
    if (this.#isConnected) this.#startRecoveryTimeout();
    this.#isConnected = false;
    this.#after(100 + this.#parts.random.int(1_900), () => this.#isConnected || this.#subscribe());
  }

  /** Handles a rejected update. The executor stops sending, and after a delay resends all pending updates in order. */
  refused(): void {
    if (this.#isBehind) return;
    this.#isBehind = true;
    this.#after(1_000, () => {
      this.#isBehind = false;
      this.#resendUpdates();
    });
  }

  /** Handles the reconnect request of a restarted agent. A legacy driver never reconnects on its own. */
  reconnect(): void {
    if (!this.#hasEnded) this.#subscribe();
  }

  /** Handles the lost connection of a legacy driver. */
  abandoned(): void {
    if (this.#hasEnded) return;
    if (!this.#isConnected) return this.#exit({ kind: "exited", code: 1 }); // The executor never registered, so the agent will not ask it to reconnect.
    this.#isConnected = false;
    this.#startRecoveryTimeout();
  }

  /** Handles SHUTDOWN or SIGTERM: kills all tasks, then exits. */
  terminate(): void {
    if (this.#isTerminating || this.#hasEnded || this.#parts.behavior.hangsInShutdown) return;
    this.#isTerminating = true;
    for (const id of this.running) this.#endTask(id, "TASK_KILLED");
    this.#after(this.#parts.random.int(2_000), () => this.#exit({ kind: "exited", code: 0 }));
  }

  /** Called when the process has exited, for any reason. */
  ended(): void {
    this.#hasEnded = true;
    this.#link.end();
  }

  #subscribe(): void {
    const tasks = [...this.#unacknowledgedTasks].flatMap((id) => this.#tasks.get(id)?.info ?? []);
    this.#link.subscribe({ tasks, updates: [...this.#unacknowledgedUpdates.values()] });
  }

  #startRecoveryTimeout(): void {
    const lost = ++this.#connections;
    this.#after(recoveryTimeoutMs, () => lost === this.#connections && this.#exit({ kind: "exited", code: 1 }));
  }

  #launch(infos: readonly TaskInfo[]): void {
    const group = infos.map((info) => info.task_id.value);
    for (const info of infos) {
      const id = info.task_id.value;
      if (this.#tasks.has(id)) continue;
      this.#tasks.set(id, { info, group, isOver: false });
      this.#unacknowledgedTasks.add(id);
      this.#sendUpdate(id, "TASK_RUNNING");
      this.#follow(id, new TextDecoder().decode(info.data));
    }
  }

  #follow(taskId: string, script: string): void {
    const [word, ms = "0"] = script.split(" ");
    if (word === "finish") this.#after(Number(ms), () => this.#endTask(taskId, "TASK_FINISHED"));
    if (word === "fail") this.#after(Number(ms), () => this.#endTask(taskId, "TASK_FAILED"));
  }

  #kill(taskId: string): void {
    if (!this.#parts.behavior.ignoresKills) this.#after(this.#parts.random.int(500), () => this.#endTask(taskId, "TASK_KILLED"));
  }

  #endTask(taskId: string, state: TaskState): void {
    const task = this.#tasks.get(taskId);
    if (!task || task.isOver || this.#hasEnded) return;
    const { crashesOnTerminalUpdate } = this.#parts.behavior;
    if (crashesOnTerminalUpdate === "before") return this.#exit({ kind: "exited", code: 2 });
    task.isOver = true;
    this.#sendUpdate(taskId, state);
    if (crashesOnTerminalUpdate === "after") return this.#exit({ kind: "exited", code: 2 });
    if (state !== "TASK_FINISHED") for (const other of task.group) this.#endTask(other, "TASK_KILLED");
    this.#watchIdleness();
  }

  #sendUpdate(taskId: string, state: TaskState): void {
    const { random, queue } = this.#parts;
    const uuid = toVersion4Uuid(Uint8Array.from({ length: 16 }, () => random.int(256)));
    const status: TaskStatus = { task_id: { value: taskId }, state, uuid, timestamp: queue.nowMs / 1000 };
    this.#unacknowledgedUpdates.set(uuid.join(), status);
    if (this.#isConnected && !this.#isBehind) this.#link.update(status);
  }

  #resendUpdates(): void {
    if (this.#isConnected && !this.#isBehind)
      for (const status of this.#unacknowledgedUpdates.values()) this.#link.update(status);
  }

  #claimOther(): void {
    const others = this.#parts.neighbours().filter((id) => !this.#tasks.has(id));
    if (others.length > 0 && this.#isConnected) this.#sendUpdate(this.#parts.random.pick(others), "TASK_FAILED");
  }

  #acknowledged({ task_id, uuid }: executor.Event_Acknowledged): void {
    const status = this.#unacknowledgedUpdates.get(uuid.join());
    this.#unacknowledgedUpdates.delete(uuid.join());
    this.#unacknowledgedTasks.delete(task_id.value);
    if (status && this.#tasks.has(task_id.value)) this.#parts.acknowledged(status);
  }

  #watchIdleness(): void {
    const { idleMs } = this.#parts.behavior;
    const known = this.#tasks.size;
    if (idleMs === undefined) return;
    this.#after(5_000 + idleMs, () => {
      if (this.#tasks.size === known && this.running.length === 0) this.#exit({ kind: "exited", code: 0 });
    });
  }

  #exit(exit: Exit): void {
    if (!this.#hasEnded) this.#parts.exit(exit);
  }

  /** Schedules an action that is skipped if the process has exited by then. */
  #after(delayMs: number, act: () => void): void {
    this.#parts.queue.after(delayMs, () => this.#hasEnded || act());
  }

  #every(periodMs: number, act: () => void): void {
    this.#after(periodMs, () => {
      act();
      this.#every(periodMs, act);
    });
  }
}
