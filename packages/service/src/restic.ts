/** The command line of restic for a backup repository, and restic's errors in plain words. */
import { once } from "node:events";
import { mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { type BackupRepository, oneLine } from "@mesolite/base";
import { bypassesProxy, endpointOf, environmentProxy, proxyTunnel } from "@mesolite/net/proxies";
import { invalidLocationText, parseRepositoryLocation, type RepositoryLocation } from "./backup/repository-location.ts";

type ResticErrorCode =
  | "notInstalled"
  | "invalid"
  | "unreachable"
  | "denied"
  | "missing"
  | "wrongPassphrase"
  | "tooManyKeys"
  | "damaged"
  | "locked"
  | "full"
  | "failed";

export class ResticError extends Error {
  readonly code: ResticErrorCode;
  readonly isRetryable: boolean;

  constructor(code: ResticErrorCode, message: string) {
    super(message);
    this.code = code;
    this.isRetryable = code === "locked";
  }
}

export interface ResticCommand {
  /** The global options, which precede the subcommand. */
  readonly args: readonly string[];
  /** The whole environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Deletes the files that `args` names. */
  close(): Promise<void>;
}

interface CommandOptions {
  /** Without it, restic uses no cache. */
  readonly cacheDir?: string | undefined;
  /** Where to put keys and certificates while restic runs. */
  readonly tempDir?: string | undefined;
  readonly isNew?: boolean | undefined;
}

/** Other variables of a repository are not passed on, because some would make restic run a program. */
const repositoryVariables = /^(AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|DEFAULT_REGION)|RESTIC_KEY_HINT)$/;
const inheritedVariables = /^(PATH|HOME|TMPDIR|SSL_CERT_(FILE|DIR)|(HTTPS?|NO)_PROXY)$/i;
const connectTimeoutSeconds = 8;

/**
 * Prepares any number of restic runs. The variables `CA_CERTIFICATE`, `SSH_KEY` and `SSH_HOST_KEY` of the repository become files.
 * @throws ResticError, also if the repository is out of reach, which restic itself would retry for minutes
 */
export async function resticCommand(repository: BackupRepository, options: CommandOptions = {}): Promise<ResticCommand> {
  const { environment } = repository;
  const location = parseRepositoryLocation(repository.location);
  if (!location) throw new ResticError("invalid", invalidLocationText(repository.location));
  const isHttp = location.kind === "s3" || location.kind === "rest";
  const env = {
    ...matching(process.env, inheritedVariables),
    ...matching(environment, repositoryVariables),
    // restic understands fewer forms of `no_proxy`.
    ...(isHttp && bypassesProxy(serverUrl(repository)) && { NO_PROXY: "*", no_proxy: "*" }),
    RESTIC_REPOSITORY: location.kind === "rest" ? withLogin(repository) : repository.location,
    RESTIC_PASSWORD: repository.passphrase,
  };
  if (isHttp) await checkServer(repository);
  if (location.kind === "directory" && !options.isNew)
    await stat(join(repository.location, "config")).catch((error: Error) => {
      throw resticError(repository, `unable to open config file: ${error.message}`);
    });
  let directory: string | undefined;
  const close = async (): Promise<void> =>
    directory === undefined ? undefined : rm(directory, { recursive: true, force: true });
  const file = async (name: string, content: string): Promise<string> => {
    directory ??= await mkdtemp(join(options.tempDir ?? tmpdir(), "mesolite-restic-"));
    await writeFile(join(directory, name), `${content.trim()}\n`, { mode: 0o600 });
    return join(directory, name);
  };
  try {
    const args = [options.cacheDir === undefined ? "--no-cache" : `--cache-dir=${options.cacheDir}`];
    const ca = environment["CA_CERTIFICATE"];
    if (isHttp && ca) args.push(`--cacert=${await file("ca.pem", ca)}`);
    if (location.kind === "sftp") {
      const quoted = (await sshOptions(location, environment, file)).map((option) => `'${option}'`);
      args.push(`--option=sftp.command=ssh ${quoted.join(" ")} ${location.host} -s sftp`);
    }
    return { args, env, close };
  } catch (error) {
    await close();
    throw error;
  }
}

