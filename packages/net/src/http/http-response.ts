import type { StreamedBody } from "./slices.ts";

/** An HTTP response. An iterable body is streamed in slices, so that a large one never blocks the event loop. */
export interface HttpResponse {
  readonly status: number;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | StreamedBody;
  /** Sends the body without gzip, whatever the client accepts. */
  readonly isUncompressed?: boolean;
}

/** Returned by a handler that writes the raw response itself, now or later. */
export const taken = Symbol("taken");

export function textResponse(status: number, body: string, headers?: Readonly<Record<string, string>>): HttpResponse {
  return { status, contentType: "text/plain; charset=utf-8", body, headers };
}

export function jsonResponse(value: unknown, status = 200, headers?: Readonly<Record<string, string>>): HttpResponse {
  return { status, contentType: "application/json", body: JSON.stringify(value), headers };
}
