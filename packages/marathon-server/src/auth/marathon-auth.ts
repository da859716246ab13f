import { challenge, type AuthConfig, tokenHint, type Realm } from "@mesolite/http-api";
import { reloadingSecrets } from "@mesolite/service";
import type { MarathonOptions } from "../marathon-options.ts";

/** Marathon has a single authentication realm for its whole API. */
export const wholeApi: Realm = "readwrite";

/** Returns the authentication config for --http_credentials, --http_credentials_file and --http_token_keys. */
export function marathonAuthConfig(credentials: MarathonOptions["credentials"]): AuthConfig | undefined {
  if (credentials === undefined) return undefined;
  const { principals, principalOf, realm } = credentials;
  const message = `Marathon requires a user name and password, as in \`curl -u NAME:PASSWORD\`${principalOf ? tokenHint : ""}\n`;
  return {
    realms: new Set([wholeApi]),
    secrets: reloadingSecrets(principals),
    principalOf,
    refusal: (_, refused) => challenge(realm, message, refused),
  };
}
