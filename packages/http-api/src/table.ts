/** The router of master and agent: a table of endpoints by path, and how a request finds its row and is answered by it. */
import { emptyReply, type HttpReply, methodNotAllowed, textReply } from "./answer.ts";
import { textBody } from "./chunks.ts";
import { helpReply } from "./help.ts";
import { jsonOrJsonp } from "./jsonp.ts";
import type { ApiRequest } from "./request.ts";

/** Whose credentials an endpoint asks for when authentication is on. Its name is `mesos-master-` or `mesos-agent-` and this. */
export type Realm = "readonly" | "readwrite" | "scheduler" | "executor" | "resource-provider" | "none";

/** @param below what of the path is below its route: `/ROLE` of `/quota/ROLE` */
export type RouteHandler<Context, Answer> = (request: ApiRequest, context: Context, below: string) => Answer;

/** By method; `*` for all that are not named. Without `*` any other method gets 405. */
type Methods<Context, Answer> = Readonly<Record<string, RouteHandler<Context, Answer>>>;

export interface Route<Context, Answer> {
  /** One sentence, for `/help`. */
  readonly about: string;
  readonly realm: Realm;
  /** Somebody with the token of an executor is let in as well; what he may do there is the handler's to say. */
  readonly takesTokens?: boolean;
  /** Answers in place of the handlers while this daemon can't: it does not lead, or has not recovered yet. */
  readonly gate?: (request: ApiRequest, context: Context) => HttpReply | undefined;
  readonly methods: Methods<Context, Answer>;
}

type Access<Context> = Partial<Pick<Route<Context, unknown>, "realm" | "gate" | "takesTokens">>;

/** A row of the table. A single handler answers to every method; whoever may read may ask, unless `access` says otherwise. */
export function route<Context, Answer>(
  about: string,
  handlers: RouteHandler<Context, Answer> | Methods<Context, Answer>,
  access: Access<Context> = {},
): Route<Context, Answer> {
  return { about, realm: "readonly", ...access, methods: typeof handlers === "function" ? { "*": handlers } : handlers };
}

/** Writes the text of an answer: whole, or in parts that are sent as they come. */
export type WriteText<Context> = (context: Context, query: ReadonlyMap<string, string>) => string | Iterable<string>;

/** A row that answers JSON to every method, as the original does. */
export function read<Context>(about: string, write: WriteText<Context>, access?: Access<Context>): Route<Context, HttpReply> {
  return route(about, jsonView(write), access);
}

/** `?jsonp=NAME` wraps the JSON in a call of NAME. */
export function jsonView<Context>(write: WriteText<Context>): RouteHandler<Context, HttpReply> {
  return ({ query }, context) => jsonOrJsonp(textBody(write(context, query)), query.get("jsonp"));
}

/** Says by its status alone that the daemon runs. */
export function alive(): HttpReply {
  return emptyReply(200);
}

type Rows<Context, Answer> = Readonly<Record<string, Route<Context, Answer>>>;
export type RouteTable<Context, Answer> = ReadonlyMap<string, Route<Context, Answer>>;

/**
 * Every path that a daemon answers, `/help` among them.
 * @param id of the libprocess process that has the daemon's own rows: they are found with and without it, `/master/state` and `/state`
 * @param common rows of the process as a whole
 * @param old own paths that tools still ask for with `.json` behind them, as files are; the original dropped these spellings in 1.8
 */
export function routeTable<Context, Answer>(
  id: string,
  own: Rows<Context, Answer>,
  common: Rows<Context, Answer>,
  old: readonly string[],
): RouteTable<Context, Answer | HttpReply> {
  const named = [...Object.entries(common), ...Object.entries(own).map(([path, row]) => [`/${id}${path}`, row] as const)];
  const table = new Map<string, Route<Context, Answer | HttpReply>>([...named, ...Object.entries(own)]);
  for (const [path, row] of [...table])
    if (path.startsWith("/files/") || old.includes(path.replace(`/${id}`, ""))) table.set(`${path}.json`, row);
  const endpoints = named.map(([path, { about, methods }]) => ({
    path,
    about,
    methods: Object.keys(methods).filter((method) => method !== "*"),
  }));
  // The list does not name itself.
  return table.set(
    "/help",
    route("", (request) => helpReply(request, endpoints), { realm: "none" }),
  );
}

export interface FoundRoute<Context, Answer> {
  readonly route: Route<Context, Answer>;
  readonly below: string;
}

/** Longer than any route: a path's beginning beyond it is not looked up. */
const longestRouteChars = 100;

/**
 * The route of a path as libprocess finds it: slashes at its end go, then the path is shortened part by part until a route fits.
 * @param path decoded, without query
 * @returns the route, and what of the path is below it ("" or "/x/y"); undefined when none fits
 */
export function nearestRoute<Context, Answer>(
  table: RouteTable<Context, Answer>,
  path: string,
): FoundRoute<Context, Answer> | undefined {
  let length = path.length;
  while (path[length - 1] === "/") length--;
  for (let end = length; end > 0; end = path.lastIndexOf("/", end - 1)) {
    const found = end <= longestRouteChars ? table.get(path.slice(0, end)) : undefined;
    if (found !== undefined) return { route: found, below: path.slice(end, length) };
  }
  return undefined;
}

/** Answers one request for a route. The caller has authenticated it against the route's realm. */
export function answerRoute<Context, Answer>(
  { route: { gate, methods, takesTokens = false }, below }: FoundRoute<Context, Answer>,
  request: ApiRequest,
  context: Context,
): Answer | HttpReply {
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
