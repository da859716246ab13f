/**
 * Decides which headers are forwarded. The proxy always writes the host and the framing of a message itself, so an instance
 * cannot disagree with the proxy about where a request ends.
 */
import { invalidValueCharacter, listItems, maxConnectionOptions, type ResponseHead, token } from "../backends/response-parser.ts";
import type { Rule } from "../routing/balancer.ts";
import { barePrefix, type RequestTarget, withoutPrefix } from "../routing/request-target.ts";
import { connectionCredentials } from "../signed-in-connections.ts";
import type { ClientRequest } from "./client-request.ts";

/** The limit is high because browsers send each cookie as a separate header over HTTP/2. */
export const maxRequestHeaders = 256;
export const maxRequestHeaderBytes = 32 * 1024;

/** These headers describe one connection. `Trailer` is among them because Node.js rejects it in a response that is not chunked. */
const hopByHop = new Set(["keep-alive", "proxy-connection", "te", "trailer", "upgrade", "http2-settings"]);

/** CGI and WSGI servers treat an underscore like a hyphen. */
const forwardingHeader = /^(?:x[-_]forwarded[-_]|x[-_]real[-_]ip$|forwarded$)/;

export interface RequestHeaders {
  /** The value of `Host` or `:authority`. */
  host: string | undefined;
  /** The header lines that are forwarded unchanged. */
  lines: string;
  cookie: string | undefined;
  contentLength: number | undefined;
  isChunked: boolean;
  expectsContinue: boolean;
  /** Whether the request has credentials that authenticate the whole connection. */
  signsIn: boolean;
  upgrade: string | undefined;
  /** The forwarding headers by lowercase name, if the client is a trusted proxy. */
  forwarded: Map<string, string> | undefined;
}

export function readRequestHeaders(request: ClientRequest): RequestHeaders | "bad_request" | "headers_too_large" {
  const { rawHeaders, protocol } = request;
  if (rawHeaders.length > 2 * maxRequestHeaders) return "headers_too_large";
  const connectionOptions = connectionOptionsOf(rawHeaders);
  if (connectionOptions.length > maxConnectionOptions || !token.test(request.method)) return "bad_request";
  const headers: RequestHeaders = {
    host: undefined,
    lines: "",
    cookie: undefined,
    contentLength: undefined,
    isChunked: false,
    expectsContinue: false,
    signsIn: false,
    upgrade: undefined,
    forwarded: request.connection.client.isTrusted ? new Map() : undefined,
  };
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!;
    const value = rawHeaders[i + 1]!;
    const lowerName = name.toLowerCase();
    // The HTTP/1.1 parser has already checked this. HTTP/2 is binary, so it could carry a line break.
    if (protocol === "HTTP/2" && (invalidValueCharacter.test(value) || !token.test(name.replace(/^:/, "")))) return "bad_request";
    switch (lowerName) {
      case "host":
      case ":authority":
        if (headers.host !== undefined && (protocol !== "HTTP/2" || headers.host !== value)) return "bad_request";
        headers.host = value;
        break;
      case "content-length":
        if (headers.contentLength !== undefined || !/^\d{1,15}$/.test(value)) return "bad_request";
        headers.contentLength = Number(value);
        break;
      case "transfer-encoding":
        if (headers.isChunked || protocol !== "HTTP/1.1" || value.toLowerCase() !== "chunked") return "bad_request";
        headers.isChunked = true;
        break;
      case "cookie":
        headers.cookie = headers.cookie === undefined ? value : `${headers.cookie}; ${value}`;
        break;
      case "expect":
        headers.expectsContinue = protocol !== "HTTP/1.0" && value.toLowerCase() === "100-continue";
        break;
      case "upgrade":
        if (request.takeSocket) headers.upgrade = value;
        break;
      case "connection":
      case "proxy": // CGI programs would read it as the variable HTTP_PROXY.
      case "proxy-authorization":
        break;
      default:
        if (name.startsWith(":") || hopByHop.has(lowerName) || connectionOptions.includes(lowerName)) break;
        if (lowerName === "authorization" && connectionCredentials.test(value)) headers.signsIn = true;
        if (!forwardingHeader.test(lowerName)) headers.lines += `${name}: ${value}\r\n`;
        else if (headers.forwarded && !lowerName.includes("_")) append(headers.forwarded, lowerName, value);
    }
  }
  if (headers.isChunked && headers.contentLength !== undefined) return "bad_request";
  if (headers.host === undefined && protocol !== "HTTP/1.0") return "bad_request";
  if (request.hasImplicitBody && headers.contentLength === undefined) headers.isChunked = true;
  return headers;
}

function connectionOptionsOf(rawHeaders: readonly string[]): readonly string[] {
  let options: readonly string[] = [];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!;
    if (name.length === 10 && name.toLowerCase() === "connection") options = options.concat(listItems(rawHeaders[i + 1]!));
  }
  return options;
}

function append(headers: Map<string, string>, name: string, value: string): void {
  headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
}

/** Whether the original client used HTTPS, either to this proxy or to a trusted proxy in front of it. */
export function isHttps({ connection }: ClientRequest, { forwarded }: RequestHeaders): boolean {
  const protocols = forwarded?.get("x-forwarded-proto");
  return protocols === undefined ? connection.isTls : listItems(protocols)[0] === "https";
}

