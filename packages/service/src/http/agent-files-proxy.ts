import { pipeline } from "node:stream";
import { clusterUrl, type Handler, HttpError, type HttpRequest, taken, undiciConnection, untilAnswered } from "@mesolite/net";
import type { Dispatcher } from "undici";

/** What of an agent may be asked for: its files, and what its containers use. */
const endpoints = new Set(["files/browse", "files/read", "files/download", "monitor/statistics"]);
const passedOn = [
  "content-type",
  "content-length",
  "content-encoding",
  "content-disposition",
  "x-start-offset",
  "x-total-count",
  "www-authenticate",
  "retry-after",
] as const;

/** The master does not know the agent that a request names. */
export class UnknownAgentError extends HttpError {
  constructor(agentId: string) {
    // Older clients match on this wording. The header has the code where the body is plain text.
    super(404, `There is no agent ${agentId}`, { "Mesolite-Error-Code": "agentNotFound" });
  }
}

const connectTimeoutMs = 10_000;

export interface AgentPatience {
  /** Until an agent begins to answer; after it a 502 says so. */
  readonly headersMs: number;
  /** Between two pieces of its answer, while the reader waits for them; after it the answer is cut off. A download takes as long as it takes. */
  readonly bodyMs: number;
}

const usualPatience: AgentPatience = { headersMs: 10_000, bodyMs: 60_000 };

/**
 * Answers `/agents/:agentId/files/:operation`, and `monitor` in the place of `files`, by asking the agent: a browser that reaches this
 * daemon needs no route to the agents. The answer goes through piece by piece, as fast as it is read: a file may be larger than this
 * daemon's memory. A reader that leaves ends the agent's work.
 * Only these reads pass, and what may be read is the agent's decision: it is told who asks, and its own question for a password reaches the browser.
 * @param addressOf `host:port` of an agent, or undefined when there is none of that id
 * @param own whom the agent is shown instead of who asks: where people log in to this daemon with other names than to agents
 */
export function agentFilesProxy(
  addressOf: (agentId: string) => Promise<string | undefined> | string | undefined,
  patience = usualPatience,
  own?: { readonly authorization: string | undefined },
): Handler {
  return async (asked): Promise<typeof taken> => {
    const { agentId = "" } = asked.params;
    const endpoint = asked.path.split("/").slice(-2).join("/");
    if (!endpoints.has(endpoint)) throw new HttpError(404, "Not found");
    const address = await orBadGateway(`Failed to look up the address of agent ${agentId}`, async () => addressOf(agentId));
    if (address === undefined) throw new UnknownAgentError(agentId);
    const url = `${clusterUrl(address)}/${endpoint}?${asked.query}`;
    const signal = untilAnswered(asked.response);
    const { authorization } = own ?? asked.headers;
    const answer = await orBadGateway(`The agent at ${address} did not respond`, () =>
      ask(url, asked, authorization, patience, signal),
    );
    if (own && answer.statusCode === 401) {
      answer.body.on("error", () => {}).destroy();
      throw new HttpError(
        502,
        `The agent at ${address} rejected Marathon's credentials: --mesos_authentication_principal is missing or wrong`,
      );
    }
    await orBadGateway(`The agent at ${address} sent a response that cannot be forwarded`, async () => passOn(answer, asked));
    return taken;
  };
}

/** Not undici's usual one: that is Node's own once `fetch` was called, and may take an answer that was broken off for a whole one. */
let dispatcher: Dispatcher | undefined;

async function ask(
  url: string,
  { method, headers }: HttpRequest,
  authorization: string | undefined,
  { headersMs, bodyMs }: AgentPatience,
  signal: AbortSignal,
): Promise<Dispatcher.ResponseData> {
  const { Agent, request } = await import("undici"); // Half of what a master loads, and many never need it.
  return request(url, {
    dispatcher: (dispatcher ??= new Agent({ connect: undiciConnection(connectTimeoutMs) })),
    method: method === "HEAD" ? "HEAD" : "GET",
    headers: { "accept-encoding": headers["accept-encoding"], authorization },
    headersTimeout: headersMs,
    bodyTimeout: bodyMs,
    signal,
    reset: true, // A connection for each: what an agent sends beyond its answer must not become the next one's.
  });
}

function passOn({ statusCode, headers, body }: Dispatcher.ResponseData, { response }: HttpRequest): void {
  const present = passedOn.flatMap((name) => (headers[name] === undefined ? [] : [[name, headers[name]] as const]));
  try {
    response.writeHead(statusCode, Object.fromEntries(present));
  } catch (error) {
    body.on("error", () => {}).destroy();
    throw error;
  }
  // Either side may end early, and takes the other one with it: the reader sees that it has not everything, the agent stops sending.
  pipeline(body, response, () => {});
}

async function orBadGateway<T>(what: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (error instanceof Error && error.name === "AbortError") throw error; // The reader has left.
    throw new HttpError(502, `${what}: ${error instanceof Error ? error.message : String(error)}`);
  }
}
