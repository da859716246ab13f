import { queryOptions } from "@tanstack/react-query";
import { marathon } from "../client.ts";

/** No event reports changes to secrets, so they are polled. */
const pollMs = 15_000;

export const secrets = queryOptions({
  queryKey: ["secrets"],
  queryFn: ({ signal }) => marathon.secrets.list({ signal }),
  refetchInterval: pollMs,
});

/**
 * Strips the trailing line break from a single-line value. Pasted text often has one by accident, which would make a password
 * invalid. Multi-line values are unchanged.
 */
export function withoutBreak(value: string): string {
  return value.indexOf("\n") === value.length - 1 ? value.slice(0, -1) : value;
}

export const setSecret = (name: string, value: string): Promise<unknown> =>
  marathon.secrets.set(name.trim(), { value: withoutBreak(value) });
/** @param isForced deletes the secret even if it is in use */
export const deleteSecret = (name: string, isForced: boolean): Promise<unknown> =>
  marathon.secrets.remove(name, { force: isForced });
