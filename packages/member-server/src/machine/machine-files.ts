/** Reads and writes the files in a machine's directory. */
import { randomUUID } from "node:crypto";
import { constants, fchmod, fchown } from "node:fs";
import { chmod, type FileHandle, mkdir, open, readFile, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { type AnySchema, clusterKeysSchema, machineSchema } from "@mesolite/api";
import { array, boolean, enumOf, integer, literal, object, record, string } from "@mesolite/api/schema";
import { errorMessage, parseJsonText, type Result } from "@mesolite/base";
import { daemonUids } from "@mesolite/base/daemons";
import { type DiskLock, LockHeldError, nodeDisk } from "@mesolite/coordination";
import { validate } from "@mesolite/membership";
import { makeDirectory, StartError } from "@mesolite/runtime";
import { replaceFile } from "@mesolite/runtime/replace-file";
import { cachedReader } from "./cached-reader.ts";
import type { Layout } from "./layout.ts";
import type { ClusterKeys, MachineConfig } from "./machine-config.ts";

const { id, name, role, ip, ports, zookeeperId, joinedAtMs } = machineSchema.fields;
const configSchema = object({
  format: literal(1),
  id,
  name,
  role,
  ip,
  ports,
  zookeeperId,
  joinedAtMs,
  clusterId: string(),
  secret: string(),
  rotated: object({
    stage: integer(),
    caSha256: string(),
    caHashes: array(string()),
    otherSecrets: array(string()),
    salt: string(),
  }).optional(),
  supervisor: enumOf(["systemd", "foreground"]),
  flags: record(array(string())),
  flagsRevision: integer().optional(),
  initSettings: record(string()).optional(),
  isRemoved: boolean().optional(),
});

/** Creates the machine's directory, and the subdirectories that only its owner can read. */
export async function makeMachineDirectories(layout: Layout): Promise<void> {
  makeDirectory(layout.dir);
  makeDirectory(layout.logs);
  // The logs name the tasks of all teams. The directory's group stays, for a log shipper.
  await chmod(layout.logs, (await stat(layout.logs)).mode & 0o7770);
  for (const directory of [dirname(layout.machine), dirname(layout.credential)]) {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await chmod(directory, 0o700);
  }
}

/**
 * Replaces a file atomically and durably. By default, only the owner can read it. In the directory of a daemon that has
 * its own user ID, that daemon becomes the owner.
 */
export async function writeFileAtomically(path: string, content: string | Uint8Array, mode = 0o600): Promise<void> {
  const uid = await daemonUidFor(path);
  await replaceFile(path, content, {
    durability: "full",
    mode,
    draft: `${path}.${randomUUID()}.draft`,
    isExclusive: true,
    async prepare(_, descriptor) {
      await promisify(fchmod)(descriptor, mode); // The umask may have removed permissions.
      if (uid !== undefined) await promisify(fchown)(descriptor, uid, uid);
    },
  });
}

/** Leaves a file alone if it already has the content, so that no daemon reloads it needlessly. */
export async function writeIfChanged(path: string, content: string | Uint8Array, mode?: number): Promise<void> {
  const isShared = (await daemonUidFor(path)) !== undefined;
  const before = await (isShared ? readRegularFile(path).catch(() => undefined) : nodeDisk().readFile(path));
  if (before === undefined || !Buffer.from(content).equals(before)) await writeFileAtomically(path, content, mode);
}

/** The group of a directory shows which daemon its files are for. */
async function daemonUidFor(path: string): Promise<number | undefined> {
  const { gid } = await stat(dirname(path));
  return Object.values(daemonUids).find((id) => id === gid);
}

/** Opens a file that a daemon without root could have replaced with a link or a pipe. */
export async function openRegularFile(path: string, flags = constants.O_RDONLY): Promise<FileHandle> {
  const file = await open(path, flags | constants.O_NOFOLLOW | constants.O_NONBLOCK).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ELOOP") throw error;
  });
  if (file && (await file.stat()).isFile()) return file;
  await file?.close();
  throw new Error(`${path} is not a regular file. Remove or replace it`);
}

const maxReadBytes = 16 * 2 ** 20;

/** Reads a small file with `openRegularFile`. */
export const readRegularFile: (path: string) => Promise<Buffer> = cachedReader(readUncached);

async function readUncached(path: string): Promise<Buffer> {
  const file = await openRegularFile(path);
  try {
    if ((await file.stat()).size > maxReadBytes) throw new Error(`${path} is too large. Remove or replace it`);
    return await file.readFile();
  } finally {
    await file.close();
  }
}

export function writeJson(path: string, value: unknown): Promise<void> {
  return writeIfChanged(path, `${JSON.stringify(value)}\n`);
}

export async function readTextIfExists(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new StartError(`Cannot read ${path}: ${errorMessage(error)}`);
  }
}

/**
 * @returns undefined if the file does not exist
 * @throws StartError if the file is unreadable or invalid
 */
export async function readJsonFile<T>(path: string, check: (value: unknown) => Result<T>): Promise<T | undefined> {
  const text = await readTextIfExists(path);
  if (text === undefined) return undefined;
  const parsed = parseJsonText(text, { isSecret: true });
  const checked = parsed.ok ? check(parsed.value) : parsed;
  if (!checked.ok) throw new StartError(`${path} is damaged, or is from a newer version of Mesolite: ${checked.error}`);
  return checked.value;
}

/** @returns undefined if neither `init` nor `join` has finished in this directory */
export function readMachineConfig(layout: Layout): Promise<MachineConfig | undefined> {
  return readJsonFile(layout.machine, checkerOf<MachineConfig>(configSchema));
}

export function writeMachineConfig(layout: Layout, config: MachineConfig): Promise<void> {
  return writeJson(layout.machine, config);
}

export function readClusterKeys(layout: Layout): Promise<ClusterKeys | undefined> {
  return readJsonFile(layout.clusterKeys, checkerOf<ClusterKeys>(clusterKeysSchema));
}

function checkerOf<T>(schema: AnySchema): (value: unknown) => Result<T> {
  return (value) => validate(schema, value) as Result<T>;
}

/** @throws StartError if the content is undefined, because a machine that is set up must have the file */
export function required<T>(path: string, content: T | undefined): T {
  if (content === undefined) throw new StartError(`${path} is missing. Restore the file from a copy of this machine's disk`);
  return content;
}

/**
 * @param problem the error message if the lock is held
 * @throws StartError `directoryInUse`
 */
export async function lockDirectory(directory: string, problem: string): Promise<DiskLock> {
  try {
    return await nodeDisk().lock(directory);
  } catch (error) {
    if (error instanceof LockHeldError) throw new StartError(`${problem} (process ${error.pid})`, 1, "directoryInUse");
    throw error;
  }
}
