import { type Exit, type Random, toVersion4Uuid, unreachable } from "@mesolite/base";
import type { executor, TaskInfo, TaskState, TaskStatus } from "@mesolite/wire";
import type { EventQueue } from "../platform/event-queue.ts";
import type { ExecutorBehavior } from "./executor-manners.ts";

/** What an executor has said, or was told, without having heard an acknowledgement. */
export interface Unacknowledged {
  readonly tasks: readonly TaskInfo[];
  readonly updates: readonly TaskStatus[];
}

/** An executor's way to its agent: a stream of the v1 API, or an old driver. What is said without a connection is lost. */
export interface ExecutorLink {
  /** For the first time or again; answered by SUBSCRIBED, or by `disconnected`. */
  subscribe(unacknowledged: Unacknowledged): void;
  /** A refused one is answered by `refused`; so are those that were sent right after it. */
  update(status: TaskStatus): void;
  speak(data: Uint8Array): void;
  /** Closes the connection, so that a new one may follow. An old driver can't do that by itself. */
  leave(): void;
  /** The process has ended. */
  end(): void;
}

/** Whose process it is, and what it may ask of its machine. */
export interface ExecutorProcessParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly manners: ExecutorBehavior;
  readonly exit: (exit: Exit) => void;
  /** Ids of all tasks of the machine, whoever runs them. */
  readonly neighbours: () => readonly string[];
  /** The agent has acknowledged what the process said of a task of its own. */
  readonly acknowledged: (status: TaskStatus) => void;
}

interface Task {
  readonly info: TaskInfo;
  /** The tasks that were launched with it: they end together. */
  readonly group: readonly string[];
  isOver: boolean;
}

/** As long as the agent's flag `--recovery_timeout` of the simulated machines: then an executor gives its agent up. */
export const recoveryTimeoutMs = 60_000;
const repeatMs = 10_000;

/**
 * The process of an executor that a framework brought. It runs several tasks, each for as long as its `data` says (`finish MS`, `fail MS`,
 * `run`), tells of them until it is acknowledged, and outlives its agent. Its manners say what goes wrong with it.
 */
export class ExecutorProcess {
  readonly #parts: ExecutorProcessParts;
  readonly #link: ExecutorLink;
  readonly #tasks = new Map<string, Task>();
  /** Tasks of which no update has been acknowledged. */
  readonly #unseen = new Set<string>();
  /** By uuid, in the order in which they were said. */
  readonly #untold = new Map<string, TaskStatus>();
  #isConnected = false;
  #isBehind = false;
  #isEnding = false;
  #hasEnded = false;
  /** Grows with everything that happens to the connection. */
  #connections = 0;

  constructor(parts: ExecutorProcessParts, connect: (self: ExecutorProcess) => ExecutorLink) {
    this.#parts = parts;
    this.#link = connect(this);
    const { registersAfterMs, diesAfterMs, leavesEveryMs, claimsOthers } = parts.manners;
    if (registersAfterMs !== undefined) this.#after(registersAfterMs, () => this.#subscribe());
    if (diesAfterMs !== undefined) this.#after(diesAfterMs, () => this.#exit({ kind: "signaled", signal: 11 }));
    if (leavesEveryMs !== undefined) this.#every(leavesEveryMs, () => this.#link.leave());
    if (claimsOthers) this.#every(10_000, () => this.#claimOther());
    this.#every(repeatMs, () => this.#repeat());
    this.#watchIdleness();
  }

