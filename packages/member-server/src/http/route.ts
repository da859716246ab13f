import { type AnySchema, clusterApiOperations, type ClusterOperationId, type Infer, type Whoami } from "@mesolite/api";
import { parseJsonText } from "@mesolite/base";
import { validate } from "@mesolite/membership";
import type { Handler, HttpRequest } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import type { MemberContext } from "../member-context.ts";

/** The authenticated client. On a public route, the principal is empty and the role is `viewer`. */
export type Caller = Whoami;

/** @throws ClusterError to respond with an error */
type RouteHandler<Context> = (request: HttpRequest, caller: Caller, context: Context) => ReturnType<Handler>;

/** Handlers for some rows of `clusterApiOperations`. The default context exists only on master machines. */
export type Routes<Context = MemberContext> = Readonly<Partial<Record<ClusterOperationId, RouteHandler<Context>>>>;

/** Pairs handlers with their rows of the route table. The paths are in the router's syntax. */
export function resolveRoutes<Context>(routes: Routes<Context> | readonly Route<Context>[]): readonly Route<Context>[] {
  if (Array.isArray(routes)) return routes;
  return Object.entries(routes as Routes<Context>).map(([id, handle]) => {
    const { method, path, access } = clusterApiOperations[id as ClusterOperationId];
    return { method, path: path.replace(/\{(\w+)\}/g, ":$1"), access, handle };
  });
}

/** An endpoint of the cluster API. The default context exists only on master machines. */
export interface Route<Context = MemberContext> {
  readonly method: "GET" | "POST" | "DELETE";
  /** The path below /v2/cluster, such as `/users/:name`. */
  readonly path: string;
  /** The clients that reach the handler: all, all authenticated ones, or only administrators. */
  readonly access: "public" | "principal" | "admin";
  /** @throws ClusterError to respond with an error */
  handle(request: HttpRequest, caller: Caller, context: Context): ReturnType<Handler>;
}

/**
 * Reads a JSON body and validates it against a schema.
 * @throws ClusterError, or HttpError 413 above `maxBytes`
 */
export async function readJsonBody<S extends AnySchema>(
  request: HttpRequest,
  schema: S,
  maxBytes = 64 * 1024,
): Promise<Infer<S>> {
  const parsed = parseJsonText(new TextDecoder().decode(await request.readBody(maxBytes)), { isSecret: true });
  if (!parsed.ok) throw new ClusterError("invalidJson", `The request body is not valid JSON: ${parsed.error}`);
  const checked = validate(schema, parsed.value);
  if (!checked.ok) throw new ClusterError("invalidField", `The request body is invalid: ${checked.error}`);
  return checked.value;
}

/** Reads a query parameter that is `true`, `false` or absent. */
export function booleanParameter({ query }: HttpRequest, name: string): boolean {
  const value = query.get(name) ?? "false";
  if (value !== "true" && value !== "false") throw new ClusterError("invalidParameter", `${name} must be true or false`);
  return value === "true";
}
