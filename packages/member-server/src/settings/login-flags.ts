import { isLoopback } from "@mesolite/base";
import { parseSsoRoles } from "@mesolite/membership";
import { flag, inRange } from "@mesolite/runtime";

function parseIssuer(text: string): string | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  return url?.protocol === "https:" || (url?.protocol === "http:" && isLoopback(url.hostname)) ? text : undefined;
}

/** The `login.*` settings. */
export const loginFlags = [
  flag("session_hours", "int", "12", "Lifetime of a session in the web UI, or from single sign-on", {
    meaning: { expected: "1 to 720", convert: (hours: number) => (hours >= 1 && hours <= 720 ? hours : undefined) },
  }),
  flag("issuer", "string", undefined, "URL of the OpenID Connect provider for single sign-on", {
    meaning: { expected: "an https URL", convert: parseIssuer },
  }),
  flag(
    "issuer_ca",
    "string",
    undefined,
    "CA certificates of the provider in PEM format, unless a public CA has signed its certificate",
  ),
  flag("client_id", "string", "mesolite", "Client ID at the provider"),
  flag("client_secret", "string", undefined, "Client secret at the provider, unless the client is public"),
  flag(
    "scopes",
    "string",
    undefined,
    "Scopes to request, separated by spaces. The default is openid, profile and email, with groups and offline_access if the provider has them",
  ),
  flag("groups_claim", "string", "groups", "Claim that lists a person's groups"),
  flag("roles", "string", undefined, "Access for each group, e-mail address or @domain. Other people cannot log in", {
    meaning: { expected: "a list such as ops=admin,ann@example.com=/shop,@example.com=viewer", convert: parseSsoRoles },
  }),
  flag("check_seconds", "int", "300", "Time between the requests that ask the provider whether each person still has access", {
    meaning: inRange(1, 86_400, "1 to 86400"),
  }),
  flag(
    "unconfirmed_hours",
    "int",
    "168",
    "Time without a confirmation by the provider after which a person and their tokens are suspended",
    {
      meaning: inRange(1, 8_784, "1 to 8784"),
    },
  ),
] as const;
