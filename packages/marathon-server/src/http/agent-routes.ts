import { agentFilesProxy, UnknownAgentError } from "@mesolite/service";
import { forbiddenFile, forbiddenSandboxes, type MarathonState, canViewStatistics, type Caller } from "@mesolite/marathon";
import {
  agentAuthorization,
  clusterUrl,
  fetchText,
  type Handler,
  HttpError,
  type HttpRequest,
  jsonResponse,
} from "@mesolite/net";
import { errorResponse } from "./error-response.ts";

export interface AgentRouteParts {
  readonly state: () => MarathonState;
  readonly caller: (request: HttpRequest) => Caller;
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  /** The credentials to send to agents instead of the caller's. If undefined, the caller's are forwarded. */
  readonly own: { readonly authorization: string | undefined } | undefined;
}

/** Handlers that proxy task files and resource usage from agents for Marathon's web UI. */
export function agentHandlers({ state, caller, agentAddress, own }: AgentRouteParts): {
  readonly files: Handler;
  readonly statistics: Handler;
} {
  const proxy = agentFilesProxy(agentAddress, undefined, own);
  /** Returns the whole JSON response of the request's agent, so that it can be filtered. */
  const fetchJson = async (request: HttpRequest, endpoint: string): Promise<unknown> => {
    const address = await agentAddress(request.params["agentId"] ?? "");
    if (address === undefined) throw new UnknownAgentError(request.params["agentId"] ?? "");
    const url = `${clusterUrl(address)}/${endpoint}`;
    const { status, text } = await fetchText(url, {
      authorization: agentAuthorization((own ?? request.headers).authorization, url),
    });
    if (status !== 200) throw new HttpError(502, `The agent at ${address} responded with ${status}: ${text.slice(0, 200)}`);
    return JSON.parse(text);
  };
  const visibleSandboxes: Handler = async (request) => {
    const refusal = forbiddenSandboxes(state(), caller(request));
    if (refusal) return errorResponse(403, "forbidden", refusal.message);
    const { tasks } = (await fetchJson(request, `files/sandboxes?${request.query}`)) as { tasks: readonly { path: string }[] };
    return jsonResponse({ tasks: tasks.filter(({ path }) => !forbiddenFile(state(), caller(request), [path])) });
  };
  return {
    files: (request) => {
      if (request.params["operation"] === "sandboxes" && state().config.acls) return visibleSandboxes(request);
      const refusal = forbiddenFile(state(), caller(request), request.query.getAll("path"));
      return refusal ? errorResponse(403, "forbidden", refusal.message) : proxy(request);
    },
    statistics: async (request) => {
      if (!state().config.acls) return proxy(request);
      const all = (await fetchJson(request, "monitor/statistics")) as readonly {
        readonly framework_id: string;
        readonly executor_id: string;
      }[];
      const sees = canViewStatistics(state(), caller(request));
      return jsonResponse(all.filter(({ framework_id, executor_id }) => sees(framework_id, executor_id)));
    },
  };
}
