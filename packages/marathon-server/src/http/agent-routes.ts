import { agentFilesProxy, UnknownAgentError } from "@mesolite/service";
import { forbiddenFile, type MarathonState, canViewStatistics, type Caller } from "@mesolite/marathon";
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
  return {
    files: (request) => {
      const refusal = forbiddenFile(state(), caller(request), request.query.getAll("path"));
      return refusal ? errorResponse(403, "forbidden", refusal.message) : proxy(request);
    },
    statistics: async (request) => {
      if (!state().config.acls) return proxy(request);
      const address = await agentAddress(request.params["agentId"] ?? "");
      if (address === undefined) throw new UnknownAgentError(request.params["agentId"] ?? "");
      const url = `${clusterUrl(address)}/monitor/statistics`;
      const { status, text } = await fetchText(url, {
        authorization: agentAuthorization((own ?? request.headers).authorization, url),
      });
      if (status !== 200) throw new HttpError(502, `The agent at ${address} responded with ${status}: ${text.slice(0, 200)}`);
      const sees = canViewStatistics(state(), caller(request));
      const all = JSON.parse(text) as readonly { readonly framework_id: string; readonly executor_id: string }[];
      return jsonResponse(all.filter(({ framework_id, executor_id }) => sees(framework_id, executor_id)));
    },
  };
}
