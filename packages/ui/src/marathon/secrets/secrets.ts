import { queryOptions } from "@tanstack/react-query";
import { getJson, sendJson } from "../../shared/http.ts";

/** What `/v2/secrets` tells of one. Nobody is told its value. */
export interface Secret {
  readonly name: string;
  readonly changedAt: string;
  /** What uses it. */
  readonly apps: readonly string[];
  readonly jobs: readonly string[];
  /** Why tasks can't be given it. */
  readonly problem?: string;
}

/** No event tells of them. */
const pollMs = 15_000;

export const secrets = queryOptions({
  queryKey: ["secrets"],
  queryFn: async ({ signal }) => (await getJson<{ readonly secrets: readonly Secret[] }>("../v2/secrets", signal)).secrets,
  refetchInterval: pollMs,
});

/** With a slash in front it is the same one, as people write ids of apps. */
export function pathOf(name: string): string {
  const parts = name.trim().replace(/^\/+/, "").split("/");
  return `../v2/secrets/${parts.map(encodeURIComponent).join("/")}`;
}

/** What is copied often ends with a line break that nobody means: a password with one is refused everywhere. Several lines stay as they are. */
export function withoutBreak(value: string): string {
  return value.indexOf("\n") === value.length - 1 ? value.slice(0, -1) : value;
}

export const setSecret = (name: string, value: string): Promise<unknown> =>
  sendJson("PUT", pathOf(name), { value: withoutBreak(value) });
/** @param isForced also while something uses it */
export const deleteSecret = (name: string, isForced: boolean): Promise<unknown> =>
  sendJson("DELETE", `${pathOf(name)}${isForced ? "?force=true" : ""}`);
