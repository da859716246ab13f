import { join } from "node:path";
import type { ComponentName } from "@mesolite/api";

export const defaultMachineDir = "/var/lib/mesolite/machine";

export type Layout = ReturnType<typeof layoutOf>;

/** The files in a machine's directory. Only their owner can read the files in `private` and `config`. */
export function layoutOf(dir: string) {
  const secret = (name: string): string => join(dir, "private", name);
  const config = (name: string): string => join(dir, "config", name);
  return {
    dir,
    /** The `MachineConfig`. `init` and `join` write it last, so a directory with this file is set up completely. */
    machine: secret("machine.json"),
    /** The machine's private key, which never leaves it. */
    key: secret("machine.key"),
    /** The private WireGuard key. The member daemon replaces a lost one. */
    linkKey: secret("wireguard.key"),
    /** The `ClusterKeys`. Only on masters. */
    clusterKeys: secret("cluster-keys.json"),
    /** The last `MachineView`. */
    view: secret("view.json"),
    /** The settings of this machine, and those with which its daemons last worked. */
    settings: secret("settings.json"),
    /** The last `ClusterState`. Only on masters. */
    state: secret("state.json"),
    /** The losses of the quorum that this machine is reporting. */
    quorumIncidents: secret("quorum-incidents.json"),
    /** The content for an empty ZooKeeper. `init` writes it, and the member daemon deletes it when ZooKeeper has stored it. */
    seed: secret("seed.json"),
    /** Exists until `init` has printed the join commands and the administrator's password. */
    welcome: secret("welcome.json"),
    /** The backup that `init --restore` was given. The member daemon deletes it when ZooKeeper has stored its content. */
    seedStores: secret("seed.backup"),
    /** The passphrase of the files in `backups`. Only on masters. */
    backupPassphrase: secret("backup-passphrase"),
    /** That passphrase, and then those from before each key rotation. Only on masters. */
    backupPassphrases: secret("backup-passphrases"),
    /** The `rebuilds` of the cluster state, for Marathon. Only on masters. */
    rebuilds: secret("rebuilds.json"),
    /** The `AdoptedAgent`. Only on a machine that has taken over an agent. */
    adopted: secret("adopted.json"),
    /** The CLI's context on this machine. */
    context: secret("context.json"),
    /** The cluster's CA certificate. Everybody can read it, because tasks and frameworks need it. */
    ca: join(dir, "ca.pem"),

    // The member daemon keeps the files below up to date, and the other daemons reload them.
    certificate: config("machine.pem"),
    /** The certificate and the key in one file, for Marathon. */
    keystore: config("keystore.pem"),
    /** `PRINCIPAL SECRET` of this machine. */
    credential: config("credential"),
    /** The credentials that the master accepts. */
    masterCredentials: config("master-credentials.json"),
    /** The hashed credentials that the agent and Marathon accept. */
    httpCredentials: config("http-credentials.json"),
    agentCredentials: config("agent-credentials.json"),
    acls: config("acls.json"),
    /** The masters' zk:// address without a password, for the agent and the DNS server. */
    zk: config("zk"),
    /** The same address with the password, for the master and for Marathon's `--master`. Only on masters. */
    zkOfMaster: config("zk-master"),
    /** The address of Marathon's state, with the password. Only on masters. */
    zkOfMarathon: config("zk-marathon"),
    /** The logins for ZooKeeper. Empty until the first key rotation. Only on masters. */
    zkDigests: config("zk-digests"),
    /** The URLs of all Marathon instances, separated by commas. */
    marathons: config("marathons"),
    /** The addresses of all machines, which can reach the agent's private ports. */
    members: config("members"),
    /** The `MachineNetwork`, or null until the machine has a subnet. */
    network: config("network.json"),
    /** The same for Marathon, which places containers even if its machine has no subnet. The file then names another's. */
    networkOfMarathon: config("network-marathon.json"),
    /** The ID of the agent that an upgrade is restarting, if there is one. Only on masters. */
    restartingAgents: config("restarting-agents"),
    daemonAddresses: config("daemon-addresses"),
    /** The ports of this machine's daemons, separated by commas. */
    daemonPorts: config("daemon-ports"),
    /** Marathon's password for the master. Only on masters. */
    marathonSecret: config("marathon-secret"),
    /** The key that encrypts Marathon's secrets. Only on masters. */
    secretKey: config("secret.key"),
    /** The key of the agent's executor tokens. */
    executorKey: config("executor.key"),

    /** Scheduled backups. Only on masters. */
    backups: join(dir, "backups"),
    logs: join(dir, "log"),
    fetcherCache: join(dir, "fetch"),
    /** The files that matter only while the daemons or their tasks are running. */
    run: join(dir, "run"),
    /** Copies of the files that the proxy reads, if it runs with its own user ID. */
    proxyInputs: join(dir, "run", "proxy"),
    /** Identifies the running process of a daemon, or of an `init`, `join` or `leave` command. */
    pidFile: (name: ComponentName | "member" | "setup" | "installer"): string => join(dir, "run", `${name}.pid`),
    /** The work directory of a daemon. */
    workDir: (component: ComponentName): string => join(dir, component),
  } as const;
}
