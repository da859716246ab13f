/**
 * The OpenID Connect client. The browser or the CLI keeps the PKCE verifier, from which the state and the nonce follow. So a master
 * stores nothing, and another one can finish a login.
 */
import { createHash } from "node:crypto";
import type { SessionRequest } from "@mesolite/api";
import { errorMessage, oneLine } from "@mesolite/base";
import { clusterApiPath } from "@mesolite/client";
import type { SsoIdentity } from "@mesolite/membership";
import * as oidc from "openid-client";
import { fetch } from "undici";
import { ClusterError } from "../cluster-error.ts";
import type { loginFlags } from "../settings/login-flags.ts";
import { outboundDispatcher } from "../machine/outbound-dispatcher.ts";

export type LoginSetting = (name: (typeof loginFlags)[number]["name"]) => string | undefined;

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
    const hasGroups = config.serverMetadata().scopes_supported?.includes("groups");
    return oidc.buildAuthorizationUrl(config, {
      redirect_uri: callbackUrl(origin),
      scope: setting("scopes") ?? `openid profile email${hasGroups ? " groups" : ""}`,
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
): Promise<SsoIdentity> {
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
    const [fromToken, groupsClaim] = [tokens.claims()!, setting("groups_claim") ?? ""];
    const isComplete = (groupsClaim in fromToken && "email" in fromToken) || !config.serverMetadata().userinfo_endpoint;
    const claims: Record<string, unknown> = {
      ...(isComplete ? {} : await oidc.fetchUserInfo(config, tokens.access_token, fromToken.sub)),
      ...fromToken,
    };
    if (String(claims["email_verified"]) === "false") delete claims["email"];
    const [name = fromToken.sub] = texts([claims["email"], claims["preferred_username"]]);
    return {
      subject: createHash("sha256").update(`${fromToken.iss} ${fromToken.sub}`).digest("hex"),
      name,
      groups: texts(claims[groupsClaim]),
    };
  });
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
    if (error instanceof oidc.ResponseBodyError || error instanceof oidc.AuthorizationResponseError)
      throw new ClusterError(
        "forbidden",
        `The provider rejected the login: ${oneLine(error.error_description ?? error.error, 200)}`,
      );
    if (error instanceof oidc.WWWAuthenticateChallengeError)
      throw new ClusterError(
        "forbidden",
        "The provider rejected the cluster. Check the settings login.client_id and login.client_secret",
      );
    const reason = oneLine(errorMessage(error instanceof Error && error.cause instanceof Error ? error.cause : error), 200);
    throw new ClusterError(
      "unavailable",
      `Single sign-on at ${new URL(issuer).origin} failed: ${reason}. Accounts with a password can still log in`,
    );
  } finally {
    inProgress.splice(inProgress.indexOf(client), 1);
    await dispatcher.destroy();
  }
}
