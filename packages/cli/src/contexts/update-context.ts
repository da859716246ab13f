/** Keeps a stored context up to date while commands use it. A failure here never fails the command. */
import { hash } from "node:crypto";
import type { ClusterAddresses } from "@mesolite/api";
import { urlsOf } from "@mesolite/client/contexts";
import { displayUrl } from "@mesolite/net";
import { withLogin } from "../cluster/credentials.ts";
import { loadAddresses } from "../cluster/load-addresses.ts";
import { CommandError } from "../report.ts";
import { type Context, loginOfContext } from "./context.ts";
import { readContextFile, updateContextFile, withContext } from "./context-file.ts";
import type { SelectedContext } from "./select-context.ts";

/** Returns the callback for a server that responded. The next command tries that machine first, and knows all current masters. */
export function contextUpdater({ name, context, machineDir }: SelectedContext): (url: string) => void {
  let isRefreshed = context.clusterId === undefined;
  let askedHost: string | undefined;
  return (url) => {
    const server = displayUrl(url);
    const isStored = machineDir === undefined;
    if (isStored) save(name, context, (stored) => preferring(stored, server, context));
    const { hostname } = new URL(server);
    if (isRefreshed || hostname === askedHost) return;
    askedHost = hostname;
    void fetchAddresses(context, server).then((addresses) => {
      isRefreshed ||= addresses !== undefined;
      if (hostname === askedHost) askedHost = undefined;
      if (addresses && isStored) save(name, context, (stored) => withAddresses(stored, addresses));
    });
  };
}

type Addresses = Pick<Context, "marathon" | "publicMarathon" | "master" | "cluster" | "zookeeper"> & ClusterCas;
export type ClusterCas = Pick<ClusterAddresses, "ca" | "caHashes">;

/** After a key rotation, replaces the cluster's earlier CAs among the trusted ones. That of a public host name stays. */
export function withCurrentCa(trusted: string | undefined, { ca, caHashes }: ClusterCas): string | undefined {
  if (ca === undefined || !Array.isArray(caHashes)) return trusted;
  const all = [...(trusted ?? "").matchAll(/-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----\n?/g)];
  const others = all.filter(([, base64 = ""]) => !caHashes.includes(hash("sha256", Buffer.from(base64, "base64"))));
  return others.length === all.length ? trusted : ca + others.map(([pem]) => pem).join("");
}

function fetchAddresses(context: Context, server: string): Promise<Addresses | undefined> {
  const isOnSameHost = (url: string): boolean => new URL(url).hostname === new URL(server).hostname;
  const urls = urlsOf(context, "marathon");
  // Without public addresses, only a response from the login's host shows which machine that is.
  const url = (context.publicMarathon ? undefined : context.loginUrl) ?? urls.find(isOnSameHost) ?? urls[0] ?? "";
  return loadAddresses(withLogin(url, loginOfContext(context)), context.clusterId);
}

/** Replaces the addresses. Those that remain keep their order. */
function withAddresses(
  stored: Context,
  { marathon, publicMarathon, master, cluster = [], zookeeper, ...cas }: Addresses,
): Context {
  const merged = (old: readonly string[], urls: readonly string[]): readonly string[] => [
    ...new Set([...old.filter((url) => urls.includes(url)), ...urls]),
  ];
  return {
    ...stored,
    marathon: merged(stored.marathon, marathon),
    master: merged(stored.master, master),
    cluster: merged(stored.cluster ?? [], cluster),
    zookeeper,
    publicMarathon,
    clusterCa: withCurrentCa(stored.clusterCa, cas),
    ca: withCurrentCa(stored.ca, cas),
  };
}

/** Moves `server` to the front of its list. A leader that the master redirected to is added if there is no cluster API to ask. */
function preferring(stored: Context, server: string, { clusterId }: Context): Context {
  const first = (urls: readonly string[]): readonly string[] => [server, ...urls.filter((url) => url !== server)];
  if (server === stored.loginUrl) return { ...stored, preferredUrl: undefined };
  // From outside, a private address responds through a tunnel, which does not show whether the login URL works.
  const preferredUrl = stored.loginUrl === undefined ? undefined : stored.preferredUrl;
  if (stored.marathon.includes(server)) return { ...stored, marathon: first(stored.marathon), preferredUrl };
  if (stored.publicMarathon?.includes(server)) return { ...stored, preferredUrl: server };
  if (stored.cluster?.includes(server)) return { ...stored, cluster: first(stored.cluster) };
  const isMaster = clusterId === undefined || stored.master.includes(server);
  return isMaster ? { ...stored, master: first(stored.master).slice(0, maxMasters) } : stored;
}

const maxMasters = 9;

function save(name: string, used: Context, change: (stored: Context) => Context): void {
  // Another command may have removed the context, or logged in to another cluster under its name.
  const changed = (stored: ReturnType<typeof read>): Context | undefined => {
    if (stored === undefined || "machineDir" in stored) return undefined;
    if (stored.clusterId !== used.clusterId || !stored.marathon.some((url) => used.marathon.includes(url))) return undefined;
    const next = change(stored);
    return JSON.stringify(next) === JSON.stringify(stored) ? undefined : next;
  };
  const read = () => readContextFile().contexts.get(name);
  try {
    if (changed(read()) === undefined) return;
    updateContextFile((file) => {
      const next = changed(file.contexts.get(name));
      return next ? withContext(file, name, next) : file;
    });
  } catch (error) {
    if (!(error instanceof CommandError)) throw error; // A read-only file is allowed.
  }
}
