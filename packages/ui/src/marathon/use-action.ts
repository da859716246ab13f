import { useQueryClient } from "@tanstack/react-query";
import { statusOf } from "../shared/http.ts";
import { useRequest } from "../shared/use-request.ts";
import { isRefetchable } from "./destroyed-app.ts";

export interface Action {
  readonly error: Error | null;
  readonly isPending: boolean;
  readonly isSuccess: boolean;
  /**
   * True if the last attempt conflicted with a deployment of the same app. `run(true)` cancels that deployment and applies the
   * change.
   */
  readonly isLocked: boolean;
  run(force: boolean): void;
}

/** Sends a change to Marathon, and refetches all displayed data when it succeeds. */
export function useAction(send: (force: boolean) => Promise<unknown>, done?: () => Promise<void> | void): Action {
  const queries = useQueryClient();
  const { error, isPending, isSuccess, run } = useRequest(send, async () => {
    await done?.();
    // The usage is left out, because its request waits for agents that do not respond.
    await queries.invalidateQueries({ predicate: (query) => query.queryKey[0] !== "usage" && isRefetchable(query) });
  });
  return { error, isPending, isSuccess, isLocked: statusOf(error) === 409, run };
}