function matching(variables: Readonly<Record<string, string | undefined>>, names: RegExp): Record<string, string> {
  return Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) => (value && names.test(name) ? [[name, value]] : [])),
  );
}

/** Before version 0.16, restic reads the login of a REST server only from the URL. */
function withLogin({ location, environment: { REST_USER: user, REST_PASSWORD: password = "" } }: BackupRepository): string {
  return user ? location.replace("://", `://${encodeURIComponent(user)}:${encodeURIComponent(password)}@`) : location;
}

/** For an S3 or a REST repository. */
export function serverUrl(repository: BackupRepository): URL {
  const url = repository.location.replace(/^\w+:(https?:\/\/)?/, (_, scheme: string = "https://") => scheme);
  if (!URL.canParse(url)) throw unreachableRepository(repository, "its host name is invalid");
  return new URL(url);
}

export async function checkServer(repository: BackupRepository): Promise<void> {
  const { location, environment } = repository;
  // Without both, restic would request the machine's own credentials from the cloud's metadata service.
  if (location.startsWith("s3:") && !(environment["AWS_ACCESS_KEY_ID"] && environment["AWS_SECRET_ACCESS_KEY"]))
    throw new ResticError("invalid", "An S3 repository needs backup.s3_access_key and backup.s3_secret_key");
  const [url, signal] = [serverUrl(repository), AbortSignal.timeout(connectTimeoutSeconds * 1_000)];
  const variables = bypassesProxy(url)
    ? {}
    : matching(process.env, url.protocol === "https:" ? /^HTTPS_PROXY$/i : /^HTTP_PROXY$/i);
  const proxy = environmentProxy(url, variables);
  if (!proxy && Object.keys(variables).length > 0) return; // Only restic can use this proxy, for example with SOCKS.
  if (proxy && url.protocol === "https:")
    return proxyTunnel(proxy, url, signal).then(
      (tunnel) => void tunnel.destroy(),
      ({ message, proxyStatus }: Error & { readonly proxyStatus?: number }) => {
        // A proxy may allow only the bucket's own host name.
        if (proxyStatus !== 403) throw unreachableRepository(repository, message);
      },
    );
  const socket = connect(endpointOf(proxy ?? url));
  try {
    await once(socket, "connect", { signal });
  } catch (error) {
    const { name, message, code } = error as NodeJS.ErrnoException;
    throw unreachableRepository(repository, name === "AbortError" ? "the connection timed out" : message || String(code));
  } finally {
    socket.destroy();
  }
}

/** Without a key or a host key, ssh uses those of the daemon's user. It never accepts an unknown host. */
export async function sshOptions(
  { port, user }: Extract<RepositoryLocation, { kind: "sftp" }>,
  { SSH_KEY: key, SSH_HOST_KEY: hostKey }: BackupRepository["environment"],
  file: (name: string, content: string) => Promise<string>,
): Promise<readonly string[]> {
  const options = [
    "BatchMode=yes",
    "StrictHostKeyChecking=yes",
    `ConnectTimeout=${connectTimeoutSeconds}`,
    "ServerAliveInterval=15",
  ];
  if (key) options.push("IdentitiesOnly=yes", `IdentityFile=${await file("key", key)}`);
  if (hostKey) {
    const known = (hostKey.match(/\S+ AAAA\S+/g) ?? []).map((one) => `* ${one}`).join("\n");
    options.push("GlobalKnownHostsFile=/dev/null", `UserKnownHostsFile=${await file("known_hosts", known)}`);
  }
  if (port !== undefined) options.push(`Port=${port}`);
  if (user !== undefined) options.push(`User=${user}`);
  return options.map((option) => `-o${option}`);
}

export function unreachableRepository({ location }: BackupRepository, reason: string): ResticError {
  return new ResticError("unreachable", `Cannot reach the backup repository ${location} from ${hostname()}: ${reason}`);
}

