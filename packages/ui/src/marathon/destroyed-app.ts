/**
 * Suspends the refetching of an app from the request that destroys it until its page has closed. Marathon's events about the
 * deletion can arrive before the response, and every refetch would return 404.
 */
import type { Query, QueryClient } from "@tanstack/react-query";

let destroyedId: string | undefined;

export function isRefetchable({ queryKey }: Pick<Query, "queryKey">): boolean {
  return destroyedId === undefined || queryKey[1] !== destroyedId;
}

/** Also cancels the app's requests that are in progress. */
export function suspendApp(queries: QueryClient, id: string): Promise<void> {
  destroyedId = id;
  return queries.cancelQueries({ predicate: (query) => !isRefetchable(query) });
}

/** Discards the app's data, unless a page still displays it. */
export function releaseApp(queries: QueryClient): void {
  queries.removeQueries({ predicate: (query) => !isRefetchable(query) && query.getObserversCount() === 0 });
  destroyedId = undefined;
}
