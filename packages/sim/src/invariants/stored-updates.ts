import type { TaskStatus } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/**
 * What executors said of their own tasks, and were told that their agent has stored. An executor forgets it then: from there on the agent
 * alone answers for it.
 */
export class StoredUpdates {
  readonly #stored: { readonly frameworkId: string; readonly status: TaskStatus }[] = [];

  acknowledged(frameworkId: string, status: TaskStatus): void {
    this.#stored.push({ frameworkId, status });
  }

  /**
   * In calm: each of them has reached its framework.
   * @param isDelivered whether a framework was told the update with this uuid
   * @param isRemoved whether a framework is not there any more, or was removed once: nobody has to hear of its tasks
   */
  checkDelivered(isDelivered: (status: TaskStatus) => boolean, isRemoved: (frameworkId: string) => boolean): void {
    for (const { frameworkId, status } of this.#stored) {
      if (isRemoved(frameworkId) || isDelivered(status)) continue;
      throw new Violation(
        "updates",
        `${status.state} of task ${status.task_id.value} was acknowledged to its executor, and never reached its framework`,
      );
    }
  }
}