export function damagedRepository({ location }: BackupRepository, reason: string): ResticError {
  return new ResticError("damaged", `The backup repository ${location} is damaged: ${reason}`);
}

/** restic quotes the URL of a REST server with its login. */
export function withoutLogins(output: string): string {
  return output.replaceAll(/(?<=https?:\/\/)[^\s/]*@/g, "");
}

/** @param output restic's standard error, or the message of the failure to start it */
export function resticError(repository: BackupRepository, output: string): ResticError {
  const lines = withoutLogins(output)
    .split("\n")
    .filter((line) => /^\S/.test(line) && !/^(github\.com|golang\.org|main\.|runtime\.)/.test(line));
  const find = (pattern: RegExp): string | undefined => lines.find((line) => pattern.test(line));
  const brief = (line: string): string =>
    oneLine(line.replace(/^(Fatal: |subprocess ssh: |unable to open config file: )+/, ""), 300);
  const name = `backup repository ${repository.location}`;
  if (find(/spawn \S*restic ENOENT|restic: (command )?not found|execute restic: No such/))
    return new ResticError("notInstalled", `restic is not installed on ${hostname()}. Run there: sudo apt install restic`);
  if (find(/"ssh": executable file not found/))
    return new ResticError("notInstalled", `ssh is not installed on ${hostname()}. Run there: sudo apt install openssh-client`);
  if (find(/wrong password|no key found/))
    return new ResticError("wrongPassphrase", `The passphrase of the ${name} is wrong. Check backup.passphrase`);
  if (find(/maximum number of keys/)) return new ResticError("tooManyKeys", `The ${name} has more keys than restic tries`);
  const lock = find(/already locked/);
  if (lock) return new ResticError("locked", `The ${name} is in use: ${brief(lock)}`);
  const full = find(/no space left|quota ?exceeded|storage ?full/i);
  if (full) return new ResticError("full", `The disk is full: ${brief(full)}`);
  if (find(/Host key verification failed/))
    return new ResticError("denied", `The SSH host key of the ${name} is unknown or has changed. Set backup.ssh_host_key`);
  if (find(/Permission denied \(/)) return new ResticError("denied", `The ${name} rejected the SSH login. Check backup.ssh_key`);
  const certificate = find(/x509: /)?.replace(/.*x509: /, "");
  if (certificate)
    return new ResticError(
      "denied",
      `The certificate of the ${name} is not trusted: ${brief(certificate)}. For a private CA, set backup.ca_certificate`,
    );
  if (repository.location.startsWith("rest:") && find(/401 Unauthorized|403 Forbidden/))
    return new ResticError("denied", `The ${name} denied access. Check backup.rest_user and backup.rest_password`);
  if (find(/Access Denied|access key ID|signature we calculated|403 Forbidden/i))
    return new ResticError("denied", `The ${name} denied access. Check backup.s3_access_key and backup.s3_secret_key`);
  const network =
    find(/dial tcp|connection (refused|reset|lost|timed out)|(i\/o|handshake) timeout|ssh: connect to|resolve hostname/i) ??
    find(/unable to start the sftp session/);
  if (network) return unreachableRepository(repository, brief(network));
  if (find(/unable to open config file.*(no such file|does not exist)/i)) {
    const hint = repository.location.startsWith("/")
      ? ` on ${hostname()}. A directory must be shared by all machines, for example over NFS. Mount it there, or use an s3: or sftp: repository`
      : "";
    return new ResticError("missing", `The ${name} does not exist${hint}`);
  }
  const damage = find(
    /invalid data returned|verification failed|not found in (repository|index)|blob <\S+> not found|Unknown blob|(Load|ReadFull)\(<data.*(no such file|not exist|unexpected EOF|too short)/,
  );
  if (damage) return damagedRepository(repository, brief(damage));
  return new ResticError("failed", `restic failed with the ${name}: ${brief(find(/^Fatal/) ?? lines.at(-1) ?? "no output")}`);
}
