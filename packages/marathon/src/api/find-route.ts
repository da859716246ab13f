import type { ApiResponse } from "../messages.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Params } from "./request.ts";
import { routes, type Route } from "./routes.ts";

export type RouteMatch =
  | { readonly kind: "found"; readonly route: Route; readonly params: Params }
  | { readonly kind: "wrongMethod"; readonly allowed: readonly string[] }
  | { readonly kind: "notFound" };

/** @param path a path that {@link normalizePath} has normalized */
export function findRoute(method: string, path: string): RouteMatch {
  const matching = routes.flatMap((route) => {
    const match = route.pattern.exec(path);
    return match ? [{ route, params: match.slice(1) }] : [];
  });
  const found = matching.find(({ route }) => route.method === method);
  if (found) return { kind: "found", ...found };
  const allowed = [...new Set(matching.map(({ route }) => route.method))];
  return allowed.length > 0 ? { kind: "wrongMethod", allowed } : { kind: "notFound" };
}

/** "/v2/apps//nginx/" -> "/v2/apps/nginx". */
export function normalizePath(path: string): string {
  return path.replace(/\/+/g, "/").replace(/(.)\/$/, "$1");
}

/** Adds the headers that every response of the leader has. */
export function withCommonHeaders(state: MarathonState, result: ApiResponse): ApiResponse {
  return {
    ...result,
    contentType: result.contentType ?? (result.body === undefined ? undefined : "application/json"),
    headers: {
      "X-Marathon-Leader": state.config.leaderUrl,
      "X-Frame-Options": "DENY",
      "X-XSS-Protection": "1; mode=block",
      "Cache-Control": "no-cache, no-store, must-revalidate",
      Pragma: "no-cache",
      Expires: "0",
      ...result.headers,
    },
  };
}
