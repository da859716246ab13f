import type { IncomingMessage } from "node:http";
import { oneLine, parseNamedToken } from "@mesolite/base";
import {
  admit,
  type AuthConfig,
  basicAuthorization,
  type ExecutorIdentity,
  LoginThrottle,
  type Realm,
  type Refused,
} from "@mesolite/http-api";
import { clientAddress, hasGeneratedPassword, type HttpResponse, jsonResponse, sessionHeader, textResponse } from "@mesolite/net";
import { type Log, ThrottledLog } from "@mesolite/runtime";
import type { AuditLog } from "../audit/audit-log.ts";
import { toResponse } from "../http/table-responses.ts";
import type { OpenConnections } from "./open-connections.ts";
import type { PublicClients } from "./public-clients.ts";

/** The identity of a client: a principal, an executor, or neither if authentication is not required. */
export interface Caller {
  readonly principal?: string | undefined;
  /** The executor whose token was presented. */
  readonly executor?: ExecutorIdentity | undefined;
}

export interface Entry extends Caller {
  /** The error response, if the request is rejected. */
  readonly refusal?: HttpResponse;
  /** The message of the refusal, if the account is suspended. */
  readonly suspension?: string;
}

const anonymous: Entry = {};

/** Authenticates requests to the realms of a daemon. */
export class HttpAuthenticator {
  /** Decides requests with a credential of the daemon's own kind, even if their realm is open. Returns undefined for all others. */
  ownLogin: ((authorization: string | undefined, realm: Realm) => Entry | undefined) | undefined;
  readonly #auth: AuthConfig | undefined;
  readonly #guesses = new LoginThrottle();
  readonly #log: ThrottledLog;
  readonly #audit: AuditLog | undefined;
  readonly #nowMs: () => number;
  readonly #connections: OpenConnections | undefined;
  readonly #publicClients: PublicClients | undefined;

  /** @param auth the authentication settings. If absent, no realm requires authentication */
  constructor(
    auth: AuthConfig | undefined,
    log: Log,
    audit?: AuditLog,
    nowMs = () => performance.now(),
    connections?: OpenConnections,
    publicClients?: PublicClients,
  ) {
    this.#publicClients = publicClients;
    this.#connections = connections;
    this.#auth = auth;
    this.#audit = audit;
    this.#log = new ThrottledLog((line) => log.warn(line));
    this.#nowMs = nowMs;
  }

  enter(request: IncomingMessage, realm: Realm): Entry {
    // As a password, a named token is never forwarded to an agent.
    const token = parseNamedToken(/^Bearer +(\S+) *$/i.exec(request.headers.authorization ?? "")?.[1] ?? "");
    if (token) request.headers.authorization = basicAuthorization(token);
    const own = this.ownLogin?.(request.headers.authorization, realm);
    const entry = own ?? this.#authenticate(request, realm);
    const { principal, executor } = entry;
    const name = executor ? `executor ${executor.executorId} of ${executor.frameworkId}` : principal;
    if (name !== undefined) this.#audit?.recordPrincipal(request, name);
    else if (!entry.refusal && realm !== "none") {
      const refusal = this.#publicClients?.refusal(request.socket);
      if (refusal !== undefined) return { refusal: textResponse(403, `${refusal}\n`) };
    }
    const isOperator = !entry.refusal && !executor && (realm === "readonly" || realm === "readwrite");
    if (!own && (principal !== undefined || isOperator))
      this.#connections?.add(request.socket, principal, realm === "scheduler", this.#recheckOf(request, realm));
    return entry;
  }

  /** A principal can have several passwords, and the removal of one must not close the connections that used another. */
  #recheckOf({ headers: { authorization } }: IncomingMessage, realm: Realm): (() => boolean) | undefined {
    const auth = this.#auth;
    return auth && (() => admit(auth, realm, authorization).kind === "admitted");
  }

  #authenticate(request: IncomingMessage, realm: Realm): Entry {
    const auth = this.#auth;
    if (auth === undefined) return anonymous;
    const admission = admit(auth, realm, request.headers.authorization);
    if (admission.kind === "refused") {
      const { suspension } = admission;
      if (suspension === undefined) return { refusal: this.#refuse(request, admission, auth, realm) };
      return { refusal: jsonResponse({ code: "suspended", message: suspension }, 401), suspension };
    }
    if ("executor" in admission) return { executor: admission.executor };
    if (!("principal" in admission)) return anonymous;
    const { principal, by } = admission;
    if (by === "token" || this.#guesses.isQuiet) return { principal }; // The common case: no check for password guessing is needed.
    // Otherwise a task could lock out the daemons of its machine, whose address it shares.
    if (hasGeneratedPassword(request.headers.authorization)) return { principal };
    const address = clientAddress(request);
    // The lockout also applies to the correct password, because otherwise it would not slow down guessing.
    const pauseMs = this.#guesses.pauseMs(address, principal, this.#nowMs());
    if (pauseMs > 0) return { refusal: tooMany(pauseMs) };
    this.#guesses.recordSuccess(address, principal);
    return { principal };
  }

  #refuse(request: IncomingMessage, refused: Refused, auth: AuthConfig, realm: Realm): HttpResponse {
    const { named, problem } = refused;
    const address = clientAddress(request);
    if (problem !== undefined) {
      // A signing key cannot be guessed online, so bad tokens are not throttled.
      this.#log.write(address, `Rejected a token from ${address}: the token ${problem}`);
    } else if (
      named !== undefined &&
      !(sessionHeader in request.headers && hasGeneratedPassword(request.headers.authorization))
    ) {
      // The requests of a session that has ended are not guesses.
      const pauseMs = this.#guesses.pauseMs(address, named, this.#nowMs());
      if (pauseMs > 0) return tooMany(pauseMs);
      if (this.#guesses.recordFailure(address, named, this.#nowMs()))
        this.#log.write(address, `Throttling ${address} after repeated failed logins as "${oneLine(named, 100)}"`);
    }
    if (sessionHeader in request.headers) return textResponse(401, "The login is invalid or has ended\n");
    return toResponse(auth.refusal(realm, refused));
  }
}

function tooMany(pauseMs: number): HttpResponse {
  const seconds = Math.ceil(pauseMs / 1_000);
  return textResponse(429, `Too many wrong passwords in a row: try again in ${seconds} s\n`, { "Retry-After": `${seconds}` });
}
