import { clusterTls, Tls, useClusterTls } from "@mesolite/net";
import { type Login, splitAddresses, splitLogin, withLogin } from "../cluster/credentials.ts";
import { discoverMaster } from "../cluster/marathons-master.ts";
import { type ServerKind, useServerGroup } from "../cluster/server-group.ts";
import { type Context, loginOfContext } from "./context.ts";
import type { SelectedContext } from "./select-context.ts";
import { contextUpdater } from "./update-context.ts";

/** Makes this process trust only `ca`, or the default CAs if it is undefined, and verify every server, whatever the LIBPROCESS_SSL_… variables say. */
export function trustOnly(ca: string | undefined): void {
  const verification = { verifiesServers: true, verifiesAddresses: true, nameScheme: "openssl" } as const;
  useClusterTls(new Tls({ ...clusterTls().settings, ...verification, supportsDowngrade: false, caPem: ca }));
}

/** The context's URLs for a kind of server. Marathon forwards requests to the cluster API. */
export function urlsOf(context: Context, kind: ServerKind): readonly string[] {
  const marathon = [...(context.loginUrl === undefined ? [] : [context.loginUrl]), ...context.marathon];
  if (kind !== "cluster") return kind === "master" ? context.master : marathon;
  return context.loginUrl === undefined ? [...(context.cluster ?? []), ...marathon] : [...marathon, ...(context.cluster ?? [])];
}

/**
 * Returns the context's URLs that the value of `--master` or `--marathon` names, or undefined if it names any other server. An
 * address with credentials of its own keeps them.
 */
export function matchingUrls(context: Context, kind: ServerKind, value: string): readonly string[] | undefined {
  const urls = urlsOf(context, kind);
  if (value.startsWith("zk://")) return isContextsZooKeeper(context, kind, value) ? urls : undefined;
  const matches = splitAddresses(value).map((typed) => {
    const { address, login } = splitLogin(typed.trim().replace(/\/+$/, ""));
    const match = urls.find((url) => url === address || url.replace(/^https?:\/\//, "") === address);
    return match && withLogin(match, login);
  });
  return matches.every((url) => url !== undefined) ? matches : undefined;
}

/** Whether the address names only servers of the context's ensemble, and the path of its masters or of Marathon. */
function isContextsZooKeeper({ zookeeper = "" }: Context, kind: ServerKind, address: string): boolean {
  const pattern = /^zk:\/\/([^/@]+)(\/.*)$/;
  const [, servers = "", path = ""] = pattern.exec(zookeeper) ?? [];
  const [, typedServers, typedPath] = pattern.exec(address) ?? [];
  const expected = kind === "master" ? path : path.replace(/\/mesos$/, "/marathon");
  return typedPath === expected && typedServers?.split(",").every((server) => servers.split(",").includes(server)) === true;
}

/**
 * Prepares this process for requests to a context's servers.
 * @param login overrides the context's credentials
 * @returns a function that returns the URL, with credentials, for a kind of server. It is empty if the context has no such server
 */
export function applyContext(
  selected: SelectedContext,
  login: Login | undefined,
): (kind: ServerKind, urls?: readonly string[]) => string {
  const { context } = selected;
  trustOnly(context.ca);
  const onLocated = contextUpdater(selected);
  const credentials = login ?? loginOfContext(context);
  const groupOf = (kind: ServerKind, urls = urlsOf(context, kind)): string => {
    if (urls.length === 0) return "";
    const asksMarathon = kind === "master" && context.clusterId === undefined;
    const discover = asksMarathon ? () => discoverMaster(groupOf("marathon"), credentials) : undefined;
    const withLogins = urls.map((url) => withLogin(url, credentials));
    return useServerGroup({ kind, urls: withLogins, discover, onLocated, context: selected.name });
  };
  return groupOf;
}
