import { posix } from "node:path";
import { type FrameworkConfig, frameworkOperations } from "@mesolite/api";
import { ok } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { tlsTrusting } from "@mesolite/client/contexts";
import { addressesOf, withFrameworkSecretIssued } from "@mesolite/membership";
import { findLeader, type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import { trustedCas } from "../machine/key-generations.ts";
import { accessChanger } from "./access-changer.ts";
import { type Caller, readJsonBody } from "./route.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { parseZooKeeperFlags } from "../zookeeper/zookeeper-flags.ts";
import { frameworkAccount } from "../frameworks/framework-account.ts";
import { issueFrameworkCertificate } from "../frameworks/framework-certificate.ts";
import { frameworkSecret } from "../frameworks/framework-secret.ts";
import { ensureStateNode } from "../frameworks/state-node.ts";

const noPlainPort =
  "libmesos cannot use ZooKeeper over TLS, so it gets the address of the current leader and will not follow a new one. Mesolite's JVM driver does. To change that, an administrator adds the flag --zookeeper.plain_port=2181 to `mesolite join` on every master";
const isAdministrator = "The secret has an administrator's permissions at the masters. Prefer a framework account, with --user";

export const frameworkRoutes = {
  async createFrameworkConfig(request: HttpRequest, caller: Caller, context: MasterContext): Promise<HttpResponse> {
    const change = accessChanger(request, context);
    const { name = "" } = request.params;
    if (!/^[a-z0-9][\w.-]{0,63}$/i.test(name))
      throw new ClusterError(
        "invalidParameter",
        "The name of a framework must have up to 64 letters, digits and the characters . _ -, and start with a letter or digit",
      );
    const body = await readJsonBody(request, frameworkOperations.createFrameworkConfig.body, 4_096);
    const { keys, replica, ensemble, log } = context;
    const state = await change((current, sessionId) => {
      const { name: user } = frameworkAccount(current, caller, body).account;
      return ok(sessionId === undefined ? current : withFrameworkSecretIssued(current, user, sessionId));
    });
    const { account, team } = frameworkAccount(state, caller, body);
    const ca = trustedCas(keys);
    const { master: masters, zookeeper } = addressesOf(replica.view);
    const [, servers = ""] = zookeeper.split(/\/+/);
    const plainServers = plainServersOf(context, servers);
    const config = {
      name,
      role: team ?? "*",
      principal: account.name,
      secret: frameworkSecret(keys, account),
      master: plainServers === undefined ? await leaderAddress(masters, ca) : zookeeper.replace(servers, plainServers),
      masters,
      zookeeper: { servers, plainServers, ...(await ensureStateNode(context, team, name)) },
      notes: [
        ...(ensemble && plainServers === undefined ? [noPlainPort] : []),
        ...(account.role === "admin" ? [isAdministrator] : []),
      ],
    };
    const { certificate, key } = await issueFrameworkCertificate(keys.ca);
    const environment = environmentOf(config, body.directory ?? ".", ensemble !== undefined);
    const script = Object.entries(environment).map(
      ([variable, value]) => `export ${variable}='${value.replaceAll("'", `'\\''`)}'\n`,
    );
    const files = { "env.sh": script.join(""), "ca.pem": ca, "cert.pem": certificate, "key.pem": key, secret: config.secret };
    log.info(`${caller.principal} configured the framework ${name} for the user ${account.name} and the role ${config.role}`);
    return jsonResponse({ ...config, environment, files } satisfies FrameworkConfig);
  },
};

function plainServersOf(context: MasterContext, servers: string): string | undefined {
  if (!context.ensemble) return context.zookeeper().security.tls ? undefined : servers;
  const flags = parseZooKeeperFlags(context.config.flags.zookeeper ?? []);
  const port = flags.ok ? flags.value.plainPort : undefined;
  return port === undefined ? undefined : servers.replace(/:\d+(?=,|$)/g, `:${port}`);
}

async function leaderAddress(masters: readonly string[], ca: string): Promise<string> {
  try {
    return new URL(await findLeader(masters, { tls: tlsTrusting(ca) })).host;
  } catch (error) {
    throw new ClusterError("unavailable", `There is no leading master (${errorMessage(error)}). Retry later`);
  }
}

function environmentOf(
  { zookeeper, ...config }: Omit<FrameworkConfig, "environment" | "files">,
  directory: string,
  isManaged: boolean,
): Record<string, string> {
  const path = (file: string): string => posix.join(directory, file);
  return {
    MESOS_MASTER: config.master,
    MESOS_MASTERS: config.masters.join(","),
    MESOS_ROLE: config.role,
    MESOS_PRINCIPAL: config.principal,
    MESOS_SECRET: config.secret,
    LIBPROCESS_SSL_ENABLED: "true",
    LIBPROCESS_SSL_CA_FILE: path("ca.pem"),
    LIBPROCESS_SSL_CERT_FILE: path("cert.pem"),
    LIBPROCESS_SSL_KEY_FILE: path("key.pem"),
    // Older versions of libmesos do not know the name VERIFY_SERVER_CERT.
    LIBPROCESS_SSL_VERIFY_CERT: "true",
    LIBPROCESS_SSL_VERIFY_IPADD: "true",
    LIBPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME: "openssl",
    ZK_SERVERS: zookeeper.servers,
    ...(zookeeper.plainServers !== undefined && { ZK_PLAIN_SERVERS: zookeeper.plainServers }),
    ZK_PATH: zookeeper.path,
    ZK_AUTH: zookeeper.auth,
    ...(isManaged && { MESOS_ZK_SSL_CA_FILE: path("ca.pem") }),
  };
}
