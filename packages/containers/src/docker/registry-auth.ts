/** Credentials for registries, from a Docker configuration: `--docker_config`, or a file that a task brings (sandbox-config.ts). */

export interface DockerConfig {
  readonly auths?: Readonly<
    Record<
      string,
      { readonly auth?: string; readonly username?: string; readonly password?: string; readonly identitytoken?: string }
    >
  >;
  /** Names of programs that keep credentials. They are not asked: whoever waits for a pull is told so. */
  readonly credsStore?: string;
  readonly credHelpers?: Readonly<Record<string, string>>;
}

/**
 * Reads a Docker configuration of either age: with the credentials in `auths`, or, as in `.dockercfg`, with nothing but them.
 * @throws with what is wrong; never quotes the text, which holds credentials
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

/** Whether credentials for some registry lie where only the Docker command would look. */
export function namesHelpers({ credsStore, credHelpers }: DockerConfig): boolean {
  return Boolean(credsStore) || Object.keys(credHelpers ?? {}).length > 0;
}

/** The value of the X-Registry-Auth header for `registry`; undefined: none is known. */
export function registryAuth(config: DockerConfig | undefined, registry: string): string | undefined {
  for (const [serveraddress, entry] of Object.entries(config?.auths ?? {})) {
    const login = hostOf(serveraddress) === hostOf(registry) ? loginOf(entry) : undefined;
    if (!login) continue;
    // Go's URL encoding, which wants the padding that Node leaves away.
    return Buffer.from(JSON.stringify({ ...login, serveraddress }))
      .toString("base64")
      .replaceAll("+", "-")
      .replaceAll("/", "_");
  }
  return undefined;
}

/** Undefined: the entry holds nothing, as those that `docker login` leaves beside a credential store. A stranger wrote it. */
function loginOf(entry: unknown): Readonly<Record<string, string>> | undefined {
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

/** Keys are written with and without a scheme and a path, and Docker Hub has several names. */
function hostOf(registry: string): string {
  const host = registry.replace(/^https?:\/\//, "").replace(/\/.*$/, "");
  return namesOfDockerHub.has(host) ? "index.docker.io" : host;
}
