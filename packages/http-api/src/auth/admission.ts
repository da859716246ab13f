/** Authenticates a request. The inputs are the endpoint's realm and the request's `Authorization` header. */
import type { Result } from "@mesolite/base";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { type HttpReply, textReply } from "../http-reply.ts";
import type { Realm } from "../table.ts";
import { constantTimeEqual } from "./constant-time-equal.ts";
import { parseBasicLogin } from "./basic-login.ts";
import { type AgentKey, type Credentials, plainSecretsOf } from "./credentials.ts";
import { areExecutorClaims, type ExecutorIdentity } from "./executor-token.ts";
import { parseToken } from "./json-web-token.ts";

/** The realms of a daemon that require authentication, and the credentials that it accepts. */
export interface AuthConfig {
  readonly realms: ReadonlySet<Realm>;
  readonly secrets: Secrets;
  /** If absent, executor tokens are not accepted. */
  readonly tokens?: ExecutorTokenConfig | undefined;
  /** Returns the principal of an operator token: see `readOperatorToken`. If absent, only passwords are accepted. */
  readonly principalOf?: ((token: string) => Result<string>) | undefined;
  /** Builds the 401 response for a rejected request: see `challenge`. */
  readonly refusal: (realm: Realm, refused?: Refused) => HttpReply;
}

export interface ExecutorTokenConfig {
  /** The realms that accept executor tokens. */
  readonly realms: ReadonlySet<Realm>;
  /** Returns the executor that a token identifies, or the reason it is invalid: see `readExecutorToken`. */
  readonly read: (token: string) => Result<ExecutorIdentity>;
}

/** Checks passwords. */
export interface Secrets {
  readonly accepts: (principal: string, secret: Uint8Array) => boolean;
  /** Returns the reason if the password is right, and is not accepted only because its account is suspended. */
  readonly suspensionOf?: (principal: string, secret: Uint8Array) => string | undefined;
}

/**
 * @param sha256 returns a hash in lowercase hexadecimal. Without it, hashed credentials match no password
 * @param verify checks an agent password. Without it, public keys match no password
 */
export function secretsOf(
  credentials: Credentials,
  sha256?: (secret: Uint8Array) => string,
  verify?: (secret: Uint8Array, key: AgentKey) => boolean,
): Secrets {
  const known = new Map(
    [...credentials].map(([principal, secret]) => {
      const hashes = typeof secret === "object" && "sha256" in secret ? [secret.sha256, ...(secret.sessions ?? [])] : [];
      return [principal, { hashes: hashes.map(encodeUtf8), plain: plainSecretsOf(secret).map(encodeUtf8) }] as const;
    }),
  );
  const hasHashes = [...known.values()].some(({ hashes }) => hashes.length > 0);
  const matches = (principal: string, secret: Uint8Array): boolean => {
    const key = credentials.get(principal);
    if (typeof key === "object" && "publicKey" in key)
      return [key.publicKey, ...(key.sessions ?? [])].some((publicKey) => verify?.(secret, { ...key, publicKey }));
    // The work is the same for an unknown principal, so that the response time does not reveal which principals exist.
    const hash = hasHashes && sha256 ? encodeUtf8(sha256(secret)) : undefined;
    const expected = known.get(principal);
    return isOneOf(secret, expected?.plain) || (hash !== undefined && isOneOf(hash, expected?.hashes));
  };
  const suspensionOf = (principal: string): string | undefined => {
    const entry = credentials.get(principal);
    return typeof entry === "object" && "sha256" in entry ? entry.suspension : undefined;
  };
  return {
    accepts: (principal, secret) => matches(principal, secret) && suspensionOf(principal) === undefined,
    suspensionOf: (principal, secret) => (matches(principal, secret) ? suspensionOf(principal) : undefined),
  };
}

function isOneOf(given: Uint8Array, accepted: readonly Uint8Array[] = []): boolean {
  return (accepted.length > 0 ? accepted : [dummySecret]).some((one) => constantTimeEqual(given, one)) && accepted.length > 0;
}

export interface Refused {
  readonly kind: "refused";
  /** The user name sent with the wrong password or token. Absent if the request had no user name. */
  readonly named?: string;
  /** Why the token is invalid. */
  readonly problem?: string;
  /** Why the account is suspended, and how to resume it. Only a client with the right password learns that. */
  readonly suspension?: string;
}

export type Admission =
  | Refused
  /** The realm does not require authentication. */
  | { readonly kind: "admitted" }
  | { readonly kind: "admitted"; readonly principal: string; readonly by: "password" | "token" }
  | { readonly kind: "admitted"; readonly executor: ExecutorIdentity };

const anonymous: Admission = { kind: "admitted" };
const rejected: Admission = { kind: "refused" };

/** These realms never accept passwords. */
const executorRealms: ReadonlySet<Realm> = new Set(["executor", "resource-provider"]);

