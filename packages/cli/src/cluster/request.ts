/**
 * Creates the API clients that the commands use, and converts client errors into messages that tell the user which option to
 * correct.
 */
import { existsSync } from "node:fs";
import { oneLine } from "@mesolite/base";
import { AgentClient, ClientError, codeOfResponse, MarathonClient, MasterClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { layoutOf } from "@mesolite/member-server/layout";
import { displayUrl } from "@mesolite/net";
import { machineDirOf } from "../contexts/machine-context.ts";
import { CommandError, CredentialsError, UnreachableError } from "../report.ts";
import { problemText } from "./error-text.ts";
import { contextOfUrl, serverGroupOf } from "./server-group.ts";
import { withMachinesLoaded } from "./load-addresses.ts";
import { aheadTransport, commandTransport } from "./read-ahead.ts";

export function marathonAt(url: string, timeoutMs?: number): MarathonClient {
  return new MarathonClient({ url, timeoutMs, transport: commandTransport, locator: serverGroupOf("marathon", url) });
}

/** Starts reads that later steps repeat with `marathonAt`. Those get the responses, and handle the errors. */
export function readAhead(url: string, reads: (client: MarathonClient) => readonly Promise<unknown>[]): void {
  const group = serverGroupOf("marathon", url);
  const locator = group && {
    locate: () => group.locate(),
    read: group.read.bind(group),
    shouldRetry: () => Promise.resolve(false),
  };
  void Promise.allSettled(reads(new MarathonClient({ url, transport: aheadTransport(), locator })));
}

export function masterAt(url: string, timeoutMs?: number): MasterClient {
  return new MasterClient({ url, timeoutMs, transport: nodeTransport, locator: serverGroupOf("master", url) });
}

export function agentAt(url: string, timeoutMs?: number): AgentClient {
  return new AgentClient({ url, timeoutMs, transport: nodeTransport });
}

export type Outcome<T> =
  | { readonly kind: "found"; readonly value: T }
  | { readonly kind: "notFound" }
  | { readonly kind: "failed"; readonly message: string; readonly isForbidden: boolean; readonly isUnauthenticated?: true };

/** Waits for a read that is allowed to fail. */
export async function attempt<T>(request: Promise<T>): Promise<Outcome<T>> {
  try {
    return { kind: "found", value: await withMachinesLoaded(request) };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.status === 404 && error.isDeclined) return { kind: "notFound" };
    return {
      kind: "failed",
      message: readErrorText(error),
      isForbidden: error.code === "forbidden",
      ...(error.status === 401 && { isUnauthenticated: true }),
    };
  }
}

export function errorOf(outcome: Outcome<unknown>, message: string): CommandError {
  return outcome.kind === "failed" && outcome.isUnauthenticated ? new CredentialsError(message) : new CommandError(message);
}

/** Waits for a read. Returns undefined if the resource or its route does not exist. @throws CommandError for any other failure */
export async function optional<T>(request: Promise<T>): Promise<T | undefined> {
  const outcome = await attempt(request);
  if (outcome.kind === "failed") throw errorOf(outcome, outcome.message);
  return outcome.kind === "found" ? outcome.value : undefined;
}

/** Waits for a read of a route that every Marathon has. @throws CommandError */
export async function fromMarathon<T>(marathon: string, request: Promise<T>): Promise<T> {
  const value = await optional(request);
  if (value !== undefined) return value;
  throw new CommandError(`${displayUrl(marathon)} is not Marathon. Set the address with --marathon http://HOST:PORT`);
}

/**
 * Waits for a read whose result selects a behaviour. Returns undefined only if the server itself has declined the request.
 * @throws CommandError if the result is unknown
 */
export async function ifAvailable<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await withMachinesLoaded(request);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.isDeclined) return undefined;
    const message = readErrorText(error);
    if (error.status === 401) throw new CredentialsError(message);
    throw error.isUnsent ? new UnreachableError(message) : new CommandError(message);
  }
}

/** Waits for a read that only adds detail. Returns undefined if it fails for any reason, so no decision may depend on it. */
export async function bestEffort<T>(request: Promise<T>): Promise<T | undefined> {
  const outcome = await attempt(request);
  return outcome.kind === "found" ? outcome.value : undefined;
}

