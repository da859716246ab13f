/** Who is let in to an endpoint: its realm, and what the request's `Authorization` header says. */
import type { Result } from "@mesolite/base";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { type HttpReply, textReply } from "../answer.ts";
import type { Realm } from "../table.ts";
import { areSame } from "./are-same.ts";
import { parseBasicLogin } from "./basic-login.ts";
import type { Credentials } from "./credentials.ts";
import { areOfExecutor, type ExecutorIdentity } from "./executor-token.ts";
import { parseToken } from "./json-web-token.ts";

/** Which endpoints of a daemon ask who somebody is, and what proves it. */
export interface Locks {
  readonly realms: ReadonlySet<Realm>;
  readonly secrets: Secrets;
  /** Absent: no executor is known by its token. */
  readonly tokens?: TokenLock | undefined;
  /** Whose principal's a token is that is shown in place of a password: see `readOperatorToken`. Absent: passwords alone count. */
  readonly principalOf?: ((token: string) => Result<string>) | undefined;
  /** The answer to whom a realm does not admit: a `challenge`. */
  readonly refusal: (realm: Realm, refused?: Refused) => HttpReply;
}

export interface TokenLock {
  /** Where the tokens of executors count. */
  readonly realms: ReadonlySet<Realm>;
  /** Whose a token is, or what is wrong with it: see `readExecutorToken`. */
  readonly read: (token: string) => Result<ExecutorIdentity>;
}

/** By principal, as the bytes that a request has. */
export type Secrets = ReadonlyMap<string, Uint8Array>;

export function secretsOf(credentials: Credentials): Secrets {
  return new Map([...credentials].map(([principal, secret]) => [principal, encodeUtf8(secret)]));
}

export interface Refused {
  readonly kind: "refused";
  /** Whom a wrong password, or a token in its place, is for; absent when there is none. */
  readonly named?: string;
  /** What is wrong with the token that came. */
  readonly problem?: string;
}

export type Admission =
  | Refused
  /** Whoever it is: nobody is asked there. */
  | { readonly kind: "admitted" }
  | { readonly kind: "admitted"; readonly principal: string; readonly by: "password" | "token" }
  | { readonly kind: "admitted"; readonly executor: ExecutorIdentity };

const anybody: Admission = { kind: "admitted" };
const nobody: Admission = { kind: "refused" };

/** No password opens these. */
const forExecutors: ReadonlySet<Realm> = new Set(["executor", "resource-provider"]);

/** Where a realm is open, credentials are not looked at, as in the original: wrong ones do no harm there. */
export function admit(locks: Locks, realm: Realm, authorization: string | undefined): Admission {
  if (!locks.realms.has(realm)) return anybody;
  const token = /^Bearer +(\S+) *$/i.exec(authorization ?? "")?.[1];
  if (token === undefined) return forExecutors.has(realm) ? nobody : logIn(locks, authorization);
  const { tokens, principalOf } = locks;
  const ofPeople = forExecutors.has(realm) ? undefined : principalOf;
  if (tokens?.realms.has(realm) && (ofPeople === undefined || namesExecutor(token))) return admitExecutor(tokens.read(token));
  return ofPeople === undefined ? nobody : admitPrincipal(ofPeople(token));
}

/** Who can be two is checked as the one that he says he is. */
function namesExecutor(token: string): boolean {
  const parsed = parseToken(token);
  return parsed.ok && areOfExecutor(parsed.value.claims);
}

function admitExecutor(found: Result<ExecutorIdentity>): Admission {
  return found.ok ? { kind: "admitted", executor: found.value } : { kind: "refused", problem: found.error };
}

/** @param named whose the token is said to be; empty: nobody's in particular */
function admitPrincipal(found: Result<string>, named?: string): Admission {
  const problem = !found.ok ? found.error : named && named !== found.value ? "belongs to a different principal" : undefined;
  if (found.ok && problem === undefined) return { kind: "admitted", principal: found.value, by: "token" };
  return { kind: "refused", ...(named !== undefined && { named }), ...(problem !== undefined && { problem }) };
}

/** Each begins with a JSON object in base64. */
const looksLikeToken = /^eyJ[\w-]*\.[\w-]+\.[\w-]*$/;

/** Whom an `Authorization` header with a name and password logs in. Browsers and old clients know no other: a token may be the password. */
function logIn({ secrets, principalOf }: Locks, authorization: string | undefined): Admission {
  const login = parseBasicLogin(authorization);
  if (login === undefined) return nobody;
  const { principal, secret } = login;
  const expected = secrets.get(principal);
  // Somebody unknown costs as much time as a wrong password: nobody learns which names there are.
  const isRight = areSame(secret, expected ?? nobodys);
  if (isRight && expected !== undefined) return { kind: "admitted", principal, by: "password" };
  const token = principalOf && decodeUtf8(secret);
  if (principalOf && token !== undefined && looksLikeToken.test(token)) return admitPrincipal(principalOf(token), principal);
  return { kind: "refused", named: principal };
}

const nobodys = encodeUtf8("the secret of nobody");

/** How master and agent refuse, with the original's names of their realms. @param takesTokens of people */
export function refusalsOf(program: "master" | "agent", takesTokens = false): Locks["refusal"] {
  const sentence = `This ${program} requires authentication: send a principal and secret, as in \`curl -u PRINCIPAL:SECRET\`${takesTokens ? orToken : ""}\n`;
  return (realm, refused) => {
    const name = `mesos-${program}-${realm}`;
    const isForExecutors = forExecutors.has(realm) || (!takesTokens && refused?.problem !== undefined);
    return isForExecutors ? executorChallenge(name, refused?.problem) : challenge(name, sentence, refused);
  };
}

/** What else may be said where people's tokens are taken. */
export const orToken = ", or a token, as in `Authorization: Bearer TOKEN`";

/** The original's header, which the clients of executors may look at. */
function executorChallenge(realm: string, problem: string | undefined): HttpReply {
  const sentence =
    problem === undefined
      ? "This agent requires executor authentication: send the token from MESOS_EXECUTOR_AUTHENTICATION_TOKEN as `Authorization: Bearer TOKEN`"
      : `The token ${problem}: this agent only accepts tokens that it issued to its executors`;
  return tokenChallenge(realm, sentence, problem);
}

function tokenChallenge(realm: string, sentence: string, problem: string | undefined): HttpReply {
  const why = problem === undefined ? "" : `, error="invalid_token", error_description="The token ${problem}"`;
  return textReply(401, `${sentence}\n`, { "WWW-Authenticate": `Bearer realm="${realm}"${why}` });
}

/**
 * Browsers ask for a name and password when they see it, and ask again when a token in place of the password is not taken.
 * @param realm shown to those who must log in
 */
export function challenge(realm: string, sentence: string, { named, problem }: Partial<Refused> = {}): HttpReply {
  if (problem !== undefined && named === undefined) return tokenChallenge(realm, `The token ${problem}`, problem);
  const why = problem === undefined ? sentence : `The token ${problem}\n`;
  return textReply(401, why, { "WWW-Authenticate": `Basic realm="${realm}"` });
}
