import { errorMessage } from "@mesolite/base/error-message";
import { urlsOf, userTls } from "@mesolite/client/contexts";
import { ClientError, ClusterClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { fetchText, openUrl } from "@mesolite/net";
import { loginOf, type TypedLogin } from "../cluster/addresses.ts";
import { masterOf } from "../cluster/marathons-master.ts";
import { type Login, withLogin } from "../cluster/credentials.ts";
import { ifAvailable, invalidTokenText, marathonAt } from "../cluster/request.ts";
import { isListening } from "../cluster/server-group.ts";
import { isLoopbackUrl } from "../doctor/plain-text.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { CommandError } from "../report.ts";
import { readHidden, readValue } from "../secret/read-value.ts";
import { ask, isInteractive } from "../terminal/ask.ts";
import { writeErr, writeOut } from "../terminal/print.ts";
import { type Context, contextProblem, isBuiltIn } from "./context.ts";
import { type ContextFile, freeName, readContextFile, updateContextFile, withContext } from "./context-file.ts";
import { caHash, type CaOptions, verifyServer } from "./server-ca.ts";
import { singleSignOn } from "./single-sign-on.ts";
import { type ClusterCas, withCurrentCa } from "./update-context.ts";

export interface LoginOptions extends CaOptions, TypedLogin {
  readonly name?: string;
  readonly master?: string;
  readonly passwordStdin?: true;
  readonly allowHttp?: true;
  readonly sso?: true;
  /** Whether the user name is from the command line. It then overrides a token from the environment. */
  readonly isPrincipalTyped: boolean;
}

const timeoutMs = 10_000;
const reachTimeoutMs = 3_000;

/**
 * Verifies a cluster and the user's credentials, and saves both as the current context.
 * @param address Marathon's URLs. The default is the addresses of the context that is named, or else of the one in use
 * @throws CommandError
 */
export async function logIn(address: string | undefined, options: LoginOptions): Promise<void> {
  if (options.name !== undefined) checkName(options.name);
  const file = readContextFile();
  const savedName = address === undefined ? (options.name ?? (process.env["MESOLITE_CONTEXT"] || file.current)) : undefined;
  const urls = address === undefined ? savedUrls(file, savedName) : parseUrls(address, "URL");
  const masters = options.master === undefined ? undefined : parseUrls(options.master, "--master", urls[0]);
  const hasUrl = (context: Context): boolean =>
    [context.publicUrl ?? "", ...urlsOf(context, "cluster")].some((url) => urls.includes(url));
  const [knownName, known] = findContext(file, hasUrl, savedName) ?? [];
  const url = urls.length === 1 ? urls[0]! : ((await firstListening(urls)) ?? urls[0]!);
  const isSecure = url.startsWith("https:");
  if (!isSecure && (options.caFile ?? options.caHash) !== undefined)
    throw new CommandError(`--ca-file and --ca-hash require an https:// URL, but the URL is ${url}`);
  const ca = isSecure ? await verifyServer(url, options, known?.ca) : undefined;
  const hasClusterApi = (await statusOf(url, "/v2/cluster/ca")) === 200;
  const isRequired = hasClusterApi || (await statusOf(url, "/v2/info")) === 401;
  const checkEncrypted = (servers: readonly string[]): void => {
    const plain = servers.find((each) => each.startsWith("http:") && !isLoopbackUrl(each));
    if (plain !== undefined && !options.allowHttp)
      throw new CommandError(`${plain} would receive the password without encryption. Use https://, or pass --allow-http`);
  };
  const anonymous = new ClusterClient({ url, transport: nodeTransport });
  const mayChoose = hasClusterApi && isInteractive() && !options.principal && !options.token;
  const isSso = options.sso ?? (mayChoose && (await ifAvailable(anonymous.call("GET /login")))?.hasSso);
  if (isSso && !options.sso) writeErr("This cluster has single sign-on. To use a password instead, add --user NAME.\n");
  const login = isSso
    ? await clusterRequest(singleSignOn(anonymous, new URL(url).origin))
    : await readLogin(options, isRequired, () => checkEncrypted([...urls, ...(masters ?? [])]));
  const found = await explainRejection(
    url,
    hasClusterApi ? fromClusterApi(url, login) : fromMarathon(url, urls, masters ?? (address ? undefined : known?.master), login),
  );
  if (login) checkEncrypted(found.context.master);
  const credentials = login?.principal === "" ? { token: login.secret } : login;
  const trusted = withCurrentCa(ca, found.cas ?? {});
  if (ca && trusted && (options.caHash ?? options.caFile) && caHash(trusted) !== caHash(ca))
    writeErr(`Warning: the cluster has replaced that CA. Use --ca-hash ${caHash(trusted)} from now on.\n`);
  const context: Context = {
    ...found.context,
    ca: trusted,
    ...credentials,
    ...(hasClusterApi && contextProblem(found.context) === undefined && (await routeFields(url, trusted, found))),
  };
  const problem = contextProblem(context);
  if (problem !== undefined) throw new CommandError(`${url} returned invalid addresses: ${problem}`);
  let name = "";
  updateContextFile((latest) => {
    const sameCluster = findContext(latest, ({ clusterId }) => clusterId !== undefined && clusterId === context.clusterId)?.[0];
    const isTaken = (each: string): boolean => isBuiltIn(each) || latest.contexts.has(each);
    name = options.name ?? knownName ?? sameCluster ?? freeName(found.name, isTaken);
    return { ...withContext(latest, name, context), current: name };
  });
  const user = found.user ?? login?.principal;
  writeOut(`${login ? "Logged in" : "Connected"} to ${url}${user ? ` as ${user}` : ""}. The current context is now "${name}".\n`);
  warnOfOverrides();
}

/** Finds out whether this computer reaches the cluster's own addresses, and which CA verifies them. */
async function routeFields(url: string, trusted: string | undefined, { context, cas }: Found): Promise<Partial<Context>> {
  const ca =
    cas?.ca ?? (await fetchText(`${url}/v2/cluster/ca`, { deadlineMs: timeoutMs, maxBytes: 100_000, maxRedirects: 0 })).text;
  const isInside =
    (urlsOf(context, "cluster").includes(url) && !context.publicMarathon?.includes(url)) ||
    (await reachesAny(context.marathon, ca));
  const loginUrl = isInside ? undefined : url;
  if (!url.startsWith("https:") || trusted?.trim() === ca.trim()) return { loginUrl };
  // At a public host name, another CA has verified the server.
  return isInside ? { publicUrl: url, ca: ca + (trusted ?? "").replace(ca, "") } : { publicUrl: url, loginUrl, clusterCa: ca };
}

/** The certificate matters, because a host in this computer's own network may have the same private address. */
function reachesAny(urls: readonly string[], ca: string): Promise<boolean> {
  const finished = new AbortController();
  const options = { tls: userTls({ ca }), signal: finished.signal, silenceMs: reachTimeoutMs, maxRedirects: 0 };
  const probes = urls.map(async (url) => (await openUrl(`${url}/v2/cluster/ca`, options)).on("error", () => {}).destroy());
  return Promise.any(probes)
    .then(Boolean, () => false)
    .finally(() => finished.abort());
}

/** Reports the variables that take precedence over the current context. */
export function warnOfOverrides(): void {
  for (const variable of ["MESOLITE_MARATHON", "MESOLITE_MASTER", "MESOLITE_CONTEXT"])
    if (process.env[variable]) writeErr(`Warning: ${variable} is set, and takes precedence over the current context\n`);
}

function checkName(name: string): void {
  if (isBuiltIn(name)) throw new CommandError(`--name: "${name}" is a built-in context. Choose another name`);
  if (!/^\w[\w.@-]{0,63}$/.test(name))
    throw new CommandError(`--name: expected up to 64 letters, digits, dots, hyphens and underscores, got "${name}"`);
}

/** Searches the contexts from `login`, starting with the preferred one. */
function findContext(
  file: ContextFile,
  isWanted: (context: Context) => boolean,
  preferred = file.current,
): readonly [string, Context] | undefined {
  const found = [...file.contexts].filter(
    (entry): entry is [string, Context] => !("machineDir" in entry[1]) && isWanted(entry[1]),
  );
  return found.find(([name]) => name === preferred) ?? found[0];
}

function savedUrls({ contexts }: ContextFile, name: string | undefined): readonly string[] {
  const context = contexts.get(name ?? "");
  if (context && !("machineDir" in context)) return context.publicUrl ? [context.publicUrl] : urlsOf(context, "marathon");
  throw new CommandError("The URL of Marathon is missing, as in: mesolite login https://HOST:8443");
}

/** @param model its scheme is the default for addresses that have none */
function parseUrls(text: string, subject: string, model = "https://"): readonly string[] {
  if (text.includes("@")) throw new CommandError(`${subject} must not contain credentials. Use --user and --password-stdin`);
  return text.split(",").map((address) => {
    const url = address.includes("://") ? address.trim() : `${model.replace(/\/\/.*/, "//")}${address.trim()}`;
    if (!/^https?:\/\//.test(url) || !URL.canParse(url))
      throw new CommandError(`${subject}: expected https://HOST:PORT or http://HOST:PORT, got "${address}"`);
    // The address bar of the web UI ends in /ui/.
    const { origin, pathname } = new URL(url);
    return origin + pathname.replace(/(\/ui)?\/*$/, "");
  });
}

/** Returns the first server that accepts a connection. */
function firstListening(urls: readonly string[]): Promise<string | undefined> {
  const finished = new AbortController();
  const probes = urls.map(async (url) => {
    if (await isListening(url, finished.signal, reachTimeoutMs, url.startsWith("https:") ? userTls({}) : undefined)) return url;
    throw new Error(`no response from ${url}`);
  });
  return Promise.any(probes)
    .catch(() => undefined)
    .finally(() => finished.abort());
}

async function statusOf(url: string, path: string): Promise<number> {
  const { status } = await fetchText(url + path, { deadlineMs: timeoutMs, maxBytes: 1_000_000, maxRedirects: 0 }).catch(
    (error: unknown) => {
      throw new CommandError(`No response from ${url}: ${errorMessage(error)}`);
    },
  );
  if (status >= 500 || status === 429) throw new CommandError(`Cannot log in: ${url}${path} returned ${status}. Try again`);
  return status;
}

/** @param check runs before any prompt, if there will be credentials */
async function readLogin(options: LoginOptions, isRequired: boolean, check: () => void): Promise<Login | undefined> {
  const { principal, secret, token, passwordStdin, isPrincipalTyped } = options;
  if (!isRequired && !passwordStdin && !principal && !token) return undefined;
  check();
  if (passwordStdin) {
    if (!principal) throw new CommandError("--password-stdin requires --user");
    const password = (await readValue("the password", undefined)).toString();
    if (password === "") throw new CommandError("--password-stdin: standard input is empty");
    return { principal, secret: password };
  }
  if ((token && !isPrincipalTyped) || (principal && secret !== undefined)) return loginOf(options, isPrincipalTyped);
  if (!isInteractive())
    throw new CommandError(
      "The cluster requires credentials. Use --user with --password-stdin, or set MESOLITE_PRINCIPAL and MESOLITE_SECRET",
    );
  const name = principal || (await ask("User name: "));
  if (name === "") throw new CommandError("Cancelled.");
  return { principal: name, secret: (await readHidden("Password: ", process.stdin, "Cancelled.")).toString() };
}

interface Found {
  readonly context: Context;
  /** The default name of the context. */
  readonly name: string;
  readonly user?: string;
  readonly cas?: ClusterCas;
}

async function fromClusterApi(url: string, login: Login | undefined): Promise<Found> {
  const client = new ClusterClient({ url: withLogin(url, login), timeoutMs, transport: nodeTransport });
  const { principal, role } = await client.whoami();
  const { clusterId, name, cluster, marathon, publicMarathon, master, zookeeper, ...cas } = await client.addresses();
  const context = { clusterId, cluster, marathon, publicMarathon, master, zookeeper };
  return { context, name, cas, user: `${principal} (${role})` };
}

async function fromMarathon(
  url: string,
  marathon: readonly string[],
  masters: readonly string[] | undefined,
  login: Login | undefined,
): Promise<Found> {
  const info = await marathonAt(withLogin(url, login)).info();
  if (typeof info?.version !== "string") throw notMarathon(url);
  const master = masters ?? [await masterOf(withLogin(url, login))].filter((each) => each !== "");
  return { context: { marathon, master }, name: new URL(url).host };
}

function notMarathon(url: string): CommandError {
  return new CommandError(`${url} is not a Marathon. Use the address of Marathon's web UI, usually on port 8443 or 8080`);
}

async function explainRejection(url: string, request: Promise<Found>): Promise<Found> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.status === 401)
      throw new CommandError(invalidTokenText(url, error.body) ?? `${url} rejected the user name or password`);
    throw error.status === 404 || error.code === "invalidResponse"
      ? notMarathon(url)
      : new CommandError(`Cannot log in to ${url}: ${error.message}`);
  }
}