/**
 * Waits for a request that must succeed.
 * @param rejectionText the message for a rejection by the server, other than a 401
 * @throws CommandError
 */
export async function required<T>(request: Promise<T>, rejectionText: (error: ClientError) => string): Promise<T> {
  try {
    return await withMachinesLoaded(request);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const message = accessErrorText(error, error.server) ?? rejectionText(error);
    if (error.status === 401) throw new CredentialsError(message);
    throw isMissingRoute(error) ? new MissingRouteError(message) : new CommandError(message);
  }
}

/**
 * Waits for a request that changes apps.
 * @param subject the file or ID that the error message starts with
 * @throws CommandError
 */
export function change<T>(subject: string, request: Promise<T>): Promise<T> {
  return required(request, ({ code, body }) =>
    code === "lockedByDeployment" ? lockedText(subject) : `${subject}: ${problemText(body)}`,
  );
}

/** This Marathon does not have the route: it is Apache Marathon. */
export class MissingRouteError extends CommandError {}

function isMissingRoute({ code }: ClientError): boolean {
  return code === "routeNotFound" || code === "methodNotAllowed";
}

export function lockedText(subject: string): string {
  return `${subject}: another deployment is changing these apps. Use --force to replace that deployment with this change. Canaries that have not been promoted stay paused`;
}

function readErrorText(error: ClientError): string {
  const { code, url, status, body } = error;
  const rejection = code === "forbidden" ? `${url}: ${problemText(body)}` : `${url} returned ${status}: ${body.slice(0, 300)}`;
  return accessErrorText(error, url) ?? rejection;
}

/**
 * Returns the message for an error caused by a wrong address or wrong credentials, or undefined for any other error.
 * @param where the name of the server to show in the message for a 401 response
 */
export function accessErrorText({ code, service, url, status, body, message }: ClientError, where: string): string | undefined {
  const option = service === "marathon" || service === "cluster" ? "--marathon" : "--master";
  const setAddress = `Set the address with ${option} http://HOST:PORT`;
  if (url.startsWith("/")) return `The address of the server is unknown. Set it with ${option} http://HOST:PORT`;
  const context = contextOfUrl(url);
  if (context !== undefined && status === 401)
    return (
      invalidTokenText(where, body) ?? `${where} rejected the credentials for the context "${context}". Run "mesolite login"`
    );
  if (context !== undefined && (code === "unreachable" || code === "timeout"))
    return `No response from ${new URL(url).origin}, or from any other server of the context "${context}". To use another cluster, see "mesolite context list"`;
  if (status === 401) return unauthenticatedText(where, option, body);
  if (code === "invalidResponse") return `${message}; another program may be listening there. ${setAddress}`;
  if (code !== "unreachable" && code !== "timeout") return status === 0 ? message : undefined;
  const origin = url.replace(/^(\w+:\/\/[^/]+).*/s, "$1");
  const isLocal = /\/\/(127\.0\.0\.1|localhost)[:/]/.test(`${origin}/`);
  return `No response from ${origin}. ${setAddress}${isLocal ? localAdvice() : ""}`;
}

/** A user other than root cannot read the context of a machine, so the command has used the default addresses. */
function localAdvice(): string {
  if (process.platform !== "linux") return ', or run "mesolite login URL"';
  return existsSync(layoutOf(machineDirOf()).ca)
    ? '. For the cluster of this machine, use sudo, or run "mesolite login URL"'
    : ', or start a local cluster with "mesolite up"';
}

/** The message for a 401 response that names its reason. Undefined for any other 401. @param where must not contain credentials */
export function invalidTokenText(where: string, body: string): string | undefined {
  const code = codeOfResponse(401, body);
  if (code === "suspended") return oneLine(problemText(body), 500);
  return code === "invalidToken" ? `${where} rejected the token: ${oneLine(body.trim(), 300)}` : undefined;
}

/** The message for a 401 response. @param where must not contain credentials */
export function unauthenticatedText(where: string, option: string, body: string): string {
  return (
    invalidTokenText(where, body) ??
    `${where} requires valid credentials. Set MESOLITE_PRINCIPAL and MESOLITE_SECRET, or MESOLITE_TOKEN, or use ${option} http://NAME:PASSWORD@HOST:PORT`
  );
}
