import { clusterTls, dialOutward, dialWithGateways, Tls } from "@mesolite/net";

type ServerKind = "marathon" | "master" | "cluster";

/** The addresses of a cluster, and the credentials for it. The URLs contain no credentials. */
export interface Context {
  readonly marathon: readonly string[];
  readonly master: readonly string[];
  /** The URLs of the cluster API. This field and the next three exist only for a cluster from `mesolite init`. */
  readonly cluster?: readonly string[] | undefined;
  readonly clusterId?: string | undefined;
  readonly zookeeper?: string | undefined;
  /** The URLs of Marathon at the public addresses of the masters. */
  readonly publicMarathon?: readonly string[] | undefined;
  /** The URL given to `login`, if the cluster's own addresses were unreachable, as behind NAT or a load balancer. */
  readonly loginUrl?: string | undefined;
  /** The entry of `publicMarathon` that responded to the last command, if any. */
  readonly preferredUrl?: string | undefined;
  /** The public address of the web UI, if the login used it. The next login uses it too, because single sign-on needs it. */
  readonly publicUrl?: string | undefined;
  /** The CA certificates in PEM format. If absent, the system's CAs are trusted. */
  readonly ca?: string | undefined;
  /** The CA of the daemons, if another one verifies `loginUrl`. */
  readonly clusterCa?: string | undefined;
  readonly principal?: string | undefined;
  readonly secret?: string | undefined;
  readonly token?: string | undefined;
}

/** A reference to the context that the member daemon maintains in a machine's directory. */
export interface MachineReference {
  readonly machineDir: string;
}

export type StoredContext = Context | MachineReference;

/** The built-in context of `mesolite up`. */
export const localName = "local";
/** The built-in context of a machine that was set up by `init` or `join`. */
export const machineName = "machine";

export const localContext: Context = { marathon: ["http://127.0.0.1:8080"], master: ["http://127.0.0.1:5050"] };

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

const textFields = ["clusterId", "zookeeper", "ca", "clusterCa", "principal", "secret", "token"];

/** Returns why `value` is not a `Context`, or undefined if it is one. The text never quotes a value. */
export function contextProblem(value: unknown): string | undefined {
  if (!isObject(value)) return "expected an object";
  const { marathon, master, cluster = [], publicMarathon = [], loginUrl, publicUrl } = value;
  for (const [name, urls] of Object.entries({ marathon, master, cluster, publicMarathon }))
    if (!Array.isArray(urls) || !urls.every(isServerUrl)) return `"${name}" must be a list of http:// or https:// URLs`;
  if ((marathon as readonly string[]).length === 0) return `"marathon" must not be empty`;
  if (publicUrl !== undefined && !isServerUrl(publicUrl)) return `"publicUrl" must be an https:// URL`;
  if (loginUrl !== undefined && !isServerUrl(loginUrl)) return `"loginUrl" must be an http:// or https:// URL`;
  const invalid = textFields.find((name) => value[name] !== undefined && typeof value[name] !== "string");
  return invalid && `"${invalid}" must be a string`;
}

function isServerUrl(url: unknown): boolean {
  return typeof url === "string" && /^https?:\/\/[^@\s]+$/.test(url) && URL.canParse(url);
}

/** The context's URLs for a kind of server. Marathon forwards requests to the cluster API. */
export function urlsOf(context: Context, kind: ServerKind): readonly string[] {
  const marathon = [...new Set([...gatewayUrls(context), ...context.marathon])];
  if (kind !== "cluster") return kind === "master" ? context.master : marathon;
  return (context.loginUrl ?? context.preferredUrl) === undefined
    ? [...(context.cluster ?? []), ...marathon]
    : [...marathon, ...(context.cluster ?? [])];
}

/** Returns the URLs of Marathon that this computer may reach without a tunnel. */
function gatewayUrls({ loginUrl, marathon, publicMarathon = [], preferredUrl }: Context): readonly string[] {
  const preferred = publicMarathon.filter((url) => url === preferredUrl);
  // A computer that logged in inside the machines' network, and now prefers a public address, has left that network.
  const own = preferred.length === 0 ? marathon : [];
  return [...new Set([...preferred, ...(loginUrl === undefined ? own : [loginUrl]), ...publicMarathon])];
}

/** Whether the address names only servers of the context's ensemble, and the path of its masters or of Marathon. */
export function isContextsZooKeeper({ zookeeper = "" }: Context, kind: ServerKind, address: string): boolean {
  const pattern = /^zk:\/\/([^/@]+)(\/.*)$/;
  const [, servers = "", path = ""] = pattern.exec(zookeeper) ?? [];
  const [, typedServers, typedPath] = pattern.exec(address) ?? [];
  const expected = kind === "master" ? path : path.replace(/\/mesos$/, "/marathon");
  return typedPath === expected && typedServers?.split(",").every((server) => servers.split(",").includes(server)) === true;
}

/** Trusts only `ca`, or the default CAs if it is undefined, and verifies every server, whatever the LIBPROCESS_SSL_… variables say. */
export function tlsTrusting(ca: string | undefined): Tls {
  const verification = { verifiesServers: true, verifiesAddresses: true, nameScheme: "openssl" } as const;
  return new Tls({
    ...clusterTls().settings,
    ...verification,
    supportsDowngrade: false,
    caPem: ca,
    extraCaPem: undefined,
    dial: undefined,
  });
}

/** Like {@link tlsTrusting}, for a user's computer. It may know a master under any name, and need a proxy to reach it. */
export function userTls({ ca, clusterCa }: Pick<Context, "ca" | "clusterCa">): Tls {
  return new Tls({
    ...tlsTrusting(ca).settings,
    extraCaPem: clusterCa,
    acceptsMasters: ca !== undefined || clusterCa !== undefined,
    dial: dialOutward,
  });
}

/**
 * Returns the settings for all connections of a context. A daemon that this computer cannot reach is contacted through Marathon.
 * @param authorization returns the header for such a tunnel
 */
export function contextTls(
  { context, machineDir }: { readonly context: Context; readonly machineDir?: string | undefined },
  authorization: (() => string) | undefined,
): Tls {
  const gateways = gatewayUrls(context);
  // If the first private address does not respond, this computer may have left the machines' network.
  const urls = [...new Set([...gateways.slice(0, 1), ...(context.publicMarathon ?? []), ...gateways])].filter((url) =>
    url.startsWith("https:"),
  );
  if (machineDir !== undefined || urls.length === 0) return tlsTrusting(context.ca);
  const tls = userTls(context);
  if (context.clusterId === undefined || !authorization) return tls;
  return new Tls({
    ...tls.settings,
    dial: dialWithGateways({ urls, authorization, isOutside: context.loginUrl !== undefined }, tls),
  });
}
