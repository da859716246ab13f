/** Sessions, single sign-on, named tokens and suspensions. */
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

const client = enumOf(["browser", "cli"], "Where the session is used.");
const lifetime = { createdAtMs: integer("When it was created."), expiresAtMs: integer("When it stops working.") };

export const sessionFields = {
  id: string("The ID of the session."),
  client,
  from: string("The address of the client at the login."),
  ...lifetime,
};
const sessionSchema = object({ ...sessionFields, user: string("The user name.") }, "A login that expires.");
export type Session = Infer<typeof sessionSchema>;

export const suspensionSchema = object(
  {
    reason: enumOf(
      ["withdrawn", "rebuild", "passwordReset", "provider"],
      "`withdrawn`: a backup has returned the account after it was removed or changed. `rebuild`: that may have happened. `passwordReset`: the password of the token's creator was reset. `provider`: the identity provider does not confirm the user, or the token's creator.",
    ),
    atMs: integer("When it was suspended."),
  },
  "Present while the account has no access. An administrator can resume it.",
);
export type Suspension = Infer<typeof suspensionSchema>;

const principals = (description: string) => array(string("A user name, or the `principal` of a token."), description);
export const resumeRequestSchema = object(
  {
    principals: principals("The users and tokens to resume.").optional(),
    all: boolean("Resumes all that the last rebuild has suspended, including the rules of single sign-on.").optional(),
  },
  "Either `principals` or `all`.",
);
export type ResumeRequest = Infer<typeof resumeRequestSchema>;

export const lastingAccessSchema = object(
  {
    kind: enumOf(["token", "joinToken", "user", "channel", "frameworkSecret"], "What gives the access."),
    name: string("Its name or ID."),
  },
  "Access that can outlast a session.",
);
const endedSessionSchema = object(
  {
    revoked: array(
      lastingAccessSchema,
      "The tokens and join tokens that the session created, and the framework secrets that it fetched.",
    ),
    remaining: array(
      lastingAccessSchema,
      "The users whose password the session set, and its user's channels, other tokens and other join tokens.",
    ),
  },
  "The effect on other access. Both lists are empty after a logout.",
);
export type EndedSession = Infer<typeof endedSessionSchema>;

const webOrigin = string("The origin at which the browser reaches the web UI.", { pattern: /^https:\/\/[\w.:[\]-]{1,260}$/ });
const pkceValue = { pattern: /^[\w-]{43}$/ };

export const sessionRequestSchema = object(
  {
    client,
    sso: object(
      {
        origin: webOrigin,
        response: string("The query that the provider has returned to the browser.").max(8_000),
        verifier: string("The PKCE code verifier.", pkceValue),
      },
      "The result of a single sign-on. Without it, the request needs the user's password.",
    ).optional(),
  },
  "A login.",
);
export type SessionRequest = Infer<typeof sessionRequestSchema>;

export const ssoRequestSchema = object(
  {
    origin: webOrigin,
    challenge: string("The PKCE code challenge.", pkceValue),
    port: integer("The loopback port at which the CLI waits for the browser.").min(1_024).max(65_535).optional(),
  },
  "The start of a single sign-on.",
);

const projects = array(
  string("The name of a project in the team. It may end with `*`."),
  "The only projects that the token may see and change.",
)
  .max(10)
  .optional();

export const tokenFields = {
  projects,
  createdBy: string("The user whose removal also revokes the token."),
  ...lifetime,
  lastUsedAtMs: integer("The last request to a master machine, to within a minute.").optional(),
};
const tokenName = string("The name of the token, which is unique in its team.");
const tokenSchema = object(
  {
    name: tokenName,
    team: string("The team whose deployer the token is."),
    principal: string("Its name in the audit log, usually `token/NAME`.").optional(),
    ...tokenFields,
    suspension: suspensionSchema.optional(),
  },
  "A named token.",
);
export type NamedToken = Infer<typeof tokenSchema>;

export const tokenRequestSchema = object(
  {
    name: tokenName,
    team: string("The default is a deployer's own team.").optional(),
    projects,
    lifetimeSeconds: integer("The default is 90 days.")
      .min(1)
      .max(366 * 86_400)
      .optional(),
  },
  "A new token.",
);

export const loginOperations = {
  getLoginMethods: {
    method: "GET",
    path: "/login",
    access: "public",
    summary: "Get the ways to log in",
    response: object({ hasSso: boolean("Whether single sign-on is configured.") }, "The ways besides a password."),
  },
  startSso: {
    method: "POST",
    path: "/sso",
    access: "public",
    summary: "Start a single sign-on",
    body: ssoRequestSchema,
    response: object({ url: string("The provider's page to open in a browser.") }, "The next step."),
    errors: ["notFound"],
  },
  finishSso: {
    method: "GET",
    path: "/sso/callback",
    access: "public",
    summary: "Redirect the browser from the provider to the login page or to the CLI",
    response: string("Empty. The status is 302."),
  },
  createSession: {
    method: "POST",
    path: "/sessions",
    access: "public",
    summary: "Log in with a password or by single sign-on",
    body: sessionRequestSchema,
    response: sessionSchema.extend({
      secret: string("The session's password. A browser gets one half here, and the other in a cookie."),
    }),
    status: 201,
    errors: ["unauthenticated", "suspended", "notFound", "conflict"],
  },
  listSessions: {
    method: "GET",
    path: "/sessions",
    access: "principal",
    summary: "List the caller's sessions, or all sessions for an administrator",
    response: object({ sessions: array(sessionSchema, "The sessions.") }, "The sessions that have not expired."),
  },
  revokeSession: {
    method: "DELETE",
    path: "/sessions/{id}",
    access: "principal",
    summary: "End a session; only for administrators and its user",
    params: { id: "The ID of the session, or `current` for a logout, which keeps the session's tokens." },
    response: endedSessionSchema,
    errors: ["notFound"],
  },
  listTokens: {
    method: "GET",
    path: "/tokens",
    access: "principal",
    summary: "List the named tokens of the caller's teams",
    response: object({ tokens: array(tokenSchema, "The tokens.") }, "The tokens, including those that expired in the last week."),
  },
  createToken: {
    method: "POST",
    path: "/tokens",
    access: "principal",
    summary: "Create a named token; only for administrators and the deployers of its team",
    body: tokenRequestSchema,
    response: tokenSchema.extend({ token: string("The token. It is returned only once.") }),
    status: 201,
    errors: ["alreadyExists", "notFound", "conflict"],
  },
  revokeToken: {
    method: "DELETE",
    path: "/tokens/{name}",
    access: "principal",
    summary: "Revoke a named token; only for administrators and the deployers of its team",
    params: { name: "The name of the token." },
    query: { team: string("Required if several of the caller's teams have a token of this name.").optional() },
    errors: ["notFound", "conflict"],
  },
  resumeAccess: {
    method: "POST",
    path: "/resume",
    access: "admin",
    summary: "Resume suspended users and tokens",
    body: resumeRequestSchema,
    response: object(
      { resumed: principals("The accounts that work again."), suspended: principals("The accounts that are still suspended.") },
      "The result.",
    ),
    errors: ["notFound"],
  },
} as const;
