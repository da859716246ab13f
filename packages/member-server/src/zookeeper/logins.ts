import { type Acl, digestAcl, readAcl } from "@mesolite/zookeeper";
import { derivedPassword } from "../machine/derived-secrets.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";

type RootKey = Pick<ClusterKeys, "rootKey">;

const user = "mesolite";
const superuser = "super";

/** `USER:PASSWORD` of the masters, Marathon and the member daemons in the managed ensemble. */
export function zooKeeperLogin(keys: RootKey): string {
  return `${user}:${derivedPassword(keys, "zookeeper")}`;
}

/** `USER:PASSWORD` of the superuser, which is used only to reconfigure the ensemble and to create the nodes of frameworks. */
export function superuserLogin(keys: RootKey): string {
  return `${superuser}:${derivedPassword(keys, "zookeeper-admin")}`;
}

export function superuserDigest(keys: RootKey): string {
  return digestAcl(superuser, derivedPassword(keys, "zookeeper-admin")).id;
}

export function rootAcl(keys: RootKey): readonly Acl[] {
  return [digestAcl(user, derivedPassword(keys, "zookeeper")), ...readAcl];
}
