import type { RequestListener } from "node:http";
import type { Realm } from "@mesolite/http-api";
import {
  type HttpResponse,
  createHttpApp,
  type Handler,
  type HttpApp,
  type HttpAppOptions,
  type HttpRequest,
  type taken,
  useLastHeaderLines,
} from "@mesolite/net";
import { decodePath } from "../http/decode-path.ts";
import type { HttpAuthenticator, Entry, Caller } from "./http-authenticator.ts";
import type { EndpointRule } from "./endpoint-rules.ts";

interface Row {
  readonly route: { readonly realm: Realm };
}

/** @param path the decoded path, without the query */
export type RowHandler<Found> = (
  request: HttpRequest,
  path: string,
  found: Found,
  caller: Caller,
) => HttpResponse | typeof taken | Promise<HttpResponse | typeof taken>;

/**
 * The HTTP app of the master and the agent. Every handler belongs to a realm and can be reached only through the authenticator.
 */
export interface GuardedApp {
  /** Routes that belong to one realm. */
  readonly within: (realm: Realm) => Pick<HttpApp, "route">;
  /**
   * Handles all remaining paths by looking them up in a routing table. Each entry in the table has its own realm.
   * @param pages handles the paths that are not in the table. Those paths are public files
   */
  readonly rows: <Found extends Row>(
    find: (path: string) => Found | undefined,
    handler: RowHandler<Found>,
    pages: Handler,
  ) => void;
  readonly listener: RequestListener;
}

/** @param rule authorizes the requests that the authenticator accepts */
export function guardedApp(options: HttpAppOptions, authenticator: HttpAuthenticator, rule?: EndpointRule): GuardedApp {
  const app = createHttpApp(options);
  const enter = (request: HttpRequest, realm: Realm): Entry => {
    const entry = authenticator.enter(request.raw, realm);
    const refusal = entry.refusal ?? rule?.(decodePath(request.path), entry.principal);
    return refusal ? { refusal } : entry;
  };
  return {
    within: (realm) => ({
      route: (methods, path, handler) =>
        app.route(methods, path, (request) => {
          const { refusal, principal } = enter(request, realm);
          return refusal ?? handler({ ...request, principal });
        }),
    }),
    rows: (find, handler, pages) =>
      app.route("*", "*", (request) => {
        const path = decodePath(request.path);
        const found = find(path);
        if (found === undefined) return pages(request);
        const { refusal, ...caller } = enter(request, found.route.realm);
        return refusal ?? handler(request, path, found, caller);
      }),
    listener: (request, response) => {
      useLastHeaderLines(request);
      app.listener(request, response);
    },
  };
}
