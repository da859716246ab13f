import { type Acl, digestAcl, readAcl } from "@mesolite/zookeeper";
import { derivedPassword } from "../machine/derived-secrets.ts";
import { acceptedKeys } from "../machine/key-generations.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";

type RootKey = Pick<ClusterKeys, "rootKey">;

const user = "mesolite";
const superuser = "super";

/** `USER:PASSWORD` of the masters, Marathon and the member daemons in the managed ensemble. */
export function zooKeeperLogin(keys: RootKey): string {
  return `${user}:${passwordOf(keys, user)}`;
}

/**
 * `USER:PASSWORD` of the superuser, which is used only to reconfigure the ensemble, to create the nodes of frameworks and to rotate
 * the keys. During a rotation, a server has either of two.
 */
export function superuserLogins(keys: ClusterKeys): string[] {
  return acceptedKeys(keys).map((one) => `${superuser}:${passwordOf(one, superuser)}`);
}

/** Whether the user is one of those under which the frameworks of a team store their state. */
export function isFrameworkUser(name: string): boolean {
  return name !== user && name !== superuser;
}

export function passwordOf(keys: RootKey, name: string): string {
  if (isFrameworkUser(name)) return derivedPassword(keys, `framework/zookeeper/${name}`).slice(0, 32);
  return derivedPassword(keys, name === user ? "zookeeper" : "zookeeper-admin");
}

export function superuserDigest(keys: RootKey): string {
  return digestAcl(superuser, passwordOf(keys, superuser)).id;
}

export function rootAcl(keys: RootKey): readonly Acl[] {
  return [digestAcl(user, passwordOf(keys, user)), ...readAcl];
}
