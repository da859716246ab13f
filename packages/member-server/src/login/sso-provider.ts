/**
 * The OpenID Connect client. The browser or the CLI keeps the PKCE verifier, from which the state and the nonce follow. So a master
 * stores nothing, and another one can finish a login.
 */
import { createHash } from "node:crypto";
import type { SessionRequest } from "@mesolite/api";
import { errorMessage, isSameJson, oneLine } from "@mesolite/base";
import { clusterApiPath } from "@mesolite/client";
import type { SsoIdentity } from "@mesolite/membership";
import * as oidc from "openid-client";
import { fetch } from "undici";
import { ClusterError } from "../cluster-error.ts";
import { outboundDispatcher } from "../machine/outbound-dispatcher.ts";
import type { LoginSetting } from "./login-settings.ts";

/** A refresh token, which must not be sent to another provider after the settings have changed. */
export interface Grant {
  readonly token: string;
  readonly issuer: string;
  readonly clientId: string;
}

/** Without an identity or a rejection, the provider has confirmed nothing. */
export interface Refreshed {
  readonly identity?: SsoIdentity;
  readonly isRejected?: true;
  readonly problem?: string;
  /** The one to use next. */
  readonly grant?: Grant | undefined;
}

type Tokens = oidc.TokenEndpointResponse & oidc.TokenEndpointResponseHelpers;

const google = "https://accounts.google.com";
const timeoutSeconds = 8;
const maxResponseSize = 2 ** 20;
/** These requests need no credentials. Beyond `shared`, each client gets only one, so a few clients cannot use up the total. */
const concurrency = { perClient: 20, shared: 40, total: 250 };
/** The client's address for each request in progress. */
const inProgress: string[] = [];

export function authorizationUrl(
  setting: LoginSetting,
  origin: string,
  challenge: string,
  port: number | undefined,
  client: string,
): Promise<string> {
  return withProvider(setting, client, async (config) => {
    const [server, scopes] = [config.serverMetadata(), scopesOf(setting, config)];
    // The standard issues a lasting refresh token only after this prompt. Entra ID issues it anyway, and would block the prompt in
    // organizations whose users may not consent. Google has a parameter instead of the scope.
    const asksConsent = server.issuer === google || (scopes.includes("offline_access") && !("msgraph_host" in server));
    return oidc.buildAuthorizationUrl(config, {
      redirect_uri: callbackUrl(origin),
      scope: scopes.join(" "),
      access_type: "offline",
      ...(asksConsent && { prompt: "consent" }),
      code_challenge: challenge,
      code_challenge_method: "S256",
      nonce: challenge,
      state: `${challenge}.${port ?? ""}`,
    }).href;
  });
}

export function identityOf(
  setting: LoginSetting,
  { origin, response, verifier }: NonNullable<SessionRequest["sso"]>,
  client: string,
): Promise<SsoIdentity & Pick<Refreshed, "grant">> {
  return withProvider(setting, client, async (config) => {
    const [url, challenge] = [
      new URL(`${callbackUrl(origin)}?${response}`),
      createHash("sha256").update(verifier).digest("base64url"),
    ];
    const expectedState = `${challenge}.${url.searchParams.get("state")?.split(".")[1]}`;
    const tokens = await oidc.authorizationCodeGrant(config, url, {
      pkceCodeVerifier: verifier,
      expectedState,
      expectedNonce: challenge,
    });
    // Without this scope, a provider that has it ends the token with the browser's session, which says nothing about the person.
    const isBrief = offers(config, "offline_access") && !scopesOf(setting, config).includes("offline_access");
    return { ...(await identityIn(setting, config, tokens)), grant: isBrief ? undefined : grantOf(config, tokens.refresh_token) };
  });
}

/** Calls `work` with a function that asks the provider about one person. @throws ClusterError if the provider is unavailable */
export function withRefresh(
  setting: LoginSetting,
  work: (refresh: (grant: Grant) => Promise<Refreshed>) => Promise<void>,
): Promise<void> {
  return withProvider(setting, "", (config) =>
    work(async (used) => {
      if (!isSameJson(used, grantOf(config, used.token))) return {};
      let grant: Grant | undefined = used;
      try {
        const tokens = await oidc.refreshTokenGrant(config, used.token);
        grant = grantOf(config, tokens.refresh_token ?? used.token);
        return { identity: await identityIn(setting, config, tokens), grant };
      } catch (error) {
        // Any other error is about the provider or the cluster's client, and not about the person.
        const isRejected = error instanceof oidc.ResponseBodyError && ["invalid_grant", "access_denied"].includes(error.error);
        return isRejected ? { isRejected } : { problem: asClusterError(config.serverMetadata().issuer, error).message, grant };
      }
    }),
  );
}

function offers(config: oidc.Configuration, scope: string): boolean {
  return config.serverMetadata().scopes_supported?.includes(scope) ?? false;
}

function scopesOf(setting: LoginSetting, config: oidc.Configuration): string[] {
  const optional = ["groups", "offline_access"].filter((scope) => offers(config, scope));
  return setting("scopes")?.split(" ") ?? ["openid", "profile", "email", ...optional];
}

