import type { Exit, Limitation } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import type { Isolator } from "../../isolators/isolator.ts";
import { isSupervisor } from "../container-processes.ts";
import type { ContainerTree } from "./container-tree.ts";
import type { ProcessContainer } from "./process-container.ts";

/** Each running container is polled once every `tickMs * ticksPerRound`. */
const tickMs = 250;
const ticksPerRound = 8;

interface MonitorCallbacks {
  /** The container's supervisor died without reporting. */
  readonly onGone: (container: ProcessContainer) => void;
  /** The container exceeded a limit for which it must be killed. Its `limitation` field says which. */
  readonly onLimit: (container: ProcessContainer) => void;
  readonly onThrottled: (containerId: string, message: string) => void;
  readonly log: (message: string) => void;
}

/** Polls the running containers in turn for exceeded limits, throttling and dead supervisors. */
export class ContainerMonitor {
  readonly #containers: ContainerTree;
  readonly #isolators: readonly Isolator[];
  readonly #callbacks: MonitorCallbacks;
  #ticker: NodeJS.Timeout | undefined;
  #unvisited: ProcessContainer[] = [];
  /** Whether a failure has been logged and no poll has succeeded since. */
  #isFailing = false;

  constructor(containers: ContainerTree, isolators: readonly Isolator[], callbacks: MonitorCallbacks) {
    this.#containers = containers;
    this.#isolators = isolators;
    this.#callbacks = callbacks;
  }

  /** Call this after adding a container. */
  wake(): void {
    this.#ticker ??= setInterval(() => this.#tick(), tickMs).unref();
  }

  /**
   * Returns the limit that the container or one of its ancestors exceeded. All containers killed for the same limit report the
   * same reason.
   */
  limitationOf({ containerId, parent }: ProcessContainer): Limitation | undefined {
    for (const isolator of this.#isolators) {
      const limitation = isolator.limitation?.(containerId);
      if (limitation) return limitation;
    }
    const outer = this.#containers.get(parent);
    return outer && (outer.limitation ?? this.limitationOf(outer));
  }

  /** Returns the limit or the shortage that has ended the container. A shell reports a child's SIGKILL as status 137. */
  causeOfExit(container: ProcessContainer, exit: Exit): Limitation | undefined {
    const limitation = container.limitation ?? this.limitationOf(container);
    const wasKilled = exit.kind === "signaled" ? exit.signal === 9 : exit.kind !== "exited" || exit.code === 137;
    if (limitation || !wasKilled) return limitation;
    return this.#isolators.map((isolator) => isolator.causeOfFailure?.(container.containerId)).find(Boolean);
  }

  reportThrottling({ containerId }: ProcessContainer): void {
    for (const isolator of this.#isolators) {
      const message = isolator.throttleNotice?.(containerId);
      if (message !== undefined) this.#callbacks.onThrottled(containerId, message);
    }
  }

  /** Logs only the first failure until a poll succeeds again, so that a resource shortage does not flood the log. */
  logFailure({ containerId }: ProcessContainer, message: string): void {
    if (!this.#isFailing) this.#callbacks.log(`container ${containerId}: ${message}`);
    this.#isFailing = true;
  }

  close(): void {
    clearInterval(this.#ticker);
  }

  #tick(): void {
    if (this.#containers.size === 0) this.#ticker = void clearInterval(this.#ticker);
    if (this.#unvisited.length === 0) this.#unvisited = this.#containers.all();
    const count = Math.ceil(this.#containers.size / ticksPerRound);
    for (const container of this.#unvisited.splice(0, count)) if (container.phase === "running") this.#visit(container);
  }

  /** Polls one container. A failed poll changes nothing, and the container is polled again in 2 s. */
  #visit(container: ProcessContainer): void {
    try {
      if (!container.isHeld && !isSupervisor(container)) return this.#callbacks.onGone(container);
      if (!container.limitation) {
        container.limitation = this.limitationOf(container);
        if (container.limitation) this.#callbacks.onLimit(container);
        else this.reportThrottling(container);
      }
      this.#isFailing = false;
    } catch (error) {
      this.logFailure(container, `cannot determine whether the container is running: ${errorMessage(error)}`);
    }
  }
}
