import type { ExecutorIdentity } from "./auth/executor-token.ts";

/** A fully read HTTP request. It has everything that a handler may use, and no access to the connection. */
export interface ApiRequest {
  /** In upper case. */
  readonly method: string;
  /** The decoded path without the query, such as `/master/state`. */
  readonly path: string;
  /** The path and query exactly as received, for use in redirects. */
  readonly url: string;
  /** If a parameter is repeated, the last value wins. */
  readonly query: ReadonlyMap<string, string>;
  /** Names are in lower case, as Node provides them. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: Uint8Array;
  /** The authenticated principal. Absent if the realm does not require authentication. */
  readonly principal?: string | undefined;
  /** Set instead of `principal` if the request has an executor token. */
  readonly executor?: ExecutorIdentity | undefined;
  /** A unique ID that the server generates. If the request is handled as a core event, the reply effect carries the same ID. */
  readonly requestId: string;
}

/** Returns a header's value, or undefined if it is missing. The values of a repeated header are joined with commas. */
export function header(request: ApiRequest, name: string): string | undefined {
  const value = request.headers[name];
  return typeof value === "object" ? value.join(", ") : value;
}
