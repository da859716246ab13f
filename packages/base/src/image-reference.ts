/** The parts of an image's name, and the secrets that hold the logins for registries. */

export interface ImageReference {
  /** The shortest form: `nginx` for `docker.io/library/nginx`. */
  readonly repository: string;
  readonly registry: string;
  readonly tag: string;
  readonly digest: string | undefined;
}

export function parseImageReference(image: string): ImageReference {
  const [name = "", digest] = image.split("@");
  const colon = name.lastIndexOf(":");
  const [path, tag] = colon > name.lastIndexOf("/") ? [name.slice(0, colon), name.slice(colon + 1)] : [name, "latest"];
  const first = path.slice(0, Math.max(0, path.indexOf("/")));
  const host = first === "localhost" || /[.:A-Z]/.test(first) ? first : undefined;
  const registry = host === undefined ? dockerHub : canonicalHost(host);
  const rest = host === undefined ? path : path.slice(host.length + 1);
  return { repository: registry === dockerHub ? rest.replace(/^library\//, "") : path, registry, tag, digest };
}

export const dockerHub = "docker.io";

function canonicalHost(host: string): string {
  return host.toLowerCase().replace(/^(index|registry-1)\.docker\.io$/, dockerHub);
}

/** Returns `HOST[:PORT]` for a host or URL, or undefined if no image's name can start with it. */
export function registryHostOf(address: string): string | undefined {
  const host = /^(?:https?:\/\/)?([a-z0-9][a-z0-9.-]*(?::\d{1,5})?)(?:\/|$)/i.exec(address)?.[1];
  return host !== undefined && (host === "localhost" || /[.:]/.test(host)) ? canonicalHost(host) : undefined;
}

export interface RegistryLogin {
  /** The ID of a group. The root's logins are for the apps outside all teams. */
  readonly group: string;
  readonly registry: string;
}

export function registrySecretName({ group, registry }: RegistryLogin): string {
  return [...group.split("/").filter(Boolean), "_registries", registry.replace(":", "_")].join("/");
}

/** Returns undefined for an ordinary secret. */
export function registryLoginOf(secretName: string): RegistryLogin | undefined {
  const [, group = "", host] = /^(?:(.*)\/)?_registries\/([^/]+)$/.exec(secretName) ?? [];
  return host === undefined ? undefined : { group: `/${group}`, registry: host.replace("_", ":") };
}

/** Returns a Docker configuration, as for `pullConfig`. */
export function registrySecretValue(registry: string, username: string, password: string): string {
  return JSON.stringify({ auths: { [registry]: { username, password } } });
}

/** Returns undefined unless the host is a private registry of Amazon ECR. */
export function ecrRegistryOf(host: string): { readonly region: string; readonly api: string } | undefined {
  const pattern = /^\d{12}\.dkr[.-]ecr(-fips)?\.([a-z\d-]+)\.(amazonaws\.com(?:\.cn)?|on\.aws)(?::443)?$/;
  const [, fips = "", region, domain] = pattern.exec(host) ?? [];
  if (region === undefined) return undefined;
  const api = domain === "on.aws" ? `ecr${fips}.${region}.api.aws` : `${fips ? "ecr-fips" : "api.ecr"}.${region}.${domain}`;
  return { region, api: `https://${api}/` };
}

/** Recognizes the short-lived passwords that the cloud providers' tools print, by their fixed user names. Returns what to use instead. */
export function expiringLoginProblem(host: string, username: string | undefined): string | undefined {
  if (username === "AWS" && ecrRegistryOf(host))
    return "this password expires after 12 hours. Log in with an access key instead: its ID is the user name, and its secret the password";
  if (username === "oauth2accesstoken" && /(^|\.)(gcr\.io|pkg\.dev)$/.test(host))
    return "this password expires after an hour. Log in as _json_key instead, with the key file of a service account as the password";
  if (username === "00000000-0000-0000-0000-000000000000" && host.endsWith(".azurecr.io"))
    return "this password expires after 3 hours. Log in with a service principal or a token of the registry instead";
  return undefined;
}
