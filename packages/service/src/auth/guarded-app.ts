import type { RequestListener } from "node:http";
import type { Realm } from "@mesolite/http-api";
import {
  type Answer,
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

/** @param path decoded, without query */
export type RowHandler<Found> = (
  request: HttpRequest,
  path: string,
  found: Found,
  who: Caller,
) => Answer | typeof taken | Promise<Answer | typeof taken>;

/** The HTTP side of master and agent: there is no way to a handler but past the authenticator, so that each has a realm. */
export interface GuardedApp {
  /** Routes that belong to one realm. */
  readonly within: (realm: Realm) => Pick<HttpApp, "route">;
  /**
   * All paths that have no route of their own: rows of a table, each within its own realm.
   * @param pages answers what is in no row: files that anybody may see
   */
  readonly rows: <Found extends Row>(
    find: (path: string) => Found | undefined,
    handler: RowHandler<Found>,
    pages: Handler,
  ) => void;
  readonly listener: RequestListener;
}

/** @param rule refuses some of those whom the authenticator lets in */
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
        const { refusal, ...who } = enter(request, found.route.realm);
        return refusal ?? handler(request, path, found, who);
      }),
    listener: (request, response) => {
      useLastHeaderLines(request);
      app.listener(request, response);
    },
  };
}
