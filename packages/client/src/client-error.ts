import type { ApiError, ClusterErrorCode, Violation } from "@mesolite/api";
import { type ErrorCode, errorCodeOf } from "@mesolite/api/errors";

export type Service = "marathon" | "master" | "agent" | "cluster";

/**
 * The error codes of Marathon's API, plus codes for failures that the client itself detects. For an error from the master, the
 * code is derived from the HTTP status.
 */
export type ClientErrorCode =
  | ErrorCode
  /** The codes of the cluster API. */
  | ClusterErrorCode
  /** The connection could not be established, or it was lost. */
  | "unreachable"
  | "timeout"
  /** The TLS handshake or the verification of the certificate failed. */
  | "tlsFailed"
  /** The response does not have the expected format. Probably another program listens at the address. */
  | "invalidResponse"
  /** A 401 response that says why the token was rejected. */
  | "invalidToken";

/** Identifies the request that failed. The URLs never contain credentials. */
export interface ErrorContext {
  readonly service: Service;
  /** The base URL of the server. */
  readonly server: string;
  /** The URL of the request. */
  readonly url: string;
}

interface ErrorFields extends ErrorContext {
  readonly status?: number;
  readonly body?: string;
  readonly headers?: ClientError["headers"];
  readonly details?: ApiError["details"];
  readonly cause?: unknown;
}

const transientCodes: ReadonlySet<ClientErrorCode> = new Set(["unreachable", "timeout", "tlsFailed", "tooManyRequests"]);

/** The system calls whose errors occur before the first byte of a request is sent. */
const connectSyscalls: ReadonlySet<unknown> = new Set(["connect", "getaddrinfo"]);

/** A request that failed. Branch on `code`. For an error response, `message` is the server's message, whose wording may change. */
export class ClientError extends Error implements ErrorContext {
  override readonly name = "ClientError";
  readonly code: ClientErrorCode;
  readonly service: Service;
  readonly server: string;
  readonly url: string;
  /** The HTTP status, or 0 if no response arrived. */
  readonly status: number;
  /** The body of the error response. */
  readonly body: string;
  /** The headers of the error response. Names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** The `details` field of Marathon's error response: either a string, or the same list as `violations`. */
  readonly details: ApiError["details"];
  /** The invalid fields of a rejected definition. */
  readonly violations: readonly Violation[];

  constructor(code: ClientErrorCode, message: string, { service, server, url, status = 0, body = "", ...rest }: ErrorFields) {
    super(message, rest.cause === undefined ? undefined : { cause: rest.cause });
    this.code = code;
    this.service = service;
    this.server = server;
    this.url = url;
    this.status = status;
    this.body = body;
    this.headers = rest.headers ?? {};
    this.details = rest.details;
    this.violations = Array.isArray(rest.details) ? rest.details : [];
  }

  /**
   * Whether a retry may succeed, either later or on another server. Unless `isUnsent` is true, a write may have been applied
   * despite the error.
   */
  get isTransient(): boolean {
    return transientCodes.has(this.code) || [500, 502, 503, 504].includes(this.status);
  }

  /** Whether the server lacks the route or the resource, or rejects this request or this user. Other errors say nothing about these. */
  get isDeclined(): boolean {
    return [400, 403, 404, 405, 422].includes(this.status) && this.code !== "invalidResponse";
  }

  /** Whether it is certain that the request did not reach the server. Always false in browsers, which do not reveal this. */
  get isUnsent(): boolean {
    // In Node.js, `fetch` wraps the socket's error in another error.
    const causes = [this.cause, (this.cause as Error | undefined)?.cause] as (
      | { syscall?: unknown; code?: unknown }
      | undefined
    )[];
    return this.code === "tlsFailed" || causes.some((one) => connectSyscalls.has(one?.syscall) || one?.code === "ECONNREFUSED");
  }
}

/** Converts an error that the transport threw to a ClientError. */
export function transportError(context: ErrorContext, cause: unknown): ClientError {
  const { name, message } = cause instanceof Error ? cause : new Error(String(cause));
  if (name === "TlsProblem")
    return new ClientError("tlsFailed", `TLS connection to ${context.server} failed: ${message}`, { ...context, cause });
  return new ClientError("unreachable", `No response from ${context.url}: ${message}`, { ...context, cause });
}

/** Converts an error response to a ClientError. Marathon sends errors as JSON, whereas the master and agents send plain text. */
export function responseError(
  context: ErrorContext,
  status: number,
  body: string,
  headers?: ClientError["headers"],
): ClientError {
  const fields = parseObject(body);
  if (!fields && isProxyPage(context, status, body, headers)) {
    const text = `${context.url} returned ${status} with a page that is not from Marathon`;
    return new ClientError("invalidResponse", text, { ...context, status, body, headers });
  }
  const message = typeof fields?.message === "string" ? fields.message : body.trim() || `HTTP status ${status}`;
  return new ClientError(codeOfResponse(status, body), message, { ...context, status, body, headers, details: fields?.details });
}

/**
 * Whether a body that is not JSON comes from a proxy, whose status says nothing about the resource. Some proxies return 404 while
 * their backend is down.
 */
function isProxyPage(
  { service, url }: ErrorContext,
  status: number,
  body: string,
  headers: ClientError["headers"] = {},
): boolean {
  if (service === "master" || service === "agent" || "x-marathon-leader" in headers) return false;
  if (!url.includes("/v2/")) return false;
  return status === 404 ? body !== "" : [400, 403, 405].includes(status) && body.trimStart().startsWith("<");
}

/**
 * Returns the code of an error response. This is the only place in the client that depends on the wording of a server's messages.
 * There are two such cases:
 * - Some Marathon releases send no codes, so `errorCodeOf` derives the code from the message.
 * - If a token was sent as a password, only the text of the 401 response shows that the token was rejected.
 */
export function codeOfResponse(status: number, body: string): ClientErrorCode {
  return status === 401 && body.startsWith("The token ") ? "invalidToken" : errorCodeOf(status, parseObject(body) ?? body);
}

function parseObject(text: string): Partial<ApiError> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}