  /** Ids of the tasks that run in it. */
  get running(): readonly string[] {
    return [...this.#tasks].filter(([, { isOver }]) => !isOver).map(([id]) => id);
  }

  /** The agent has something to say. */
  hear(event: executor.Event): void {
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
        return this.#link.speak(event.message?.data ?? new Uint8Array());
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

  /** The connection is gone, or there was none: it tries again until it gives its agent up. */
  disconnected(): void {
    if (this.#hasEnded) return;
    if (this.#isConnected) this.#giveUpLater();
    this.#isConnected = false;
    this.#after(100 + this.#parts.random.int(1_900), () => this.#isConnected || this.#subscribe());
  }

  /** The agent does not take an update now: all that wait are said again in their order, and nothing before. */
  refused(): void {
    if (this.#isBehind) return;
    this.#isBehind = true;
    this.#after(1_000, () => {
      this.#isBehind = false;
      this.#repeat();
    });
  }

  /** An old driver can only wait for its agent to come back, which then asks for this. */
  reconnect(): void {
    if (!this.#hasEnded) this.#subscribe();
  }

  /** The connection of an old driver is gone. */
  abandoned(): void {
    if (this.#hasEnded) return;
    if (!this.#isConnected) return this.#exit({ kind: "exited", code: 1 }); // It has never got as far as being remembered.
    this.#isConnected = false;
    this.#giveUpLater();
  }

  /** SHUTDOWN of its agent, or SIGTERM: its tasks end, then it does. */
  terminate(): void {
    if (this.#isEnding || this.#hasEnded || this.#parts.manners.hangsInShutdown) return;
    this.#isEnding = true;
    for (const id of this.running) this.#endTask(id, "TASK_KILLED");
    this.#after(this.#parts.random.int(2_000), () => this.#exit({ kind: "exited", code: 0 }));
  }

  /** The process is no more, by whatever means. */
  ended(): void {
    this.#hasEnded = true;
    this.#link.end();
  }

  #subscribe(): void {
    const tasks = [...this.#unseen].flatMap((id) => this.#tasks.get(id)?.info ?? []);
    this.#link.subscribe({ tasks, updates: [...this.#untold.values()] });
  }

  #giveUpLater(): void {
    const lost = ++this.#connections;
    this.#after(recoveryTimeoutMs, () => lost === this.#connections && this.#exit({ kind: "exited", code: 1 }));
  }

  #launch(infos: readonly TaskInfo[]): void {
    const group = infos.map((info) => info.task_id.value);
    for (const info of infos) {
      const id = info.task_id.value;
      if (this.#tasks.has(id)) continue;
      this.#tasks.set(id, { info, group, isOver: false });
      this.#unseen.add(id);
      this.#say(id, "TASK_RUNNING");
      this.#follow(id, new TextDecoder().decode(info.data));
    }
  }

  #follow(taskId: string, script: string): void {
    const [word, ms = "0"] = script.split(" ");
    if (word === "finish") this.#after(Number(ms), () => this.#endTask(taskId, "TASK_FINISHED"));
    if (word === "fail") this.#after(Number(ms), () => this.#endTask(taskId, "TASK_FAILED"));
  }

  #kill(taskId: string): void {
    if (!this.#parts.manners.ignoresKills) this.#after(this.#parts.random.int(500), () => this.#endTask(taskId, "TASK_KILLED"));
  }

  #endTask(taskId: string, state: TaskState): void {
    const task = this.#tasks.get(taskId);
    if (!task || task.isOver || this.#hasEnded) return;
    const { crashesOnTerminalUpdate } = this.#parts.manners;
    if (crashesOnTerminalUpdate === "before") return this.#exit({ kind: "exited", code: 2 });
    task.isOver = true;
    this.#say(taskId, state);
    if (crashesOnTerminalUpdate === "after") return this.#exit({ kind: "exited", code: 2 });
    if (state !== "TASK_FINISHED") for (const other of task.group) this.#endTask(other, "TASK_KILLED");
    this.#watchIdleness();
  }

  #say(taskId: string, state: TaskState): void {
    const { random, queue } = this.#parts;
    const uuid = toVersion4Uuid(Uint8Array.from({ length: 16 }, () => random.int(256)));
    const status: TaskStatus = { task_id: { value: taskId }, state, uuid, timestamp: queue.nowMs / 1000 };
    this.#untold.set(uuid.join(), status);
    if (this.#isConnected && !this.#isBehind) this.#link.update(status);
  }

  #repeat(): void {
    if (this.#isConnected && !this.#isBehind) for (const status of this.#untold.values()) this.#link.update(status);
  }

  #claimOther(): void {
    const others = this.#parts.neighbours().filter((id) => !this.#tasks.has(id));
    if (others.length > 0 && this.#isConnected) this.#say(this.#parts.random.pick(others), "TASK_FAILED");
  }

  #acknowledged({ task_id, uuid }: executor.Event_Acknowledged): void {
    const status = this.#untold.get(uuid.join());
    this.#untold.delete(uuid.join());
    this.#unseen.delete(task_id.value);
    if (status && this.#tasks.has(task_id.value)) this.#parts.acknowledged(status);
  }

  #watchIdleness(): void {
    const { idleMs } = this.#parts.manners;
    const known = this.#tasks.size;
    if (idleMs === undefined) return;
    this.#after(5_000 + idleMs, () => {
      if (this.#tasks.size === known && this.running.length === 0) this.#exit({ kind: "exited", code: 0 });
    });
  }

  #exit(exit: Exit): void {
    if (!this.#hasEnded) this.#parts.exit(exit);
  }

  /** While the process lives. */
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
