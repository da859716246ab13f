import type { ZkSecurity } from "@mesolite/coordination";
import type { Log } from "@mesolite/runtime";
import { zookeeperSecurity } from "@mesolite/service";
import { operatorFlag } from "../components/operator-flags.ts";
import { acceptedKeys, knownKeys } from "../machine/key-generations.ts";
import type { ClusterKeys, MachineConfig } from "../machine/machine-config.ts";
import { zooKeeperLogin } from "../zookeeper/logins.ts";

/** Returns the `USER:PASSWORD` with which the daemons of master machines log in to ZooKeeper. */
export function loginOf(keys: ClusterKeys): string {
  return keys.externalZooKeeperLogin ?? zooKeeperLogin(keys);
}

/** Returns the logins that a session needs once the keys have been rotated. New nodes belong to the first one. */
export function digestsOf(keys: ClusterKeys): string[] {
  return keys.externalZooKeeperLogin !== undefined || knownKeys(keys).length === 1 ? [] : acceptedKeys(keys).map(zooKeeperLogin);
}

/** Returns the TLS and SASL settings for an existing ensemble, which are those of the master on this machine. @throws StartError */
export function externalSecurity(flags: MachineConfig["flags"], log: Pick<Log, "warn">): ZkSecurity {
  const flag = (name: string): string | undefined => operatorFlag(flags, "master", name);
  const values = {
    zk_ssl_ca_file: flag("zk_ssl_ca_file"),
    zk_ssl_cert_file: flag("zk_ssl_cert_file"),
    zk_ssl_key_file: flag("zk_ssl_key_file"),
    zk_sasl_credential: flag("zk_sasl_credential"),
  };
  return zookeeperSecurity("mesolite member", values, log);
}
