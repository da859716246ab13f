import { useMutation, type UseMutationResult, useQueryClient } from "@tanstack/react-query";
import { useRef } from "react";
import { statusOf } from "./http.ts";

export type UserRequest<Result, Input> = Pick<
  UseMutationResult<Result, Error, Input>,
  "data" | "error" | "isPending" | "isSuccess"
> & {
  readonly run: (input: Input) => void;
};

/** Every action of both UIs is sent through this hook. It is sent now or not at all, and never while the same one is running. */
export function useRequest<Result, Input = void>(
  send: (input: Input) => Promise<Result>,
  done?: () => Promise<void> | void,
): UserRequest<Result, Input> {
  const queries = useQueryClient();
  // `isPending` changes only with a later render.
  const isRunning = useRef(false);
  const { data, error, isPending, isSuccess, mutate } = useMutation({
    mutationFn: send,
    onSuccess: () => done?.(),
    // Without a response, only the server's data shows whether the request has arrived.
    onError: (failure) => void (statusOf(failure) === 0 && queries.invalidateQueries()),
    onSettled: () => void (isRunning.current = false),
  });
  const run = (input: Input): void => {
    if (isRunning.current) return;
    isRunning.current = true;
    mutate(input);
  };
  return { data, error, isPending, isSuccess, run };
}
