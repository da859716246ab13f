import {
  type AnySchema,
  clusterApiOperations,
  type ClusterOperation,
  type ClusterOperationId,
  type Infer,
  type Whoami,
} from "@mesolite/api";
import { parseJsonText } from "@mesolite/base";
import { isTokenName, mayActForTeam, validate } from "@mesolite/membership";
import type { Handler, HttpRequest } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import type { MemberContext } from "../member-context.ts";

/** The authenticated client. On a public route, the principal is empty and the role is `viewer`. */
export type Caller = Whoami;

/** @throws ClusterError to respond with an error */
type RouteHandler<Context> = (request: HttpRequest, caller: Caller, context: Context) => ReturnType<Handler>;

/** Handlers for some rows of `clusterApiOperations`. The default context exists only on master machines. */
export type Routes<Context = MemberContext> = Readonly<Partial<Record<ClusterOperationId, RouteHandler<Context>>>>;

export type BoundRoutes<Id extends ClusterOperationId = ClusterOperationId> = Readonly<Record<Id, RouteHandler<void>>>;

export function bindRoutes<Id extends ClusterOperationId, Context>(
  routes: Readonly<Record<Id, RouteHandler<NoInfer<Context>>>>,
  context: Context,
): BoundRoutes<Id> {
  const bound = Object.entries<RouteHandler<Context>>(routes).map(([id, handle]) => [
    id,
    (request: HttpRequest, caller: Caller) => handle(request, caller, context),
  ]);
  return Object.fromEntries(bound) as BoundRoutes<Id>;
}

/** Pairs handlers with their rows of the route table. The paths are in the router's syntax. */
export function resolveRoutes(routes: Partial<BoundRoutes>): (ClusterOperation & { readonly handle: RouteHandler<void> })[] {
  return Object.entries(routes).map(([id, handle]) => {
    const operation = clusterApiOperations[id as ClusterOperationId];
    return { ...operation, path: operation.path.replace(/\{(\w+)\}/g, ":$1"), handle };
  });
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

/** Returns the team of a new channel or token, or undefined for the whole cluster. A deployer's only team is its default. */
export function chosenTeam(caller: Caller, wanted: string | undefined, what: string): string | undefined {
  // Otherwise a leaked token could leave something behind that outlives it.
  if (isTokenName(caller.principal)) throw new ClusterError("forbidden", `A token cannot add a ${what}. Log in as a user`);
  const { teams } = caller;
  if (wanted === undefined && teams.length > 1)
    throw new ClusterError("invalidField", `Choose one of your teams with --team: ${teams.join(", ")}`);
  const team = wanted?.replace(/^\//, "") ?? teams[0];
  if (mayActForTeam(caller, team)) return team;
  throw new ClusterError("forbidden", `Only an administrator, or a deployer of the whole team, may add a ${what}`);
}
