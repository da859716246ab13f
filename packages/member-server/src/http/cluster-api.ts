import type { RequestListener } from "node:http";
import { errorCodeOfStatus } from "@mesolite/api";
import { clusterApiPath } from "@mesolite/client";
import { challenge } from "@mesolite/http-api";
import {
  clientAddress,
  createHttpApp,
  drainBody,
  HttpError,
  type HttpRequest,
  type HttpResponse,
  jsonResponse,
  rejectCrossOrigin,
  trustForwardedAddress,
  withBodyLimit,
} from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { type AuditLog, HttpAuthenticator } from "@mesolite/service";
import { ClusterError } from "../cluster-error.ts";
import type { Callers } from "./callers.ts";
import { type BoundRoutes, type Caller, resolveRoutes } from "./route.ts";

/** Marathon's default realm, so that a browser reuses its login for the requests that Marathon forwards. */
const realm = "Mesosphere";
const unauthenticated = "The cluster API requires a valid user name and password. Run `mesolite login`";
const maxBodyBytes = 64 * 1024;
const anonymous: Caller = { principal: "", role: "viewer", groups: [], teams: [] };

/** The HTTP app of the member daemon. Every error response is `{ code, message }`. */
export class ClusterApi {
  readonly listener: RequestListener;
  readonly #app;
  readonly #authenticator: HttpAuthenticator;
  readonly #callers: Callers;

  /** @param ip the address of this machine */
  constructor(ip: string, callers: Callers, audit: AuditLog, log: Log) {
    const auth = { realms: new Set(["readwrite"] as const), secrets: callers, refusal: () => challenge(realm, unauthenticated) };
    this.#callers = callers;
    this.#authenticator = new HttpAuthenticator(auth, log, audit);
    this.#app = createHttpApp({
      errorPage,
      maxBodyBytes,
      guard: (request) =>
        rejectCrossOrigin(request) && errorPage(new HttpError(403, "Pages of other origins are not allowed to make changes")),
      headers: () => ({ "Cache-Control": "no-store", "X-Content-Type-Options": "nosniff" }),
      onBug: (error, path) => log.error(`${path}: ${error instanceof Error ? error.stack : String(error)}`),
    });
    const audited = audit.listener(this.#app.listener);
    this.listener = (request, response) => {
      // Marathon forwards requests from this machine. Without their real origin, wrong passwords from any host would lock out the
      // local clients.
      if ([ip, "127.0.0.1"].includes(clientAddress(request))) trustForwardedAddress(request);
      audited(request, response);
    };
  }

  /** A master machine serves the whole route table, so a route without a handler does not compile. */
  serveMaster(routes: BoundRoutes): void {
    this.#add(routes);
  }

  /** An agent machine rejects the requests that none of its routes matches. */
  serveAgent(routes: Partial<BoundRoutes>, name: string): void {
    this.#add(routes);
    this.#app.route("*", `${clusterApiPath}/*`, () => {
      throw new ClusterError("notMaster", `${name} is an agent machine. Send the request to a master machine`);
    });
  }

  #add(routes: Partial<BoundRoutes>): void {
    for (const route of resolveRoutes(routes))
      this.#app.route(route.method, clusterApiPath + route.path, async (request) => {
        const caller = route.access === "public" ? anonymous : this.authenticate(request);
        if (route.access === "admin" && caller.role !== "admin") {
          await drainBody(request.raw);
          throw new ClusterError(
            "forbidden",
            `Only administrators may do this, and ${caller.principal} has the role ${caller.role}`,
          );
        }
        // The handler of a file streams it, or reads it under a limit of its own.
        if (route.body?.shape.type === "string") return route.handle(request, caller);
        return withBodyLimit(request, maxBodyBytes, (limited) => route.handle(limited, caller));
      });
  }

  /** @throws HttpError 401, or 429 after repeated wrong passwords */
  authenticate({ raw }: HttpRequest): Caller {
    const { refusal, principal, suspension } = this.#authenticator.enter(raw, "readwrite");
    if (suspension !== undefined) throw new ClusterError("suspended", suspension);
    const caller = principal === undefined ? undefined : this.#callers.callerOf(principal);
    if (caller) return caller;
    const message = refusal?.status === 429 ? "Too many wrong passwords in a row. Retry later" : unauthenticated;
    throw new HttpError(refusal?.status ?? 401, message, refusal?.headers);
  }
}

function errorPage(error: HttpError): HttpResponse {
  const general = error.status === 404 ? "routeNotFound" : errorCodeOfStatus(error.status);
  return jsonResponse({ code: error instanceof ClusterError ? error.code : general, message: error.message }, error.status);
}
