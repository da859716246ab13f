import { statSync } from "node:fs";
import type { Result } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { type Credential, type Credentials, parseCredential, parseCredentials } from "@mesolite/http-api";
import type { Log } from "@mesolite/runtime";
import { type Reloading, reloadingFile } from "../auth/reloading.ts";
import { StartError } from "../lifecycle/daemon.ts";
import { readSecretFile } from "../secrets/read-secret-file.ts";

/**
 * Reads the credentials file that a flag specifies, and reloads it when it changes. Returns undefined if the flag is not set.
 * @throws StartError with a message that never contains a secret
 */
export function credentialsFlag<Name extends string>(
  program: string,
  name: Name,
  flags: Readonly<Record<NoInfer<Name>, string | undefined>>,
  log: Log,
  exitStatus?: number,
): Reloading<Credentials> | undefined {
  const given = flags[name];
  if (given === undefined) return undefined;
  const expected = "one line PRINCIPAL SECRET per principal";
  return reloadingFile(pathOf(given), () => secretsIn(program, name, given, log, parseCredentials, expected, exitStatus), log);
}

/** Like `credentialsFlag`, but for a file with this program's own single credential, which is read only once. */
export function credentialFlag<Name extends string>(
  program: string,
  name: Name,
  flags: Readonly<Record<NoInfer<Name>, string | undefined>>,
  log: Pick<Log, "warn">,
  exitStatus?: number,
): Credential | undefined {
  const given = flags[name];
  if (given === undefined) return undefined;
  return secretsIn(program, name, given, log, parseCredential, "one line PRINCIPAL SECRET", exitStatus);
}

/** Like `credentialFlag`, but `secret` follows the file. Read it for each request, and do not copy it. */
export function reloadingCredentialFlag<Name extends string>(
  program: string,
  name: Name,
  flags: Readonly<Record<NoInfer<Name>, string | undefined>>,
  log: Log,
): Credential | undefined {
  const given = flags[name];
  if (given === undefined) return undefined;
  let principal = "";
  const read = (): string => {
    const found = secretsIn(program, name, given, log, parseCredential, "one line PRINCIPAL SECRET");
    principal ||= found.principal;
    if (found.principal === principal) return found.secret;
    throw new StartError(
      `${program}: --${name}=${given}: only the secret can change; restart the daemon to change the principal`,
    );
  };
  const secret = reloadingFile(pathOf(given), read, log);
  return reloadingCredential(principal, secret);
}

/** Returns a credential whose `secret` is always the current one. */
export function reloadingCredential(principal: string, secret: Reloading<string>): Credential {
  return {
    principal,
    get secret() {
      return secret.current;
    },
  };
}

function pathOf(given: string): string {
  return given.replace(/^file:\/\//, "");
}

function secretsIn<T>(
  program: string,
  name: string,
  given: string,
  log: Pick<Log, "warn">,
  parse: (text: string) => Result<T>,
  expected: string,
  exitStatus?: number,
): T {
  const path = pathOf(given);
  const flagError = (problem: string): StartError =>
    new StartError(`${program}: --${name}=${given}: ${problem}. Expected a file with ${expected}, or JSON`, exitStatus);
  let text: string;
  let isWorldReadable: boolean;
  try {
    text = readSecretFile(path);
    isWorldReadable = canOthersRead(path);
  } catch (error) {
    throw flagError(`cannot read the file: ${errorMessage(error)}`);
  }
  const parsed = parse(text);
  if (!parsed.ok) throw flagError(parsed.error);
  if (isWorldReadable) log.warn(worldReadableWarning(name, path));
  return parsed.value;
}

/**
 * Returns the start error for authentication that is enabled without credentials.
 * @param authFlag the flag that enables authentication
 * @param source the flag that specifies the credentials
 */
export function missingCredentials(program: string, authFlag: string, source: string): string {
  return `${program}: --${authFlag}: no credentials are configured: set --${source}=PATH. The file needs one line of the form PRINCIPAL SECRET for each principal`;
}

/** Returns the warning for a flag whose secrets file is world-readable. */
export function worldReadableWarning(flag: string, path: string): string {
  return `--${flag}=${path}: the file contains secrets and is readable by all users; restrict it with \`chmod o= ${path}\``;
}

export function canOthersRead(path: string): boolean {
  return (statSync(path).mode & 0o004) !== 0;
}
