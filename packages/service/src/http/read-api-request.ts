import type { ApiRequest } from "@mesolite/http-api";
import type { HttpRequest } from "@mesolite/net";
import type { Caller } from "../auth/http-authenticator.ts";

const emptyBody = new Uint8Array(0);
const noQuery: ReadonlyMap<string, string> = new Map();

/**
 * Reads a whole request.
 * @param caller the authenticated client
 * @throws HttpError 413, or 400 if the path cannot be decoded
 */
export async function readApiRequest(request: HttpRequest, path: string, requestId: string, caller: Caller): Promise<ApiRequest> {
  const hasBody = request.method !== "GET" && request.method !== "HEAD";
  return {
    method: request.method,
    path,
    url: request.raw.url ?? path,
    query: request.query.size === 0 ? noQuery : new Map(request.query),
    headers: request.headers,
    body: hasBody ? await request.readBody() : emptyBody,
    ...caller,
    requestId,
  };
}
