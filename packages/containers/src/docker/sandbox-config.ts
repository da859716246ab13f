/**
 * The credentials that a task brings along, as Marathon's documentation has it: a URI unpacks `.docker/config.json`, or `.dockercfg` of
 * older Dockers, into the sandbox, where Mesos's `docker pull` finds it because its HOME is the sandbox.
 */
import { closeSync, constants, fstatSync, openSync, readFileSync, readlinkSync, realpathSync } from "node:fs";
import { throwShortage } from "../process/shortage.ts";
import type { SystemUser } from "../process/system-user.ts";
import { type DockerConfig, parseDockerConfig } from "./registry-auth.ts";

/** Docker's own files have some hundred bytes for each registry. */
const maxBytes = 1024 * 1024;

/** What a sandbox says about registries. */
export interface SandboxConfig {
  readonly config?: DockerConfig;
  /** Why a file that is there is not used: for the message of a pull that fails. */
  readonly trouble?: string;
}

/** @param user whose task it is: only a file of its own counts, for the agent may read what that user may not */
export function readSandboxConfig(directory: string, user: SystemUser | undefined): SandboxConfig {
  return readConfig(directory, "in the sandbox", user?.uid);
}

/** What `docker login` left on this machine for the agent's own user: Mesos's `docker pull` finds it, too. Read anew at every pull. */
export function readHomeConfig(home: string | undefined = process.env["HOME"]): SandboxConfig {
  return home === undefined || home === "" ? {} : readConfig(home, "of the agent's user", undefined);
}

function readConfig(directory: string, whose: string, uid: number | undefined): SandboxConfig {
  return readOne(directory, ".docker/config.json", whose, uid) ?? readOne(directory, ".dockercfg", whose, uid) ?? {};
}

/** Undefined: there is no such file. */
function readOne(directory: string, name: string, whose: string, uid: number | undefined): SandboxConfig | undefined {
  try {
    const text = readOwn(directory, name, uid ?? process.getuid?.());
    return text === undefined ? undefined : { config: parseDockerConfig(text) };
  } catch (error) {
    return { trouble: `${name} ${whose} was ignored: ${(error as Error).message}` };
  }
}

/** @throws with the reason why the file must not be used */
function readOwn(directory: string, name: string, uid: number | undefined): string | undefined {
  const fd = openIfThere(`${directory}/${name}`);
  if (fd === undefined) return undefined;
  try {
    const stat = fstatSync(fd);
    // Asked of the open file: a directory above it may be a link, too.
    if (readlinkSync(`/proc/self/fd/${fd}`) !== `${realpathSync(directory)}/${name}`)
      throw new Error("its path contains a symbolic link");
    if (!stat.isFile()) throw new Error("it is not a file");
    if (stat.uid !== uid) throw new Error("it does not belong to the task's user");
    if (stat.size > maxBytes) throw new Error(`it is larger than ${maxBytes} bytes`);
    return readFileSync(fd, "utf8");
  } finally {
    closeSync(fd);
  }
}

function openIfThere(path: string): number | undefined {
  try {
    return openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (error) {
    throwShortage(error);
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    throw error;
  }
}
