/** The cluster API, which the member daemons of a cluster from `mesolite init` serve below /v2/cluster. */
import { linkReportSchema, networkStatusSchema } from "./cluster-link.ts";
import { installationSchema, upgradeSchema } from "./cluster-upgrade.ts";
import { evacuationSchema } from "./evacuations.ts";
import { lastingAccessSchema, suspensionSchema } from "./logins.ts";
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

export * from "./cluster-link.ts";
export * from "./cluster-keys.ts";
export * from "./cluster-upgrade.ts";
export * from "./teams.ts";

const machineRole = enumOf(["master", "agent"], "A master machine also runs a master, Marathon and ZooKeeper.");
export type MachineRole = Infer<typeof machineRole>;

const portsSchema = object(
  {
    cluster: integer("The TCP port of the cluster API, and the UDP port of the cluster network."),
    agent: integer("The agent's port."),
    master: integer("The master's port."),
    marathon: integer("Marathon's HTTPS port."),
    zookeeper: integer("ZooKeeper's TLS port for clients."),
    zookeeperQuorum: integer("ZooKeeper's replication port."),
    zookeeperElection: integer("ZooKeeper's election port."),
  },
  "The ports of a machine's daemons. An agent machine uses only the first two.",
);
export type MachinePorts = Infer<typeof portsSchema>;

const publicAddress = string("The IPv4 address or host name at which users reach the machine, if it differs from `ip`.")
  .max(100)
  .optional();
export const publicAddressRequestSchema = object({ publicAddress }, "The new public address. Without one, it is removed.");

export const machineSchema = object(
  {
    id: string("A random ID. A machine that is set up again under the same name gets a new one."),
    name: string("The unique name, which is also the agent's attribute `machine`."),
    role: machineRole,
    ip: string("The address at which other machines reach this one."),
    publicAddress,
    ports: portsSchema,
    zookeeperId: integer("The server ID of a master in the managed ensemble. IDs are never reused.").optional(),
    state: enumOf(["joining", "member"], "A machine is joining until it reports that its daemons are running."),
    joinedAtMs: integer("The time of the join request, in milliseconds since the epoch."),
    agentId: string("The ID with which the machine's agent last registered at the master.").optional(),
  },
  "A machine of the cluster.",
);
export type Machine = Infer<typeof machineSchema>;

export const userSchema = object(
  {
    name: string("The user name, which is the principal in ACLs and logs."),
    role: enumOf(["admin", "deployer", "viewer", "framework"], "The user's role."),
    groups: array(
      string(),
      "The groups in which a deployer may change apps, such as /shop, or those of a framework account's teams.",
    ),
    runAs: array(string(), "The Unix users as which the tasks of those groups may run."),
    createdBy: string("The administrator who added the user. Only in the list of users, and only if it is known.").optional(),
    suspension: suspensionSchema.optional(),
  },
  "A user account.",
);
export type User = Infer<typeof userSchema>;

export const userRequestSchema = userSchema.extend({
  groups: userSchema.fields.groups.optional(),
  runAs: userSchema.fields.runAs.optional(),
});
export type UserRequest = Infer<typeof userRequestSchema>;

export const newUserSchema = userSchema.extend({ password: string("The generated password. It is returned only once.") });
export type NewUser = Infer<typeof newUserSchema>;

export const resetUserSchema = newUserSchema.extend({
  suspended: array(lastingAccessSchema, "The user's tokens, which are suspended now.").optional(),
  revoked: array(lastingAccessSchema, "The user's join tokens, which are revoked now.").optional(),
  remaining: array(lastingAccessSchema, "The user's channels, which still work.").optional(),
});
export type ResetUser = Infer<typeof resetUserSchema>;

export const joinTokenSchema = object(
  {
    id: string("The public part of the token, by which it is listed and revoked."),
    role: machineRole,
    expiresAtMs: integer("The expiry time, in milliseconds since the epoch."),
    createdBy: string("The principal that created the token."),
  },
  "A join token, without its secret.",
);
export type JoinTokenInfo = Infer<typeof joinTokenSchema>;