function grantOf(config: oidc.Configuration, token: string | undefined): Grant | undefined {
  return token ? { token, issuer: config.serverMetadata().issuer, clientId: config.clientMetadata().client_id } : undefined;
}

/** The response to a refresh token may have no ID token. */
async function identityIn(setting: LoginSetting, config: oidc.Configuration, tokens: Tokens): Promise<SsoIdentity> {
  const [fromToken, groupsClaim, server] = [tokens.claims(), setting("groups_claim") ?? "", config.serverMetadata()];
  const isComplete = (fromToken && groupsClaim in fromToken && "email" in fromToken) || !server.userinfo_endpoint;
  const claims: Record<string, unknown> = {
    ...(isComplete ? {} : await oidc.fetchUserInfo(config, tokens.access_token, fromToken?.sub ?? oidc.skipSubjectCheck)),
    ...fromToken,
  };
  if (String(claims["email_verified"]) === "false") delete claims["email"];
  const [sub = ""] = texts(claims["sub"]);
  const [name = sub] = texts([claims["email"], claims["preferred_username"]]);
  return {
    subject: createHash("sha256")
      .update(`${fromToken?.iss ?? server.issuer} ${sub}`)
      .digest("hex"),
    name,
    groups: (claims[groupsClaim] ?? undefined) === undefined ? undefined : texts(claims[groupsClaim]),
    addresses: addressesIn(claims, server.issuer),
  };
}

/** People can often enter any address, so it counts only if the provider has verified it. `xms_edov` is Entra ID's claim for that. */
export function addressesIn(claims: Readonly<Record<string, unknown>>, issuer: string): string[] | undefined {
  const isVerified = [claims["email_verified"], claims["xms_edov"]].some((value) => String(value) === "true");
  // Lowercasing other alphabets would turn some of their letters into Latin ones.
  const [address, domain] = /^[!-?A-~]{1,64}(@[\w.-]{1,255})$/.exec(texts(claims["email"])[0] ?? "") ?? [];
  if (!isVerified || address === undefined || domain === undefined) return undefined;
  // A private Google account keeps a company's address after the person has left. Only the company's own accounts have `hd`.
  const isOfDomain = issuer !== google || texts(claims["hd"]).length > 0;
  return (isOfDomain ? [address, domain] : [address]).map((text) => text.toLowerCase());
}

function texts(value: unknown): string[] {
  return [value].flat().filter((one) => typeof one === "string");
}

function callbackUrl(origin: string): string {
  return `${origin}${clusterApiPath}/sso/callback`;
}

function isAtLimit(client: string): boolean {
  const allowed = inProgress.length < concurrency.shared ? concurrency.perClient : 1;
  return inProgress.length >= concurrency.total || inProgress.filter((one) => one === client).length >= allowed;
}

async function withProvider<T>(
  setting: LoginSetting,
  client: string,
  work: (config: oidc.Configuration) => Promise<T>,
): Promise<T> {
  const [issuer, secret, ca] = [setting("issuer"), setting("client_secret"), setting("issuer_ca")];
  if (issuer === undefined) throw new ClusterError("notFound", "This cluster has no single sign-on. Log in with a password");
  if (isAtLimit(client)) throw new ClusterError("tooManyRequests", "Too many logins are in progress. Retry later");
  const dispatcher = outboundDispatcher(maxResponseSize, ca);
  const authenticate: oidc.ClientAuth = (server, ...rest) => {
    const isBasic = server.token_endpoint_auth_methods_supported?.includes("client_secret_basic") ?? true;
    return (secret === undefined ? oidc.None() : isBasic ? oidc.ClientSecretBasic(secret) : oidc.ClientSecretPost(secret))(
      server,
      ...rest,
    );
  };
  inProgress.push(client);
  try {
    const config = await oidc.discovery(new URL(issuer), setting("client_id") ?? "", undefined, authenticate, {
      timeout: timeoutSeconds,
      execute: issuer.startsWith("http:") ? [oidc.allowInsecureRequests] : [], // The setting allows that only on loopback.
      [oidc.customFetch]: (url, options) => fetch(url, { ...options, dispatcher } as never) as never,
    });
    return await work(config);
  } catch (error) {
    throw asClusterError(issuer, error);
  } finally {
    inProgress.splice(inProgress.indexOf(client), 1);
    await dispatcher.destroy();
  }
}

function asClusterError(issuer: string, error: unknown): ClusterError {
  if (error instanceof ClusterError) return error;
  if (error instanceof oidc.ResponseBodyError || error instanceof oidc.AuthorizationResponseError)
    return new ClusterError(
      "forbidden",
      `The provider rejected the login: ${oneLine(error.error_description ?? error.error, 200)}`,
    );
  if (error instanceof oidc.WWWAuthenticateChallengeError)
    return new ClusterError(
      "forbidden",
      "The provider rejected the cluster. Check the settings login.client_id and login.client_secret",
    );
  const reason = oneLine(errorMessage(error instanceof Error && error.cause instanceof Error ? error.cause : error), 200);
  return new ClusterError(
    "unavailable",
    `Single sign-on at ${new URL(issuer).origin} failed: ${reason}. Accounts with a password can still log in`,
  );
}
