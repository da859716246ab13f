/** Collects the facts for the plan of `init --adopt`, from the old stores, the leading master and the agents. It changes nothing. */
import { existsSync, readFileSync } from "node:fs";
import type { ServiceWatcher } from "@mesolite/api";
import { basicAuthorization, type Credentials, parseCredentials } from "@mesolite/http-api";
import { storeKeys } from "@mesolite/marathon";
import { admittedAgents } from "@mesolite/master";
import { hostAndPort } from "@mesolite/membership";
import { fetchText, tlsFrom } from "@mesolite/net";
import { SecretBox } from "@mesolite/service";
import { type Contents, isListening, recordOf } from "@mesolite/member-server/parts";
import type { MachineSurvey } from "./machine/index.ts";
import { oldDaemon, oldElection, oldPath, oldSecretKey, oldValue, readOldStore } from "./old-state.ts";
import { movablePorts, type OldCluster, type OldFramework } from "./plan.ts";

const probeTimeoutMs = 3_000;
const listTimeoutMs = 30_000;
const agentsPerRound = 100;
/** The ACLs may hide frameworks from a principal, so the lists of this many are merged. */
const maxLogins = 10;

interface StoredApp {
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly requirePorts: boolean;
  readonly portDefinitions: readonly { readonly port?: number }[];
  readonly container: { readonly portMappings?: readonly { readonly hostPort?: number }[] };
}

interface ListedFramework extends Pick<OldFramework, "id" | "name" | "user" | "principal" | "checkpoint"> {
  readonly role?: string;
  readonly roles?: readonly string[];
  readonly failover_timeout: number;
  readonly tasks: readonly unknown[];
}

/** @param candidates the data of the masters in their election. @throws StartError */
export async function inspectCluster(survey: MachineSurvey, candidates: readonly string[]): Promise<OldCluster> {
  const [master, marathon] = [oldDaemon(survey, "master"), oldDaemon(survey, "marathon")];
  const [registry, store] = await Promise.all([readOldStore(survey, "master"), readOldStore(survey, "marathon")]);
  const masters = candidates.flatMap((text) => {
    const { address } = recordOf<{ address: { ip?: string; port: number } }>(Buffer.from(text)) ?? {};
    return address?.ip === undefined ? [] : [{ ip: address.ip, port: address.port }];
  });
  const own = {
    ip: master?.flags["ip"]?.replace(/^0\.0\.0\.0$/, "") || "127.0.0.1",
    port: Number(master?.flags["port"] ?? 5050),
  };
  const leader = masters[0] ?? (master?.process && own);
  const credentials = credentialsIn(oldPath(master, "credentials"));
  const apps = recordsIn<StoredApp>(store, storeKeys.app("/"));
  const secrets = recordsIn<{ name: string; keyId: string }>(store, storeKeys.secret(""));
  const watchers = recordsIn<ServiceWatcher>(store, storeKeys.watcher(""));
  const key = oldSecretKey(survey);
  const keyId = key && new SecretBox(key).keyId;
  const agents = await inspectAgents(survey, registry, watchers);
  const hasProxy = oldDaemon(survey, "proxy") !== undefined || watchers.some(({ kind }) => kind === "proxy");
  const count = (contents: Contents, prefix: string): number =>
    [...contents.keys()].filter((one) => one.startsWith(prefix)).length;
  const logins = [credentials, credentialsIn(oldPath(marathon, "http_credentials_file"))].flatMap((each) => [...each.keys()]);
  return {
    masters,
    agents,
    frameworks: leader && (await listFrameworks(survey, hostAndPort(leader.ip, leader.port), credentials)),
    marathonId: frameworkIdIn(store),
    hasLocalMarathon: marathon !== undefined,
    hasRegistry: registry.size > 0 && master?.flags["registry"] !== "in_memory",
    usesZooKeeper: oldElection(survey, "master") !== undefined,
    counts: {
      "apps and pods": apps.length,
      jobs: count(store, storeKeys.job("")),
      secrets: secrets.length,
      artifacts: count(store, storeKeys.artifact("")),
      quotas: count(registry, "registry/quota/"),
      weights: count(registry, "registry/weights/"),
      "machines in maintenance": count(registry, "registry/machines/"),
    },
    unreadableSecrets: secrets.filter((secret) => secret.keyId !== keyId).map(({ name = "" }) => name),
    usedPorts: [...apps.flatMap(fixedPortsOf), ...agents.flatMap(({ usedPorts }) => usedPorts)],
    newlyProxiedApps: hasProxy ? [] : apps.filter(({ labels }) => labels?.["HAPROXY_GROUP"]).map(({ id = "" }) => id),
    principals: [...new Set([...logins, ...(oldValue(marathon, "http_credentials")?.split(":", 1) ?? [])])],
    hasAcls: survey.daemons.some(({ flags }) => flags["acls"]),
  };
}

