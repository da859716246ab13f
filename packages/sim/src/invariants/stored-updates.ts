import type { TaskStatus } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/**
 * Tracks the status updates that agents have acknowledged to executors. An executor discards an acknowledged update, so from then
 * on the agent alone is responsible for delivering it.
 */
export class StoredUpdates {
  readonly #stored: { readonly frameworkId: string; readonly status: TaskStatus }[] = [];

  acknowledged(frameworkId: string, status: TaskStatus): void {
    this.#stored.push({ frameworkId, status });
  }

  /**
   * Checks at quiescence that each update has reached its framework.
   * @param isDelivered whether the framework received the update with this UUID
   * @param isRemoved whether the framework is gone or was ever removed, in which case no delivery is required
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
