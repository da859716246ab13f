import { type Credentials, type Locks, type Realm, refusalsOf, secretsOf } from "@mesolite/http-api";
import type { Log } from "@mesolite/runtime";
import { missingCredentials } from "./credentials-flag.ts";
import { StartError } from "../lifecycle/daemon.ts";

interface HttpAuthFlags {
  readonly authenticate_http_readonly: boolean;
  readonly authenticate_http_readwrite: boolean;
  readonly http_authenticators: readonly string[];
  // Only the master has these two.
  readonly authenticate_http_frameworks?: boolean;
  readonly http_framework_authenticators?: readonly string[];
}

interface Lock {
  readonly flag: Extract<keyof HttpAuthFlags, `authenticate_${string}`>;
  readonly realm: Realm;
  /** The flag that names who may check logins there. */
  readonly authenticators: Extract<keyof HttpAuthFlags, `${string}_authenticators`>;
}

const ofPeople: readonly Lock[] = [
  { flag: "authenticate_http_readonly", realm: "readonly", authenticators: "http_authenticators" },
  { flag: "authenticate_http_readwrite", realm: "readwrite", authenticators: "http_authenticators" },
];

/** What of a daemon can be locked by principals and their secrets, and the flag that names the file with these. */
const programs = {
  master: {
    source: "credentials",
    known: ["basic", "jwt"],
    locks: [
      ...ofPeople,
      { flag: "authenticate_http_frameworks", realm: "scheduler", authenticators: "http_framework_authenticators" },
    ],
  },
  agent: { source: "http_credentials", known: ["basic", "jwt"], locks: ofPeople },
} as const;

/**
 * Which realms ask who somebody is.
 * @param principalOf by `--http_token_keys`
 * @throws StartError when there is nothing, or nobody, to check it
 */
export function locksFromFlags(
  program: keyof typeof programs,
  flags: HttpAuthFlags,
  credentials: Credentials | undefined,
  principalOf: Locks["principalOf"],
  log: Log,
): Locks | undefined {
  const { source, known, locks } = programs[program];
  const locked = locks.filter(({ flag }) => flags[flag]);
  const [first] = locked;
  if (first === undefined) {
    if (principalOf)
      log.warn(
        `--http_token_keys: tokens are not checked while authentication is disabled: see ${locks.map(({ flag }) => `--${flag}`).join(", ")}`,
      );
    return undefined;
  }
  for (const { authenticators } of locked) {
    const unknown = flags[authenticators]?.find((name) => !(known as readonly string[]).includes(name));
    if (unknown !== undefined)
      throw new StartError(`${program}: --${authenticators}: expected ${known.join(" or ")}; "${unknown}" is not supported`);
  }
  if (credentials === undefined && principalOf === undefined)
    throw new StartError(missingCredentials(program, first.flag, source));
  return {
    realms: new Set(locked.map(({ realm }) => realm)),
    secrets: secretsOf(credentials ?? new Map()),
    principalOf,
    refusal: refusalsOf(program, principalOf !== undefined),
  };
}