export const joinTokenRequestSchema = object(
  {
    role: machineRole,
    lifetimeSeconds: integer("How long the token is valid. The default is 24 hours, and the maximum is one year.")
      .min(1)
      .max(366 * 86_400)
      .optional(),
  },
  "The properties of a new join token.",
);
export type JoinTokenRequest = Infer<typeof joinTokenRequestSchema>;

export const newJoinTokenSchema = joinTokenSchema.extend({
  token: string("The argument of `mesolite join`. It is returned only once."),
});
export type NewJoinToken = Infer<typeof newJoinTokenSchema>;

export const clusterAddressesSchema = object(
  {
    clusterId: string("The random ID of the cluster."),
    name: string("The name of the cluster."),
    cluster: array(string(), "The URLs of the cluster API on the master machines."),
    marathon: array(string(), "The URLs of all Marathon instances."),
    publicMarathon: array(string(), "Their URLs at the public addresses, if a master has one.").optional(),
    master: array(string(), "The URLs of all masters."),
    zookeeper: string("The zk:// address of the masters, without credentials."),
    ca: string("After a key rotation: the CA certificates that a client should trust, in PEM format.").optional(),
    caHashes: array(string(), "After a key rotation: the SHA-256 hashes of all CAs that the cluster has had.").optional(),
    machines: array(
      object({
        name: string("The name of the machine."),
        ip: string("Its address, which the master and Marathon report as the host name."),
        agentId: string("The ID with which its agent last registered.").optional(),
        publicAddress,
        isResponder: boolean("Set for the machine that has received the request.").optional(),
      }),
      "All machines, if the request asks for them.",
    ).optional(),
  },
  "The addresses that a client needs.",
);
export type ClusterAddresses = Infer<typeof clusterAddressesSchema>;

const warningSchema = object({
  code: string("The kind of problem."),
  text: string("The problem and its remedy."),
  machine: string("The name of the machine that has the problem.").optional(),
  part: string("The part of that machine: the name of a daemon, `docker`, `disk` or `network`.").optional(),
  team: string("The team that the text is about. The members of other teams do not get the warning.").optional(),
});
export type ClusterWarning = Infer<typeof warningSchema>;

const componentSchema = object(
  {
    name: enumOf(["zookeeper", "master", "marathon", "agent", "dns", "proxy"], "The daemon."),
    isRunning: boolean("Whether its process is running."),
    restarts: integer("How often it has been restarted after a failure."),
    lastError: string("The reason for its last failure.").optional(),
    isStarting: boolean(
      "Whether it has not responded since its recent start. The agent also waits for the Docker Engine.",
    ).optional(),
    uptimeMs: integer("The time since the member daemon saw it start, or since the member daemon's own start.").optional(),
    problem: warningSchema.describe("Present if the daemon does not work.").optional(),
  },
  "A daemon on a machine.",
);
export type ComponentStatus = Infer<typeof componentSchema>;
export type ComponentName = ComponentStatus["name"];

export const machineReportSchema = object(
  {
    version: string("The version of the Mesolite package that the machine runs."),
    gitSha: string("The commit from which that package was built.").optional(),
    protocol: integer("The version of the protocol between member daemons."),
    machineId: string("The ID of the machine."),
    isReady: boolean("Whether the machine has joined, and the member daemon has started all daemons."),
    writtenRevision: integer("The revision of the cluster state from which the daemons' files were written."),
    keysRevision: integer("The revision that began the last step of a key rotation that the machine has completed."),
    certificateExpiresAtMs: integer("The expiry time of the machine's certificate, in milliseconds since the epoch."),
    nowMs: integer("The time on the machine's clock, in milliseconds since the epoch."),
    components: array(componentSchema, "The machine's daemons."),
    zookeeper: enumOf(["leader", "follower", "observer", "down"], "The state of the machine's ZooKeeper server.").optional(),
    zookeeperLostZxid: string(
      "While the ZooKeeper server has lost data: the ID of the last transaction that it had committed, in decimal.",
    ).optional(),
    addresses: array(string(), "The IP addresses of the machine's network interfaces.").optional(),
    missingPrograms: array(string(), "The programs for backups and moves of volumes that the machine lacks.").optional(),
    network: linkReportSchema.optional(),
    installation: installationSchema,
    zookeeperPlainPort: integer("The port on which ZooKeeper accepts clients without TLS, if there is one.").optional(),
    warnings: array(warningSchema, "Problems that the member daemon has found on this machine."),
  },
  "The state of a machine, as its member daemon reports it.",
);
export type MachineReport = Infer<typeof machineReportSchema>;

