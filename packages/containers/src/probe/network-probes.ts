/** HTTP and TCP checks, run from this process's network namespace. */
import { connect } from "node:net";
import { type CheckProbe, type CheckResult, err, isGoodResult, ok, oneLine, type Result } from "@mesolite/base";
import { timedOutAfterMs, within } from "../deadline.ts";
import { BodyError, type GetResponse, httpGet } from "./http-get.ts";
import { networkErrorText } from "./network-error.ts";

type HttpProbe = Extract<CheckProbe, { kind: "http" }>;
type TcpProbe = Extract<CheckProbe, { kind: "tcp" }>;

/** Returns the local address from which to connect to a host, or undefined for the default. */
export type SourceFor = (host: string) => string | undefined;

/** The maximum number of redirects, the same as in curl. */
const maxRedirects = 50;

/**
 * Follows redirects, like the `curl -k -L` that Mesos runs. The result is the status of the final response, which must be
 * received completely.
 * @param resolveHost maps a redirect's host to an address that is reachable from here, or to undefined if there is none
 */
export async function probeHttp(
  probe: HttpProbe,
  timeoutMs: number,
  resolveHost: (host: string) => string | undefined = (host) => host,
  sourceFor?: SourceFor,
): Promise<CheckResult> {
  let url = urlOf(probe);
  const failed = (message: string): CheckResult => ({ kind: "failed", message: `${requestText(url)}: ${message}` });
  return within(timeoutMs, async (signal) => {
    try {
      for (let hop = 0; hop <= maxRedirects; hop++) {
        const target = new URL(url);
        const response = await httpGet(target, signal, {
          keepBytes: 0,
          readToEnd: true,
          localAddress: sourceFor?.(target.hostname),
        });
        const next = redirection(url, response);
        if (next === undefined) return statusResult(url, response.status);
        if (!next.ok) return failed(next.error);
        const seen = resolveHost(next.value.hostname.replace(/^\[(.*)\]$/, "$1"));
        if (seen === undefined) return failed("the server redirected to an address that the agent cannot reach");
        next.value.hostname = bracketed(seen);
        url = next.value.href;
      }
      return failed(`the server redirected more than ${maxRedirects} times`);
    } catch (error) {
      return failed(getErrorText(error, signal, timeoutMs));
    }
  });
}

/** Describes why a GET received no response, or an incomplete one. */
export function getErrorText(error: unknown, signal: AbortSignal, timeoutMs: number): string {
  const status = error instanceof BodyError ? error.status : undefined;
  if (timedOutAfterMs(signal) !== undefined)
    return status === undefined
      ? `no response within ${timeoutMs} ms`
      : `status ${status}, but the response was not complete within ${timeoutMs} ms`;
  const reason = networkErrorText(error instanceof BodyError ? error.cause : error);
  return status === undefined ? reason : `status ${status}, but then ${reason}`;
}

/** Describes a check's target, as a prefix for messages. */
export function probeText(probe: HttpProbe | TcpProbe): string {
  if (probe.kind === "http") return requestText(urlOf(probe));
  return `TCP connection to ${bracketed(probe.host)}:${probe.port}`;
}

function urlOf({ scheme, host, port, path }: HttpProbe): string {
  return `${scheme}://${bracketed(host)}:${port}${path.startsWith("/") ? path : `/${path}`}`;
}

function statusResult(url: string, statusCode: number): CheckResult {
  const result: CheckResult = { kind: "http", statusCode };
  return isGoodResult(result) ? result : { ...result, message: `${requestText(url)}: status ${statusCode}` };
}

function bracketed(host: string): string {
  return host.includes(":") ? `[${host}]` : host;
}

/** Returns the redirect target, or undefined if the response is final. */
function redirection(from: string, { status, headers }: GetResponse): Result<URL> | undefined {
  const { location } = headers;
  if (status < 300 || status > 399 || location === undefined) return undefined;
  if (!URL.canParse(location, from)) return err(`the server redirected to "${oneLine(location, 200)}", which is not a valid URL`);
  const url = new URL(location, from);
  const followed = url.protocol === "http:" || url.protocol === "https:";
  return followed ? ok(url) : err(`the server redirected to the unsupported scheme ${oneLine(url.protocol, 50)}`);
}

/** @param other also aborts the probe */
export function probeTcp(probe: TcpProbe, timeoutMs: number, other?: AbortSignal, localAddress?: string): Promise<CheckResult> {
  const { host, port } = probe;
  const where = probeText(probe);
  const refused = (error: unknown): CheckResult => ({
    kind: "tcp",
    connected: false,
    message: `${where}: ${networkErrorText(error)}`,
  });
  const timedOut: CheckResult = { kind: "failed", message: `${where}: timed out after ${timeoutMs} ms` };
  return within(
    timeoutMs,
    (signal) =>
      new Promise<CheckResult>((resolve) => {
        const socket = connect({ host, port, localAddress });
        const finish = (result: CheckResult): void => {
          socket.destroy();
          resolve(result);
        };
        signal.addEventListener("abort", () => finish(timedOut), { once: true });
        socket.on("connect", () => finish({ kind: "tcp", connected: true }));
        socket.on("error", (error) => finish(refused(error)));
      }),
    other,
  ).catch(refused); // `connect` throws for an invalid port number.
}

/** Leaves out the query, which may contain a token, because every viewer of the task reads the message. */
function requestText(url: string): string {
  return `GET ${oneLine(url.split("?")[0]!)}`;
}
