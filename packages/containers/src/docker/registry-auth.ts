/**
 * Registry credentials from a Docker configuration file: either `--docker_config` or a file in the task's sandbox
 * (sandbox-config.ts).
 */

export interface DockerConfig {
  readonly auths?: Readonly<
    Record<
      string,
      { readonly auth?: string; readonly username?: string; readonly password?: string; readonly identitytoken?: string }
    >
  >;
  /**
   * Credential helpers are not supported. This field and `credHelpers` are read only to explain that limitation in the error
   * message of a failed pull.
   */
  readonly credsStore?: string;
  readonly credHelpers?: Readonly<Record<string, string>>;
}

/**
 * Parses a Docker configuration, either with the credentials under `auths` or in the legacy `.dockercfg` format, which has them
 * at the top level.
 * @throws an error that describes the problem but never quotes the text, which contains credentials
 */
export function parseDockerConfig(text: string): DockerConfig {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new Error("it is not valid JSON");
  }
  if (!isObject(value)) throw new Error("it is not a JSON object");
  const { auths } = value as { auths?: unknown };
  if (auths !== undefined && !isObject(auths)) throw new Error('"auths" is not an object');
  const entries = Object.values(value);
  const isOld =
    auths === undefined && entries.length > 0 && entries.every((one) => isObject(one) && ("auth" in one || "username" in one));
  return isOld ? { auths: value as NonNullable<DockerConfig["auths"]> } : value;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether the configuration uses credential helpers, which only the Docker CLI can call. */
export function usesCredentialHelpers({ credsStore, credHelpers }: DockerConfig): boolean {
  return Boolean(credsStore) || Object.keys(credHelpers ?? {}).length > 0;
}

/** The content of the X-Registry-Auth header. */
export type RegistryLogin = Readonly<Partial<Record<"username" | "password" | "identitytoken" | "serveraddress", string>>>;

/** Returns undefined if there are no credentials for `registry`. */
export function registryLogin(config: DockerConfig | undefined, registry: string): RegistryLogin | undefined {
  for (const [serveraddress, entry] of Object.entries(config?.auths ?? {})) {
    const login = hostOf(serveraddress) === hostOf(registry) ? loginOf(entry) : undefined;
    if (login) return { ...login, serveraddress };
  }
  return undefined;
}

export function authHeader(login: RegistryLogin): string {
  // Go's base64 URL encoding requires the padding that Node's "base64url" omits.
  return Buffer.from(JSON.stringify(login)).toString("base64").replaceAll("+", "-").replaceAll("/", "_");
}

/** Returns the X-Registry-Auth header for `registry`, or undefined if there are no credentials for it. */
export function registryAuth(config: DockerConfig | undefined, registry: string): string | undefined {
  const login = registryLogin(config, registry);
  return login && authHeader(login);
}

/**
 * Returns undefined for an entry without credentials, which `docker login` writes when it uses a credential store. The entry is
 * untrusted input.
 */
function loginOf(entry: unknown): RegistryLogin | undefined {
  const { auth, username, password, identitytoken } = (entry ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof identitytoken === "string" && identitytoken !== "") return { identitytoken };
  if (typeof auth === "string" && auth !== "") {
    const text = Buffer.from(auth, "base64").toString("utf8").replace(/\0+$/, "");
    const colon = text.indexOf(":");
    return colon < 0 ? undefined : { username: text.slice(0, colon), password: text.slice(colon + 1) };
  }
  if (typeof username !== "string" || username === "") return undefined;
  return { username, password: typeof password === "string" ? password : "" };
}

const namesOfDockerHub = new Set(["docker.io", "registry-1.docker.io", "index.docker.io"]);

/** Normalizes a registry key. Keys may include a scheme and a path, and Docker Hub has several names. */
function hostOf(registry: string): string {
  const host = registry.replace(/^https?:\/\//, "").replace(/\/.*$/, "");
  return namesOfDockerHub.has(host) ? "index.docker.io" : host;
}
