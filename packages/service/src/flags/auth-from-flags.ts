import { type Credentials, type AuthConfig, type Realm, challengesOf } from "@mesolite/http-api";
import type { Log } from "@mesolite/runtime";
import type { Reloading } from "../auth/reloading.ts";
import { reloadingSecrets } from "../auth/reloading-secrets.ts";
import { missingCredentials } from "./credentials-flag.ts";
import { StartError } from "../lifecycle/daemon.ts";

interface HttpAuthFlags {
  readonly authenticate_http_readonly: boolean;
  readonly authenticate_http_readwrite: boolean;
  readonly http_authenticators: readonly string[];
  // Only the master has this flag and the next one.
  readonly authenticate_http_frameworks?: boolean;
  readonly http_framework_authenticators?: readonly string[];
}

interface RealmFlag {
  readonly flag: Extract<keyof HttpAuthFlags, `authenticate_${string}`>;
  readonly realm: Realm;
  /** The flag that selects the authenticators for this realm. */
  readonly authenticators: Extract<keyof HttpAuthFlags, `${string}_authenticators`>;
}

const operatorRealms: readonly RealmFlag[] = [
  { flag: "authenticate_http_readonly", realm: "readonly", authenticators: "http_authenticators" },
  { flag: "authenticate_http_readwrite", realm: "readwrite", authenticators: "http_authenticators" },
];

/**
 * For each daemon: the flag with the credentials file, the supported authenticators, and the realms that can require
 * authentication.
 */
const programs = {
  master: {
    source: "credentials",
    known: ["basic", "jwt"],
    realmFlags: [
      ...operatorRealms,
      { flag: "authenticate_http_frameworks", realm: "scheduler", authenticators: "http_framework_authenticators" },
    ],
  },
  agent: { source: "http_credentials", known: ["basic", "jwt"], realmFlags: operatorRealms },
} as const;

/**
 * Returns the HTTP authentication settings, or undefined if no realm requires authentication.
 * @param principalOf verifies tokens with `--http_token_keys`
 * @throws StartError if no credentials are configured or an authenticator is not supported
 */
export function authConfigFromFlags(
  program: keyof typeof programs,
  flags: HttpAuthFlags,
  credentials: Reloading<Credentials> | undefined,
  principalOf: AuthConfig["principalOf"],
  log: Log,
): AuthConfig | undefined {
  const { source, known, realmFlags } = programs[program];
  const enabled = realmFlags.filter(({ flag }) => flags[flag]);
  const [first] = enabled;
  if (first === undefined) {
    if (principalOf)
      log.warn(
        `--http_token_keys: tokens are not checked while authentication is disabled: see ${realmFlags.map(({ flag }) => `--${flag}`).join(", ")}`,
      );
    return undefined;
  }
  for (const { authenticators } of enabled) {
    const unknown = flags[authenticators]?.find((name) => !(known as readonly string[]).includes(name));
    if (unknown !== undefined)
      throw new StartError(`${program}: --${authenticators}: expected ${known.join(" or ")}; "${unknown}" is not supported`);
  }
  if (credentials === undefined && principalOf === undefined)
    throw new StartError(missingCredentials(program, first.flag, source));
  return {
    realms: new Set(enabled.map(({ realm }) => realm)),
    secrets: reloadingSecrets(credentials ?? { current: new Map() }),
    principalOf,
    refusal: challengesOf(program, principalOf !== undefined),
  };
}
