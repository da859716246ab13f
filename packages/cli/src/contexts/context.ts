import { type Login, loginByToken } from "../cluster/credentials.ts";

/** The addresses of a cluster, and the credentials for it. The URLs contain no credentials. */
export interface Context {
  readonly marathon: readonly string[];
  readonly master: readonly string[];
  /** The URLs of the cluster API. This field and the next two exist only for a cluster from `mesolite init`. */
  readonly cluster?: readonly string[] | undefined;
  readonly clusterId?: string | undefined;
  readonly zookeeper?: string | undefined;
  /** The URL given to `login`, if the cluster's own addresses were unreachable, as behind a load balancer. */
  readonly loginUrl?: string | undefined;
  /** The CA certificates in PEM format. If absent, the system's CAs are trusted. */
  readonly ca?: string | undefined;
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

export function isBuiltIn(name: string): boolean {
  return name === localName || name === machineName;
}

export function loginOfContext({ principal, secret, token }: Context): Login | undefined {
  if (token !== undefined) return loginByToken(token);
  return principal !== undefined && secret !== undefined ? { principal, secret } : undefined;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

const textFields = ["clusterId", "zookeeper", "ca", "principal", "secret", "token"];

/** Returns why `value` is not a `Context`, or undefined if it is one. The text never quotes a value. */
export function contextProblem(value: unknown): string | undefined {
  if (!isObject(value)) return "expected an object";
  const { marathon, master, cluster = [], loginUrl } = value;
  for (const [name, urls] of Object.entries({ marathon, master, cluster }))
    if (!Array.isArray(urls) || !urls.every(isServerUrl)) return `"${name}" must be a list of http:// or https:// URLs`;
  if ((marathon as readonly string[]).length === 0) return `"marathon" must not be empty`;
  if (loginUrl !== undefined && !isServerUrl(loginUrl)) return `"loginUrl" must be an http:// or https:// URL`;
  const invalid = textFields.find((name) => value[name] !== undefined && typeof value[name] !== "string");
  return invalid && `"${invalid}" must be a string`;
}

function isServerUrl(url: unknown): boolean {
  return typeof url === "string" && /^https?:\/\/[^@\s]+$/.test(url) && URL.canParse(url);
}
