import { useMutation, useQueryClient } from "@tanstack/react-query";
import { statusOf } from "../shared/http.ts";

export interface Action {
  readonly error: Error | null;
  readonly isPending: boolean;
  /** True when the last try met a running deployment of the same app; `run(true)` stops that and goes on. */
  readonly isLocked: boolean;
  run(force: boolean): void;
}

/** A change sent to Marathon; everything shown is asked for again when it is done. */
export function useAction(send: (force: boolean) => Promise<unknown>, done?: () => Promise<void> | void): Action {
  const queries = useQueryClient();
  const { error, isPending, mutate } = useMutation({
    mutationFn: send,
    onSuccess: async () => {
      await done?.();
      await queries.invalidateQueries();
    },
  });
  return { error, isPending, isLocked: statusOf(error) === 409, run: mutate };
}
