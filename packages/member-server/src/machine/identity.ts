import { createPrivateKey, type KeyObject } from "node:crypto";
import type { Credential } from "@mesolite/http-api";
import { machinePrincipal, rootPrincipal } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { derivedPassword } from "./derived-secrets.ts";
import type { Layout } from "./layout.ts";
import type { ClusterKeys, MachineConfig } from "./machine-config.ts";
import { readClusterKeys, readTextIfExists, required } from "./machine-files.ts";

/** The files that `init` and `join` write, and that do not change while the member daemon runs. */
export interface Identity {
  readonly layout: Layout;
  readonly config: MachineConfig;
  /** The cluster's CA certificate in PEM format. */
  readonly ca: string;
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
  try {
    return { layout, config, ca, key: createPrivateKey(pem), keys };
  } catch {
    throw new StartError(`${layout.key} is damaged: it contains no private key`);
  }
}

export function machineCredential({ name, secret }: Pick<MachineConfig, "name" | "secret">): Credential {
  return { principal: machinePrincipal(name), secret };
}

export function rootCredential({ id, name }: Pick<MachineConfig, "id" | "name">, keys: ClusterKeys): Credential {
  return { principal: rootPrincipal(name), secret: derivedPassword(keys, `root/${id}`) };
}
