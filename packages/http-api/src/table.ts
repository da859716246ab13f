/** The router of the master and the agent: a table of routes by path, route lookup, and dispatch to handlers. */
import { emptyReply, type HttpReply, methodNotAllowed, textReply } from "./http-reply.ts";
import { textBody } from "./chunks.ts";
import { helpReply } from "./help.ts";
import { jsonOrJsonp } from "./jsonp.ts";
import type { ApiRequest } from "./request.ts";

/** The authentication realm of an endpoint. The full realm name is this value prefixed with `mesos-master-` or `mesos-agent-`. */
export type Realm = "readonly" | "readwrite" | "scheduler" | "executor" | "resource-provider" | "none";

/** @param below the rest of the path after the route, such as `/ROLE` in `/quota/ROLE` */
export type RouteHandler<Context, RouteResult> = (request: ApiRequest, context: Context, below: string) => RouteResult;

/** Handlers by HTTP method, where `*` matches all other methods. Without `*`, other methods get 405. */
type Methods<Context, RouteResult> = Readonly<Record<string, RouteHandler<Context, RouteResult>>>;

export interface Route<Context, RouteResult> {
  /** A one-sentence description for `/help`. */
  readonly about: string;
  readonly realm: Realm;
  /** Whether executor tokens are also accepted. The handler must then check what the executor may do. */
  readonly takesTokens?: boolean;
  /**
   * Returns a response in place of the handlers if the daemon cannot serve the route because it is not the leader or is still
   * recovering. Returns undefined otherwise.
   */
  readonly gate?: (request: ApiRequest, context: Context) => HttpReply | undefined;
  readonly methods: Methods<Context, RouteResult>;
}

type Access<Context> = Partial<Pick<Route<Context, unknown>, "realm" | "gate" | "takesTokens">>;

/** Defines a route. A single handler serves all methods. The realm is `readonly` unless `access` overrides it. */
export function route<Context, RouteResult>(
  about: string,
  handlers: RouteHandler<Context, RouteResult> | Methods<Context, RouteResult>,
  access: Access<Context> = {},
): Route<Context, RouteResult> {
  return { about, realm: "readonly", ...access, methods: typeof handlers === "function" ? { "*": handlers } : handlers };
}

/** Produces a response body, either as one string or in parts that are streamed. */
export type WriteText<Context> = (context: Context, query: ReadonlyMap<string, string>) => string | Iterable<string>;

/** Defines a route that returns JSON for every method, as Apache Mesos does. */
export function read<Context>(about: string, write: WriteText<Context>, access?: Access<Context>): Route<Context, HttpReply> {
  return route(about, jsonView(write), access);
}

/** `?jsonp=NAME` wraps the JSON in a call of NAME. */
export function jsonView<Context>(write: WriteText<Context>): RouteHandler<Context, HttpReply> {
  return ({ query }, context) => jsonOrJsonp(textBody(write(context, query)), query.get("jsonp"));
}

/** The health check handler, which responds with an empty 200. */
export function alive(): HttpReply {
  return emptyReply(200);
}

type Rows<Context, RouteResult> = Readonly<Record<string, Route<Context, RouteResult>>>;
export type RouteTable<Context, RouteResult> = ReadonlyMap<string, Route<Context, RouteResult>>;

/**
 * Builds the table of all paths that a daemon serves, including `/help`.
 * @param id the daemon's libprocess ID. The routes in `own` are served with and without this prefix, as in `/master/state` and
 * `/state`
 * @param common the process-level routes
 * @param old the paths in `own` that are also served with a `.json` suffix, as the `/files/…` paths are. Apache Mesos dropped the
 * suffix in 1.8, but tools still use it
 */
export function routeTable<Context, RouteResult>(
  id: string,
  own: Rows<Context, RouteResult>,
  common: Rows<Context, RouteResult>,
  old: readonly string[],
): RouteTable<Context, RouteResult | HttpReply> {
  const named = [...Object.entries(common), ...Object.entries(own).map(([path, row]) => [`/${id}${path}`, row] as const)];
  const table = new Map<string, Route<Context, RouteResult | HttpReply>>([...named, ...Object.entries(own)]);
  for (const [path, row] of [...table])
    if (path.startsWith("/files/") || old.includes(path.replace(`/${id}`, ""))) table.set(`${path}.json`, row);
  const endpoints = named.map(([path, { about, methods }]) => ({
    path,
    about,
    methods: Object.keys(methods).filter((method) => method !== "*"),
  }));
  // `/help` does not list itself.
  return table.set(
    "/help",
    route("", (request) => helpReply(request, endpoints), { realm: "none" }),
  );
}

export interface FoundRoute<Context, RouteResult> {
  readonly route: Route<Context, RouteResult>;
  readonly below: string;
}

/** An upper bound on the length of a route. Longer path prefixes cannot match, so they are not looked up. */
const maxRouteChars = 100;

/**
 * Finds a route as libprocess does: strips trailing slashes, then removes path segments from the end until a route matches.
 * @param path the decoded path without the query
 * @returns the route and the rest of the path ("" or "/x/y"), or undefined if no route matches
 */
export function nearestRoute<Context, RouteResult>(
  table: RouteTable<Context, RouteResult>,
  path: string,
): FoundRoute<Context, RouteResult> | undefined {
  let length = path.length;
  while (path[length - 1] === "/") length--;
  for (let end = length; end > 0; end = path.lastIndexOf("/", end - 1)) {
    const found = end <= maxRouteChars ? table.get(path.slice(0, end)) : undefined;
    if (found !== undefined) return { route: found, below: path.slice(end, length) };
  }
  return undefined;
}

/** Dispatches a request to a route. The caller must already have authenticated it against the route's realm. */
export function handleRoute<Context, RouteResult>(
  { route: { gate, methods, takesTokens = false }, below }: FoundRoute<Context, RouteResult>,
  request: ApiRequest,
  context: Context,
): RouteResult | HttpReply {
  if (request.executor && !takesTokens)
    return textReply(
      403,
      "Executors are not authorized for this call: an executor token only grants access to its own container",
    );
  const rejected = gate?.(request, context);
  if (rejected !== undefined) return rejected;
  const handler = methods[request.method] ?? methods["*"];
  return handler === undefined ? methodNotAllowed(Object.keys(methods), request.method) : handler(request, context, below);
}
