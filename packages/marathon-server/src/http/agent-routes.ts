import { agentFilesProxy, UnknownAgentError } from "@mesolite/service";
import { forbiddenFile, type MarathonState, canViewStatistics, type Caller } from "@mesolite/marathon";
import { fetchText, type Handler, HttpError, type HttpRequest, jsonAnswer } from "@mesolite/net";
import { errorAnswer } from "./error-answer.ts";

export interface AgentDoorParts {
  readonly state: () => MarathonState;
  readonly visitor: (request: HttpRequest) => Caller;
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  /** What agents are shown instead of who asks; absent: what he brings himself. */
  readonly own: { readonly authorization: string | undefined } | undefined;
}

/** What pages of Marathon read of agents by way of it: files of tasks, and what they use. */
export function agentDoors({ state, visitor, agentAddress, own }: AgentDoorParts): {
  readonly files: Handler;
  readonly statistics: Handler;
} {
  const passOn = agentFilesProxy(agentAddress, undefined, own);
  return {
    files: (request) => {
      const refusal = forbiddenFile(state(), visitor(request), request.query.getAll("path"));
      return refusal ? errorAnswer(403, "forbidden", refusal.message) : passOn(request);
    },
    statistics: async (request) => {
      if (!state().config.acls) return passOn(request);
      const address = await agentAddress(request.params["agentId"] ?? "");
      if (address === undefined) throw new UnknownAgentError(request.params["agentId"] ?? "");
      const { authorization } = own ?? request.headers;
      const { status, text } = await fetchText(`http://${address}/monitor/statistics`, { authorization });
      if (status !== 200) throw new HttpError(502, `The agent at ${address} responded with ${status}: ${text.slice(0, 200)}`);
      const sees = canViewStatistics(state(), visitor(request));
      const all = JSON.parse(text) as readonly { readonly framework_id: string; readonly executor_id: string }[];
      return jsonAnswer(all.filter(({ framework_id, executor_id }) => sees(framework_id, executor_id)));
    },
  };
}
