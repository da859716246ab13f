import { createPrivateKey, type KeyObject } from "node:crypto";
import type { Credential } from "@mesolite/http-api";
import { machinePrincipal, rootPrincipal } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { certificateSha256 } from "./certificates.ts";
import { derivedPassword } from "./derived-secrets.ts";
import { accessOf, type MachineAccess } from "./key-generations.ts";
import type { Layout } from "./layout.ts";
import type { ClusterKeys, MachineConfig } from "./machine-config.ts";
import {
  readClusterKeys,
  readMachineConfig,
  readTextIfExists,
  required,
  writeIfChanged,
  writeJson,
  writeMachineConfig,
} from "./machine-files.ts";

/**
 * The files that `init` and `join` write. A key rotation changes `access` and `keys` in place, so nothing that is derived from them
 * may be kept, and work that needs one generation across an `await` must copy them.
 */
export interface Identity {
  readonly layout: Layout;
  readonly config: MachineConfig;
  readonly access: MachineAccess;
  readonly key: KeyObject;
  /** Only on masters. */
  readonly keys: ClusterKeys | undefined;
}

/** @throws StartError if a file is missing or damaged */
export async function readIdentity(layout: Layout, config: MachineConfig): Promise<Identity> {
  const keys = config.role === "master" ? await readClusterKeys(layout) : undefined;
  // A master that returns as an agent machine deletes the keys before it stores its new role.
  if (config.role === "master" && config.suspension !== "rejoin") required(layout.clusterKeys, keys);
  const ca = required(layout.ca, await readTextIfExists(layout.ca));
  const pem = required(layout.key, await readTextIfExists(layout.key));
  const access = keys ? accessOf(keys, config.id) : storedAccess(layout, config, ca);
  try {
    return { layout, config, access, key: createPrivateKey(pem), keys };
  } catch {
    throw new StartError(`${layout.key} is damaged: it contains no private key`);
  }
}

function storedAccess(layout: Layout, { secret, rotated }: MachineConfig, ca: string): MachineAccess {
  try {
    const own = certificateSha256(ca);
    const { stage = 0, caSha256 = own, caHashes = [own], otherSecrets = [] } = rotated ?? {};
    return { stage, caSha256, ca, caHashes, secrets: [secret, ...otherSecrets] };
  } catch {
    throw new StartError(`${layout.ca} is damaged: it contains no certificate`);
  }
}

/** What a machine receives in a key rotation. */
export type MachineKeys = Pick<Identity, "access" | "keys">;

export function useKeys(identity: Identity, { access, keys }: MachineKeys): void {
  Object.assign(identity.access, access);
  if (identity.keys && keys)
    Object.assign(identity.keys, { next: undefined, previous: undefined, secretKey: undefined, ...keys });
}

/** The stage is written last, so a machine that crashes in between gets the keys again. */
export async function saveKeys(layout: Layout, { access, keys }: MachineKeys): Promise<void> {
  const { ca, secrets, ...position } = access;
  if (keys) await writeJson(layout.clusterKeys, keys);
  await writeIfChanged(layout.ca, ca, 0o644);
  const stored = required(layout.machine, await readMachineConfig(layout));
  const [secret = stored.secret, ...otherSecrets] = secrets;
  const rotated = { ...position, otherSecrets, salt: stored.rotated?.salt ?? stored.secret };
  await writeMachineConfig(layout, { ...stored, secret, rotated });
}

export function machineCredential({ config, access }: Pick<Identity, "config" | "access">): Credential {
  return { principal: machinePrincipal(config.name), secret: access.secrets[0] ?? config.secret };
}

export function rootCredential({ id, name }: Pick<MachineConfig, "id" | "name">, keys: ClusterKeys): Credential {
  return { principal: rootPrincipal(name), secret: derivedPassword(keys, `root/${id}`) };
}
