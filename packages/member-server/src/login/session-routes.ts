import { randomBytes } from "node:crypto";
import { type EndedSession, type SessionRequest, sessionRequestSchema, ssoRequestSchema } from "@mesolite/api";
import { ok } from "@mesolite/base";
import {
  addSession,
  refuse,
  revokeSession,
  sessionsFor,
  ssoRefusalText,
  suspendedText,
  type UserRecord,
  withoutSessions,
  withSsoLogin,
} from "@mesolite/membership";
import {
  browserSession,
  clientAddress,
  clusterPassword,
  endedSessionCookie,
  type HttpRequest,
  jsonResponse,
} from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { ClusterError } from "../cluster-error.ts";
import { newPassword } from "../frameworks/framework-secret.ts";
import { passwordHashOf } from "../http/access-changer.ts";
import { awaitReload } from "../http/await-reload.ts";
import { type Caller, readJsonBody, type Routes } from "../http/route.ts";
import { verifiersOf } from "../machine/passwords.ts";
import { encryptValue } from "../settings/encrypted-values.ts";
import type { SettingsContext } from "../settings/survey-settings.ts";
import { loginSettings } from "./login-settings.ts";

export interface SessionContext extends SettingsContext {
  readonly audit: AuditLog;
  authenticate(request: HttpRequest): Caller;
}

type Account = Pick<UserRecord, "name" | "passwordSha256">;

export const sessionRoutes = {
  getLoginMethods: (_request, _caller, context) => jsonResponse({ hasSso: loginSettings(context)("issuer") !== undefined }),

  async startSso(request, _caller, context) {
    const { origin, challenge, port } = await readJsonBody(request, ssoRequestSchema);
    const { authorizationUrl } = await import("./sso-provider.ts");
    return jsonResponse({
      url: await authorizationUrl(loginSettings(context), origin, challenge, port, clientAddress(request.raw)),
    });
  },

  finishSso({ query }) {
    const port = /^[\w-]+\.(\d{4,5})$/.exec(query.get("state") ?? "")?.[1];
    return { status: 302, headers: { Location: `${port ? `http://127.0.0.1:${port}/?` : "/ui/#/sso?"}${String(query)}` } };
  },

  async createSession(request, _caller, context) {
    const { client, sso } = await readJsonBody(request, sessionRequestSchema);
    const account = sso
      ? await ssoAccount(context, request, sso)
      : { name: context.authenticate(request).principal, passwordSha256: passwordHashOf(request) };
    const [password, seconds] = [clusterPassword(randomBytes(32)), 3_600 * Number(loginSettings(context)("session_hours"))];
    const times = { createdAtMs: Date.now(), expiresAtMs: Date.now() + seconds * 1_000 };
    const session = { id: randomBytes(5).toString("hex"), client, from: clientAddress(request.raw), ...times };
    // A session that could create the next one would never expire.
    await context.store.change((state) =>
      state.users.some(
        ({ name, passwordSha256, token }) => name === account.name && passwordSha256 === account.passwordSha256 && !token,
      )
        ? ok(addSession(state, account.name, { ...session, ...verifiersOf(password) }))
        : refuse("forbidden", "A login needs the password of a user, and not a token or a session"),
    );
    await awaitReload(context);
    const { secret = password, cookie } = client === "browser" ? browserSession(account.name, password, seconds) : {};
    return {
      ...jsonResponse({ ...session, user: account.name, secret }, 201),
      ...(cookie && { headers: { "Set-Cookie": cookie } }),
    };
  },

  listSessions: async (_request, caller, { store }) =>
    jsonResponse({ sessions: sessionsFor(await store.read(), caller, Date.now()) }),

  async revokeSession(request, caller, context) {
    const { id: wanted } = request.params;
    const found = sessionsFor(await context.store.read(), caller, Date.now()).find(({ id }) => id === wanted);
    if (!found && wanted !== "current")
      throw new ClusterError("notFound", "You have no such session. `mesolite session list` shows yours");
    context.audit.recordSubjects(request.raw, [found?.user ?? caller.principal]);
    let ended: EndedSession = { revoked: [], remaining: [] };
    if (!found) {
      const hash = passwordHashOf(request);
      await context.store.change((state) => ok(withoutSessions(state, ({ passwordSha256 }) => passwordSha256 === hash)));
      // Marathon closes the connections of the session, so the response to a logout must come first.
      return { ...jsonResponse(ended), headers: { "Set-Cookie": endedSessionCookie } };
    }
    await context.store.change((state) => {
      const result = revokeSession(state, found, Date.now(), () => {
        const { password, passwordSalt } = newPassword(context.keys, "framework");
        return { ...verifiersOf(password), passwordSalt };
      });
      ended = result.ended;
      return ok(result.state);
    });
    context.audit.recordSubjects(request.raw, [found.user, ...ended.revoked.map(({ kind, name }) => `${kind}/${name}`)]);
    await awaitReload(context);
    return jsonResponse(ended);
  },
} satisfies Routes<SessionContext>;

async function ssoAccount(
  context: SessionContext,
  { raw }: HttpRequest,
  sso: NonNullable<SessionRequest["sso"]>,
): Promise<Account> {
  const { identityOf } = await import("./sso-provider.ts");
  const { grant, ...identity } = await identityOf(loginSettings(context), sso, clientAddress(raw));
  context.audit.recordSubjects(raw, [identity.name]);
  const refreshToken = grant && encryptValue(context.keys, JSON.stringify(grant));
  const login = { password: verifiersOf(clusterPassword()), refreshToken, nowMs: Date.now() };
  const { users } = await context.store.change((state) => withSsoLogin(state, identity, login));
  const user = users.find(({ ssoSubject }) => ssoSubject === identity.subject);
  if (!user) throw new ClusterError("forbidden", ssoRefusalText(identity));
  const suspension = suspendedText(user);
  if (suspension !== undefined) throw new ClusterError("suspended", suspension);
  context.audit.recordPrincipal(raw, user.name);
  return user;
}