/** Returns the port that the original client used. A router may have translated it, so the proxy's own port is no evidence. */
export function clientPort(request: ClientRequest, headers: RequestHeaders, host: string): number {
  const [{ forwarded }, { announcedPort }] = [headers, request.connection];
  if (!forwarded?.size && announcedPort !== undefined) return announcedPort;
  const original = forwarded?.get("x-forwarded-host");
  const port = /:(\d{1,5})$/.exec(original === undefined ? host : listItems(original)[0]!)?.[1];
  return Number(port ?? (isHttps(request, headers) ? 443 : 80));
}

/** A request's target as an instance receives it. */
export interface InstanceTarget {
  readonly host: string;
  readonly url: string;
  /** The end-to-end header lines, with the forwarding headers. */
  readonly lines: string;
}

export function instanceTarget(
  request: ClientRequest,
  headers: RequestHeaders,
  target: RequestTarget,
  rule: Rule,
): InstanceTarget {
  const prefix = barePrefix(rule.stripPrefix ?? "");
  const stripped = withoutPrefix(target.path, prefix);
  let lines = headers.lines + forwardingLines(request, headers, target.authority, stripped === undefined ? undefined : prefix);
  if (headers.cookie !== undefined) lines += `Cookie: ${headers.cookie}\r\n`;
  if (headers.expectsContinue) lines += "Expect: 100-continue\r\n";
  return { host: rule.hostHeader ?? target.authority, url: (stripped ?? target.path) + target.query, lines };
}

/** Returns the request line and the headers for the instance. */
export function requestHead(method: string, headers: RequestHeaders, { host, url, lines }: InstanceTarget): string {
  let head = `${method} ${url} HTTP/1.1\r\nHost: ${host}\r\n${lines}`;
  if (headers.upgrade !== undefined) head += `Connection: Upgrade\r\nUpgrade: ${headers.upgrade}\r\n`;
  if (headers.isChunked) return `${head}Transfer-Encoding: chunked\r\n\r\n`;
  const length = headers.contentLength ?? (method === "POST" || method === "PUT" || method === "PATCH" ? 0 : undefined);
  return length === undefined ? `${head}\r\n` : `${head}Content-Length: ${length}\r\n\r\n`;
}

function forwardingLines(request: ClientRequest, headers: RequestHeaders, host: string, prefix?: string): string {
  const { client, isTls } = request.connection;
  const { forwarded } = headers;
  const earlierClients = forwarded?.get("x-forwarded-for");
  let lines = `X-Forwarded-For: ${earlierClients === undefined ? "" : `${earlierClients}, `}${client.address}\r\n`;
  if (!forwarded?.has("x-forwarded-proto")) lines += `X-Forwarded-Proto: ${isTls ? "https" : "http"}\r\n`;
  if (!forwarded?.has("x-forwarded-host")) lines += `X-Forwarded-Host: ${host}\r\n`;
  if (!forwarded?.has("x-forwarded-port")) lines += `X-Forwarded-Port: ${clientPort(request, headers, host)}\r\n`;
  const prefixes = (forwarded?.get("x-forwarded-prefix") ?? "") + (prefix ?? "");
  if (prefixes !== "") lines += `X-Forwarded-Prefix: ${prefixes}\r\n`;
  if (forwarded)
    for (const [name, value] of forwarded)
      if (name !== "x-forwarded-for" && name !== "x-forwarded-prefix") lines += `${name}: ${value}\r\n`;
  return lines;
}

/** Returns the end-to-end headers of a response, as alternating names and values. */
export function responseHeaders({ headers, connectionOptions }: Pick<ResponseHead, "headers" | "connectionOptions">): string[] {
  const kept: string[] = [];
  for (let i = 0; i < headers.length; i += 2) {
    const lowerName = headers[i]!.toLowerCase();
    if (!hopByHop.has(lowerName) && !connectionOptions.includes(lowerName)) kept.push(headers[i]!, headers[i + 1]!);
  }
  return kept;
}

export function headerValue(headers: readonly string[], lowerName: string): string | undefined {
  for (let i = 0; i < headers.length; i += 2)
    if (headers[i]!.length === lowerName.length && headers[i]!.toLowerCase() === lowerName) return headers[i + 1];
  return undefined;
}

/** The proxy writes these itself. */
export const framingHeaders: readonly string[] = ["content-length", "transfer-encoding", "connection"];

export function withoutHeaders(headers: readonly string[], lowerNames: readonly string[]): string[] {
  return responseHeaders({ headers, connectionOptions: lowerNames });
}

export function isGrpc({ rawHeaders, protocol }: ClientRequest): boolean {
  return protocol === "HTTP/2" && /^application\/grpc(?!-web)/.test(headerValue(rawHeaders, "content-type") ?? "");
}

export function cookieNamed(header: string | undefined, name: string): string | undefined {
  const pair = header?.split(";").find((text) => text.trimStart().startsWith(`${name}=`));
  return pair?.trim().slice(name.length + 1);
}
