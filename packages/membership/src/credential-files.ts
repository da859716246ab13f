/** Renders the credentials files of the daemons. */
import type { Machine } from "@mesolite/api";
import type { MachineView, UserRecord } from "./cluster-state.ts";
import { maxClockSkewMs } from "./machines.ts";
import { suspendedText } from "./suspension.ts";

/** Values by principal. The first is in use, and a key rotation adds a second. */
export type ByPrincipal = Readonly<Record<string, readonly string[]>>;

interface Accounts {
  readonly users: readonly UserRecord[];
  /** The password hashes of Marathon and of the masters' local administrators. */
  readonly serviceHashes: ByPrincipal;
}

/**
 * Returns the credentials file of a machine's agent, which accepts only the agent passwords for its address.
 * @param machineKeys the public keys of the agent's own machine
 */
export function renderAgentCredentials(
  { users, serviceKeys, otherServiceKeys }: Pick<MachineView, "users" | "serviceKeys" | "otherServiceKeys">,
  machineKeys: ByPrincipal,
  { ip, joinedAtMs }: Pick<Machine, "ip" | "joinedAtMs">,
): string {
  const scope = { ip, not_before: Math.floor((joinedAtMs - maxClockSkewMs) / 1_000) };
  const entry = (principal: string, [key, ...others]: readonly (string | undefined)[]): object[] =>
    key === undefined ? [] : [{ principal, public_key: key, sessions: unlessEmpty(others.filter(Boolean)), ...scope }];
  return fileOf([
    ...users.flatMap(({ name, publicKey, sessions = [] }) => entry(name, [publicKey, ...sessions.map((one) => one.publicKey)])),
    ...Object.entries(serviceKeys).flatMap(([principal, key]) => entry(principal, [key, otherServiceKeys?.[principal]])),
    ...Object.entries(machineKeys).flatMap(([principal, keys]) => entry(principal, keys)),
  ]);
}

/**
 * Returns the credentials file of Marathon, which contains only hashes.
 * @param machineHashes the password hashes of all machines, whose DNS servers and proxies call Marathon
 */
export function renderHttpCredentials({ users, serviceHashes }: Accounts, machineHashes: ByPrincipal = {}): string {
  return renderMasterCredentials({ users, serviceHashes: { ...serviceHashes, ...machineHashes } }, {});
}

/**
 * Returns the credentials file of the master.
 * @param plainSecrets the passwords of all machines. CRAM-MD5, with which agents authenticate, cannot use a hash
 * @param frameworkSecrets the CRAM-MD5 secrets of the users that can register frameworks
 */
export function renderMasterCredentials(
  { users, serviceHashes }: Accounts,
  plainSecrets: ByPrincipal,
  frameworkSecrets?: ReadonlyMap<string, readonly string[]>,
): string {
  const userHashes = users.map((user) => [user.name, [user, ...(user.sessions ?? [])].map((one) => one.passwordSha256)] as const);
  const suspensions = new Map(users.map((user) => [user.name, suspendedText(user)]));
  const plain = Object.entries(plainSecrets).map(([principal, [secret, ...others]]) => ({
    principal,
    secret,
    other_secrets: unlessEmpty(others),
  }));
  const hashed = Object.entries({ ...Object.fromEntries(userHashes), ...serviceHashes })
    .filter(([principal]) => !Object.hasOwn(plainSecrets, principal))
    .map(([principal, [hash, ...sessions]]) => {
      const [secret, ...others] = frameworkSecrets?.get(principal) ?? [];
      const forFrameworks = { framework_secret: secret, other_secrets: unlessEmpty(others) };
      const suspension = suspensions.get(principal);
      return {
        principal,
        secret_sha256: hash,
        sessions: unlessEmpty(sessions),
        ...(suspension ? { suspension } : forFrameworks),
      };
    });
  return fileOf([...plain, ...hashed]);
}

function unlessEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length > 0 ? list : undefined;
}

function fileOf(credentials: readonly object[]): string {
  return `${JSON.stringify({ credentials }, undefined, 2)}\n`;
}
