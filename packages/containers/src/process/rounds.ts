import type { Limitation } from "@mesolite/base";
import type { Isolator } from "../isolators/isolator.ts";
import { isSupervisor } from "./container-processes.ts";
import type { ContainerTree } from "./container-tree.ts";
import type { ProcessContainer } from "./process-container.ts";

/** Every running container is looked at once in `tickMs * ticksPerRound`. */
const tickMs = 250;
const ticksPerRound = 8;

interface Findings {
  /** Its supervisor died without a word. */
  readonly onGone: (container: ProcessContainer) => void;
  /** It has met a limit that it may not live with: `limitation` says which. */
  readonly onLimit: (container: ProcessContainer) => void;
  readonly onThrottled: (containerId: string, message: string) => void;
  readonly log: (message: string) => void;
}

/** Looks at the running containers in turn: for what the kernel has ended or refused in them, and for supervisors that died. */
export class Rounds {
  readonly #containers: ContainerTree;
  readonly #isolators: readonly Isolator[];
  readonly #findings: Findings;
  readonly #ticker: NodeJS.Timeout;
  #unvisited: ProcessContainer[] = [];
  /** The log says that containers could not be looked at, and none has been since. */
  #troubled = false;

  constructor(containers: ContainerTree, isolators: readonly Isolator[], findings: Findings) {
    this.#containers = containers;
    this.#isolators = isolators;
    this.#findings = findings;
    this.#ticker = setInterval(() => this.#tick(), tickMs).unref();
  }

  /** What a container was ended for: its own limit, or that of the one in which it is nested. Whatever is killed for that has one reason. */
  limitationOf({ containerId, parent }: ProcessContainer): Limitation | undefined {
    for (const isolator of this.#isolators) {
      const limitation = isolator.limitation?.(containerId);
      if (limitation) return limitation;
    }
    const outer = this.#containers.get(parent);
    return outer && (outer.limitation ?? this.limitationOf(outer));
  }

  tellNews({ containerId }: ProcessContainer): void {
    for (const isolator of this.#isolators) {
      const message = isolator.throttleNotice?.(containerId);
      if (message !== undefined) this.#findings.onThrottled(containerId, message);
    }
  }

  /** Logs what could not be done, once until a look succeeds, however often it is tried: a shortage is no time to fill the log. */
  say({ containerId }: ProcessContainer, message: string): void {
    if (!this.#troubled) this.#findings.log(`container ${containerId}: ${message}`);
    this.#troubled = true;
  }

  close(): void {
    clearInterval(this.#ticker);
  }

  #tick(): void {
    if (this.#unvisited.length === 0) this.#unvisited = this.#containers.all();
    const count = Math.ceil(this.#containers.size / ticksPerRound);
    for (const container of this.#unvisited.splice(0, count)) if (container.phase === "running") this.#visit(container);
  }

  /** Nothing is concluded from a look that failed: the next one is 2 s away. */
  #visit(container: ProcessContainer): void {
    try {
      if (!container.isHeld && !isSupervisor(container)) return this.#findings.onGone(container);
      if (!container.limitation) {
        container.limitation = this.limitationOf(container);
        if (container.limitation) this.#findings.onLimit(container);
        else this.tellNews(container);
      }
      this.#troubled = false;
    } catch (error) {
      this.say(container, `cannot determine whether it is running: ${(error as Error).message}`);
    }
  }
}
