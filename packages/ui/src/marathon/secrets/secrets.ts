import { queryOptions } from "@tanstack/react-query";
import { marathon } from "../client.ts";

/** No event tells of them. */
const pollMs = 15_000;

export const secrets = queryOptions({
  queryKey: ["secrets"],
  queryFn: ({ signal }) => marathon.secrets.list({ signal }),
  refetchInterval: pollMs,
});

/** What is copied often ends with a line break that nobody means: a password with one is refused everywhere. Several lines stay as they are. */
export function withoutBreak(value: string): string {
  return value.indexOf("\n") === value.length - 1 ? value.slice(0, -1) : value;
}

export const setSecret = (name: string, value: string): Promise<unknown> =>
  marathon.secrets.set(name.trim(), { value: withoutBreak(value) });
/** @param isForced also while something uses it */
export const deleteSecret = (name: string, isForced: boolean): Promise<unknown> =>
  marathon.secrets.remove(name, { force: isForced });
