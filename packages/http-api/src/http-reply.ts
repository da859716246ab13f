// The responses that the route handlers of the master and the agent return. Some are not complete responses, but instructions
// that tell the HTTP server how to build one.

/**
 * A response body. Text is sent as UTF-8. An iterable is consumed one slice at a time. An empty slice writes nothing and only
 * lets the writer yield to the event loop.
 */
export type HttpBody = string | Uint8Array | Iterable<string> | Iterable<Uint8Array>;

/** A response that is available immediately. The server adds `content-length`, `date` and gzip compression. */
export interface HttpReply {
  readonly kind: "reply";
  readonly status: number;
  /** Header names are sent with exactly this spelling. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: HttpBody;
}

export type ContentFormat = "json" | "protobuf";

/**
 * A file request that the HTTP server must complete, because the core cannot access files. For a v0 endpoint, `query` determines
 * the response. For a v1 call, `format` is the format of the response.
 */
export type FilesResult =
  | {
      readonly kind: "files";
      readonly operation: "browse" | "read" | "download" | "debug";
      readonly query: ReadonlyMap<string, string>;
    }
  | { readonly kind: "listFiles"; readonly path: string; readonly format: ContentFormat }
  | {
      readonly kind: "readFile";
      readonly path: string;
      readonly offset: number;
      readonly length?: number | undefined;
      readonly format: ContentFormat;
    };

/** Instructs the server to change the log verbosity temporarily, then respond with 200 and an empty body. */
export interface SetLoggingLevelResult {
  readonly kind: "setLoggingLevel";
  readonly level: number;
  readonly durationMs: number;
}

export const mediaTypes: Readonly<Record<ContentFormat, string>> = {
  json: "application/json",
  protobuf: "application/x-protobuf",
};

/**
 * The media type of a stream of RecordIO records. `Message-Content-Type` or `Message-Accept` gives the media type of each record.
 */
export const recordType = "application/recordio";

/**
 * A Mesolite-specific response header of `/redirect` that contains the leading master's PID. Agents use it if they are not allowed
 * to call other endpoints.
 */
export const leaderPidHeader = "Mesolite-Leader";

/**
 * A Mesolite-specific response header for lists that ACLs may filter. It names the permissions that the caller lacks for at least
 * some of the entries.
 */
export const missingPermissionsHeader = "Mesolite-Lacked-Rights";

const plainText = "text/plain; charset=utf-8";

/** A response without a body has no `Content-Type`. */
export function emptyReply(status: number, headers: Readonly<Record<string, string>> = {}): HttpReply {
  return { kind: "reply", status, headers, body: "" };
}

export function textReply(status: number, text: string, headers: Readonly<Record<string, string>> = {}): HttpReply {
  return { kind: "reply", status, headers: { ...headers, "Content-Type": plainText }, body: text };
}

export function jsonReply(body: HttpBody): HttpReply {
  return { kind: "reply", status: 200, headers: { "Content-Type": mediaTypes.json }, body };
}

export function badRequest(message: string): HttpReply {
  return textReply(400, message);
}

/** @param message names the missing permission */
export function forbidden(message: string): HttpReply {
  return textReply(403, message);
}

export function notFound(): HttpReply {
  return textReply(404, "404 Not Found.");
}

export function notImplemented(): HttpReply {
  return textReply(501, "501 Not Implemented.");
}

export function methodNotAllowed(allowed: readonly string[], method: string): HttpReply {
  const message = `405 Method Not Allowed. Expecting one of { '${allowed.join("', '")}' }, but received '${method}'.`;
  return textReply(405, message, { Allow: allowed.join(", ") });
}