export function frameworkIdIn(store: Contents): string | undefined {
  const stored = store.get(storeKeys.frameworkId);
  return stored && (JSON.parse(Buffer.from(stored).toString()) as string);
}

function recordsIn<T extends object>(store: Contents, prefix: string): Partial<T>[] {
  return [...store].flatMap(([key, value]) => (key.startsWith(prefix) ? [recordOf<T>(value) ?? {}] : []));
}

function fixedPortsOf({ id, requirePorts, portDefinitions = [], container }: Partial<StoredApp>): OldCluster["usedPorts"] {
  const required = requirePorts ? portDefinitions.map(({ port }) => port) : [];
  const mapped = container?.portMappings?.map(({ hostPort }) => hostPort) ?? [];
  return [...required, ...mapped].flatMap((port) => (port ? [{ port, by: `the app ${id}` }] : []));
}

function credentialsIn(path: string | undefined): Credentials {
  const parsed = path !== undefined && existsSync(path) ? parseCredentials(readFileSync(path, "utf8")) : undefined;
  return parsed?.ok ? parsed.value : new Map();
}

type InspectedAgent = OldCluster["agents"][number] & Pick<OldCluster, "usedPorts">;

/** A task on the host's network can listen on a port without declaring it, so the ports are probed. */
async function inspectAgents(
  survey: MachineSurvey,
  registry: Contents,
  watchers: readonly Partial<ServiceWatcher>[],
): Promise<InspectedAgent[]> {
  const inspect = async (id: string, hostname: string, agentPort = 5051): Promise<InspectedAgent> => {
    const isLocal = id === survey.agent?.id;
    const known = watchers.filter(({ host }) => host === hostname).flatMap((one) => [one.port, one.httpsPort, one.adminPort]);
    const isReplaced = (key: string, port: number): boolean =>
      isLocal &&
      survey.daemons.some(
        ({ name, flags }) => key.startsWith(`${name}.`) && Number(flags[key.slice(name.length + 1)] ?? port) === port,
      );
    const probes = movablePorts
      .filter(({ key, port }) => !known.includes(port) && !isReplaced(key, port))
      .map(async ({ port }) =>
        (await isListening({ ip: hostname, port }, probeTimeoutMs)) ? [{ port, by: `a program on ${hostname}` }] : [],
      );
    const version = isLocal
      ? undefined
      : await getJson<{ build_user?: string }>(survey, `${hostAndPort(hostname, agentPort)}/version`, probeTimeoutMs);
    const isApache = version?.build_user !== undefined && version.build_user !== "mesolite";
    return { hostname, isApache, usedPorts: (await Promise.all(probes)).flat() };
  };
  const pending = [...admittedAgents(registry)].filter(([id]) => !survey.retiredAgentIds?.includes(id));
  const agents: InspectedAgent[] = [];
  while (pending.length > 0)
    agents.push(
      ...(await Promise.all(pending.splice(0, agentsPerRound).map(([id, info]) => inspect(id, info.hostname, info.port)))),
    );
  return agents;
}

async function listFrameworks(
  survey: MachineSurvey,
  leader: string,
  credentials: Credentials,
): Promise<OldFramework[] | undefined> {
  const logins = [...credentials].flatMap(([principal, secret]) =>
    typeof secret === "string" ? basicAuthorization({ principal, secret }) : [],
  );
  let found: Map<string, OldFramework> | undefined;
  for (const login of [undefined, ...logins.slice(0, maxLogins)]) {
    const list = await getJson<{ frameworks?: readonly ListedFramework[] }>(survey, `${leader}/frameworks`, listTimeoutMs, login);
    if (!list?.frameworks) continue;
    found ??= new Map();
    for (const { id, name, user, principal, checkpoint, role = "*", roles = [role], ...rest } of list.frameworks) {
      const tasks = Math.max(rest.tasks.length, found.get(id)?.tasks ?? 0);
      found.set(id, { id, name, user, principal, checkpoint, roles, tasks, failoverSeconds: rest.failover_timeout });
    }
    if (!oldDaemon(survey, "master")?.flags["acls"]) break;
  }
  return found && [...found.values()];
}

/** Uses the TLS settings of the old master. Returns undefined after any failure. */
async function getJson<T>(
  survey: MachineSurvey,
  target: string,
  deadlineMs: number,
  authorization?: string,
): Promise<T | undefined> {
  const env = oldDaemon(survey, "master")?.env ?? {};
  const scheme = /^(true|1)$/i.test(env["LIBPROCESS_SSL_ENABLED"] ?? "") ? "https" : "http";
  try {
    const { status, text } = await fetchText(`${scheme}://${target}`, {
      tls: tlsFrom(env),
      authorization,
      deadlineMs,
      maxRedirects: 0,
    });
    return status === 200 ? (JSON.parse(text) as T) : undefined;
  } catch {
    return undefined;
  }
}