const healthSchema = enumOf(
  ["ready", "joining", "starting", "degraded", "failing", "missing"],
  "The result of all checks of the machine. The warnings have the causes.",
);
export type MachineHealth = Infer<typeof healthSchema>;

export const clusterStatusSchema = object(
  {
    clusterId: string("The random ID of the cluster."),
    name: string("The name of the cluster."),
    machines: array(
      machineSchema.extend({
        report: machineReportSchema.describe("Absent if the machine does not respond.").optional(),
        health: healthSchema.optional(),
        subnet: string("The addresses of its containers. Absent if it is not on the cluster network.").optional(),
      }),
      "All machines.",
    ),
    masterLeader: string("The name of the machine with the leading master.").optional(),
    marathonLeader: string("The name of the machine with the leading Marathon.").optional(),
    quorum: object(
      {
        isManaged: boolean("False if the cluster uses an existing ZooKeeper ensemble."),
        hasQuorum: boolean("Whether ZooKeeper accepts writes."),
        voters: integer("The number of voting servers.").optional(),
        available: integer("The number of voting servers that are in the quorum.").optional(),
      },
      "The state of ZooKeeper.",
    ),
    network: networkStatusSchema.optional(),
    upgrade: upgradeSchema.optional(),
    caExpiresAtMs: integer("The expiry time of the CA certificate, in milliseconds since the epoch."),
    warnings: array(warningSchema, "Problems that need an operator."),
  },
  "The state of the cluster.",
);
export type ClusterStatus = Infer<typeof clusterStatusSchema>;

export const whoamiSchema = object(
  {
    principal: string("The authenticated principal."),
    role: enumOf(
      ["admin", "deployer", "viewer", "machine", "framework"],
      "The role. Machines and Marathon have the role `machine`.",
    ),
    groups: array(string(), "The groups in which a deployer may change apps, or those of a framework account's teams."),
    teams: array(string(), "The teams of those groups."),
    projects: array(string(), "For a token that is limited to some projects of its team, their names or patterns.").optional(),
  },
  "The caller's identity.",
);
export type Whoami = Infer<typeof whoamiSchema>;

export const removalSchema = object(
  {
    removed: array(machineSchema, "The machines that were removed."),
    warnings: array(warningSchema, "Steps that have not finished yet, or that the operator must take."),
  },
  "The result of a removal or a recovery.",
);
export type Removal = Infer<typeof removalSchema>;

export const machineEvacuationSchema = object(
  {
    evacuation: evacuationSchema.describe("Absent if the machine has no registered agent.").optional(),
    volumeDisks: array(
      string(),
      "The roots of the agent's additional disks that have persistent volumes of any framework.",
    ).optional(),
  },
  "The evacuation of a machine.",
);
export type MachineEvacuation = Infer<typeof machineEvacuationSchema>;

export const containerCheckSchema = object(
  {
    outcome: enumOf(["passed", "failed", "skipped"], "Whether a container reaches the DNS server and virtual IPs."),
    text: string("What has failed, or why the check was skipped."),
    commands: array(string("A shell command."), "The commands that add the missing firewall rules."),
  },
  "The result of testing a machine's network from the position of a container.",
);
export type ContainerCheck = Infer<typeof containerCheckSchema>;
