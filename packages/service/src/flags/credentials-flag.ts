import { statSync } from "node:fs";
import type { Result } from "@mesolite/base";
import { type Credential, type Credentials, parseCredential, parseCredentials } from "@mesolite/http-api";
import type { Log } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";
import { readSecretFile } from "../secrets/read-secret-file.ts";

/** The file with principals and secrets that a flag names; undefined when it names none. @throws StartError without a word of the secrets */
export function credentialsFlag<Name extends string>(
  program: string,
  name: Name,
  flags: Readonly<Record<NoInfer<Name>, string | undefined>>,
  log: Pick<Log, "warn">,
  exitStatus?: number,
): Credentials | undefined {
  return secretsIn(program, name, flags[name], log, parseCredentials, "one line PRINCIPAL SECRET per principal", exitStatus);
}

/** Likewise, of a file with the one credential of this program. */
export function credentialFlag<Name extends string>(
  program: string,
  name: Name,
  flags: Readonly<Record<NoInfer<Name>, string | undefined>>,
  log: Pick<Log, "warn">,
  exitStatus?: number,
): Credential | undefined {
  return secretsIn(program, name, flags[name], log, parseCredential, "one line PRINCIPAL SECRET", exitStatus);
}

function secretsIn<T>(
  program: string,
  name: string,
  given: string | undefined,
  log: Pick<Log, "warn">,
  parse: (text: string) => Result<T>,
  expected: string,
  exitStatus?: number,
): T | undefined {
  if (given === undefined) return undefined;
  const path = given.replace(/^file:\/\//, "");
  const wrong = (problem: string): StartError =>
    new StartError(`${program}: --${name}=${given}: ${problem}. Expected a file with ${expected}, or JSON`, exitStatus);
  let text: string;
  let isOpen: boolean;
  try {
    text = readSecretFile(path);
    isOpen = canOthersRead(path);
  } catch (error) {
    throw wrong(`cannot read the file: ${(error as Error).message}`);
  }
  const parsed = parse(text);
  if (!parsed.ok) throw wrong(parsed.error);
  if (isOpen) log.warn(openSecrets(name, path));
  return parsed.value;
}

/** Why a program does not start that is to let in only whom it knows. @param lock the flag that says so @param source the one that names whom */
export function missingCredentials(program: string, lock: string, source: string): string {
  return `${program}: --${lock}: no credentials are configured: set --${source}=PATH to a file with one line PRINCIPAL SECRET per principal`;
}

/** The warning for a flag whose file holds secrets for everybody. */
export function openSecrets(flag: string, path: string): string {
  return `--${flag}=${path}: the file contains secrets and is readable by all users; restrict it with \`chmod o= ${path}\``;
}

export function canOthersRead(path: string): boolean {
  return (statSync(path).mode & 0o004) !== 0;
}
