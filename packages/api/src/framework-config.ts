/** The route of the cluster API that connects a stock Mesos framework. */
import { array, type Infer, object, record, string } from "./schema.ts";

const requestSchema = object(
  {
    team: string("The team whose role and ZooKeeper path the framework uses. The default is the account's only team.").optional(),
    user: string(
      "The account that the framework runs as. The default is the caller. Only an administrator can name another.",
    ).optional(),
    directory: string(
      "The directory in which the framework will find the files. The default is its working directory.",
    ).optional(),
  },
  "The account, the team and the location of a framework.",
);

const configSchema = object(
  {
    name: string("The name of the framework."),
    role: string("The team's role, or `*` for an administrator who named no team."),
    principal: string("The framework's principal."),
    secret: string(
      "The secret for CRAM-MD5 and HTTP basic authentication at the masters. It changes with the account's password.",
    ),
    master: string("The address for libmesos: a zk:// address if ZooKeeper has a port without TLS, or else the current leader."),
    masters: array(string(), "The URLs of all masters."),
    zookeeper: object(
      {
        servers: string("`HOST:PORT,HOST:PORT`. The cluster's own ensemble requires TLS on these ports."),
        plainServers: string("The ports without TLS, if there are any.").optional(),
        path: string("The node for the framework's state. Keep it secret."),
        auth: string("The team's `USER:PASSWORD` for the digest scheme."),
      },
      "Where the framework can store its state.",
    ),
    environment: record(string(), "The variables that `env.sh` exports."),
    files: record(string(), "The contents of `env.sh`, `ca.pem`, `cert.pem`, `key.pem` and `secret`, by file name."),
    notes: array(string(), "Limitations of this configuration, and their remedies."),
  },
  "Everything that a framework needs to connect.",
);
export type FrameworkConfig = Infer<typeof configSchema>;

export const frameworkOperations = {
  createFrameworkConfig: {
    method: "POST",
    path: "/frameworks/{name}/config",
    access: "principal",
    summary:
      "Get the addresses, a certificate, a secret and a ZooKeeper path for a framework; only for accounts that may run one",
    params: { name: "The name of the framework." },
    body: requestSchema,
    response: configSchema,
    errors: ["forbidden", "invalidParameter", "notFound", "limitReached", "unavailable"],
  },
} as const;