/** As in Apache Mesos, a realm that does not require authentication ignores credentials, even wrong ones. */
export function admit(config: AuthConfig, realm: Realm, authorization: string | undefined): Admission {
  if (!config.realms.has(realm)) return anonymous;
  const token = /^Bearer +(\S+) *$/i.exec(authorization ?? "")?.[1];
  if (token === undefined) return executorRealms.has(realm) ? rejected : logIn(config, authorization);
  const { tokens, principalOf } = config;
  const readOperator = executorRealms.has(realm) ? undefined : principalOf;
  if (tokens?.realms.has(realm) && (readOperator === undefined || isExecutorToken(token)))
    return admitExecutor(tokens.read(token));
  return readOperator === undefined ? rejected : admitPrincipal(readOperator(token));
}

/**
 * Whether a token claims to be an executor token. The claims are not verified yet: they only select how to verify the token in a
 * realm that accepts both executor and operator tokens.
 */
function isExecutorToken(token: string): boolean {
  const parsed = parseToken(token);
  return parsed.ok && areExecutorClaims(parsed.value.claims);
}

function admitExecutor(found: Result<ExecutorIdentity>): Admission {
  return found.ok ? { kind: "admitted", executor: found.value } : { kind: "refused", problem: found.error };
}

/** @param named the user name sent with the token; an empty name matches any principal */
function admitPrincipal(found: Result<string>, named?: string): Admission {
  const problem = !found.ok ? found.error : named && named !== found.value ? "belongs to a different principal" : undefined;
  if (found.ok && problem === undefined) return { kind: "admitted", principal: found.value, by: "token" };
  return { kind: "refused", ...(named !== undefined && { named }), ...(problem !== undefined && { problem }) };
}

/** Every JWT starts with a base64-encoded JSON object. */
const looksLikeToken = /^eyJ[\w-]*\.[\w-]+\.[\w-]*$/;

/** Checks basic authentication. Browsers and old clients support nothing else, so the password may also be a token. */
function logIn({ secrets, principalOf }: AuthConfig, authorization: string | undefined): Admission {
  const login = parseBasicLogin(authorization);
  if (login === undefined) return rejected;
  const { principal, secret } = login;
  if (secrets.accepts(principal, secret)) return { kind: "admitted", principal, by: "password" };
  const suspension = secrets.suspensionOf?.(principal, secret);
  if (suspension !== undefined) return { kind: "refused", named: principal, suspension };
  const token = principalOf && decodeUtf8(secret);
  if (principalOf && token !== undefined && looksLikeToken.test(token)) return admitPrincipal(principalOf(token), principal);
  return { kind: "refused", named: principal };
}

const dummySecret = encodeUtf8("the secret of nobody");

/**
 * Builds the 401 responses of the master or agent, with Apache Mesos's realm names.
 * @param takesTokens whether operator tokens are accepted
 */
export function challengesOf(program: "master" | "agent", takesTokens = false): AuthConfig["refusal"] {
  const message = `This ${program} requires authentication: send a principal and secret, as in \`curl -u PRINCIPAL:SECRET\`${takesTokens ? tokenHint : ""}${program === "agent" ? agentPasswordHint : ""}\n`;
  return (realm, refused) => {
    const name = `mesos-${program}-${realm}`;
    const isForExecutors = executorRealms.has(realm) || (!takesTokens && refused?.problem !== undefined);
    return isForExecutors ? executorChallenge(name, refused?.problem) : challenge(name, message, refused);
  };
}

const agentPasswordHint =
  ". In a cluster from `mesolite init`, send the output of `mesolite user agent-password IP`, and never your own password";

/** Appended to the 401 message when operator tokens are accepted. */
export const tokenHint = ", or a token, as in `Authorization: Bearer TOKEN`";

/** Uses the same header as Apache Mesos, because executor clients may inspect it. */
function executorChallenge(realm: string, problem: string | undefined): HttpReply {
  const message =
    problem === undefined
      ? "This agent requires executor authentication: send the token from MESOS_EXECUTOR_AUTHENTICATION_TOKEN as `Authorization: Bearer TOKEN`"
      : `The token ${problem}: this agent only accepts tokens that it issued to its executors`;
  return tokenChallenge(realm, message, problem);
}

function tokenChallenge(realm: string, message: string, problem: string | undefined): HttpReply {
  const why = problem === undefined ? "" : `, error="invalid_token", error_description="The token ${problem}"`;
  return textReply(401, `${message}\n`, { "WWW-Authenticate": `Bearer realm="${realm}"${why}` });
}

/**
 * Builds a 401 response that makes browsers prompt for a user name and password. Browsers also get the prompt if they sent an
 * invalid token as the password.
 * @param realm shown to the user in the login prompt
 */
export function challenge(realm: string, message: string, { named, problem }: Partial<Refused> = {}): HttpReply {
  if (problem !== undefined && named === undefined) return tokenChallenge(realm, `The token ${problem}`, problem);
  const why = problem === undefined ? message : `The token ${problem}\n`;
  return textReply(401, why, { "WWW-Authenticate": `Basic realm="${realm}"` });
}
