import type { ApiRequest } from "@mesolite/http-api";
import type { HttpRequest } from "@mesolite/net";
import type { Caller } from "../auth/http-authenticator.ts";

const nothing = new Uint8Array(0);
const noQuery: ReadonlyMap<string, string> = new Map();

/** Reads a request whole. @param who whom the authenticator let in @throws HttpError 413, or 400 when the path is not decodable */
export async function readApiRequest(request: HttpRequest, path: string, requestId: string, who: Caller): Promise<ApiRequest> {
  const hasBody = request.method !== "GET" && request.method !== "HEAD";
  return {
    method: request.method,
    path,
    url: request.raw.url ?? path,
    query: request.query.size === 0 ? noQuery : new Map(request.query),
    headers: request.headers,
    body: hasBody ? await request.readBody() : nothing,
    ...who,
    requestId,
  };
}
