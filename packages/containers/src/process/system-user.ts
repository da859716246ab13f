/**
 * Numeric ids of a system user. Read from /etc first; `id` is asked for users that only a directory service knows.
 */
import { execFile } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { promisify } from "node:util";
import { err, ok, type Result } from "@mesolite/base";
import { isAccessGroup } from "../sandbox/access-group.ts";
import { throwShortage } from "./shortage.ts";

export interface SystemUser {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  /** Supplementary groups. */
  readonly groups: readonly number[];
}

/**
 * The user that a task's processes switch to.
 * @param switchUser whether `--switch_user` is on and this process may switch
 * @returns undefined: the agent's own
 */
export async function taskUser(name: string | undefined, switchUser: boolean): Promise<Result<SystemUser | undefined>> {
  if (name === undefined || !switchUser) return ok(undefined);
  const found = await findSystemUser(name);
  if (!found.ok) return err(`cannot run as user "${name}": ${found.error}`);
  return ok(found.value.uid === process.getuid?.() ? undefined : found.value);
}

/** The user that owns the sandbox of a Docker container and runs its fetches. The group in `uid:gid` applies only inside the container. */
export function sandboxUser(name: string | undefined, switchUser: boolean): Promise<Result<SystemUser | undefined>> {
  return taskUser(name?.replace(/^(\d+):\d+$/, "$1"), switchUser);
}

/**
 * The user of a Docker container, for the engine. A name means what it means on this machine, because an image could give it any id. Numbers, and
 * names that this machine does not know, are returned unchanged.
 */
export async function engineUser(name: string | undefined): Promise<string | undefined> {
  if (name === undefined || numericUser.test(name)) return name;
  const found = await findSystemUser(name);
  return found.ok ? `${found.value.uid}:${found.value.gid}` : name;
}

/** What a task should be told that names another user than that of an agent which is not root, and so can't switch. */
export async function staysNote(name: string | undefined): Promise<string | undefined> {
  const uid = process.getuid?.();
  if (name === undefined || uid === undefined || uid === 0 || name === String(uid)) return undefined;
  const found = await findSystemUser(name);
  if (found.ok && found.value.uid === uid) return undefined;
  const own = readLines("/etc/passwd").find((fields) => fields[2] === String(uid))?.[0] ?? `uid ${uid}`;
  return `The task requested user "${name}" but runs as the agent's user "${own}": only an agent that runs as root can switch users.`;
}

async function findSystemUser(name: string): Promise<Result<SystemUser>> {
  const passwd = readLines("/etc/passwd").find((fields) => fields[0] === name && name !== ""); // Such a line is an empty one.
  if (passwd) return ok(userFrom(passwd));
  return numericUser.test(name) ? findNumericUser(name) : askId(name);
}

/** `uid` or `uid:gid`. */
const numericUser = /^\d+(:\d+)?$/;
/** Docker's limit. */
const maxId = 2 ** 31 - 1;
/** Debian's `nogroup`, and the kernel's id for "no group". */
const noGroup = 65_534;

/** A number must not be a way around ACLs that forbid `root`, nor a way into a group of this machine such as `disk` or `docker`. */
function findNumericUser(name: string): Result<SystemUser> {
  const [uid = 0, gid] = name.split(":").map(Number);
  if (uid === 0) return err('use "root" instead of user id 0');
  if (Math.max(uid, gid ?? 0) > maxId) return err(`user and group ids must not exceed ${maxId}`);
  const isTaken = (id: number): boolean =>
    id === 0 || isAccessGroup(id) || readLines("/etc/group").some((fields) => fields[2] === String(id));
  const passwd = readLines("/etc/passwd").find((fields) => fields[2] === String(uid));
  const ownGroup = isTaken(uid) ? noGroup : uid;
  const user = passwd ? { ...userFrom(passwd), name } : { name, uid, gid: ownGroup, groups: [ownGroup] };
  if (gid === undefined) return ok(user);
  if (isTaken(gid) && !user.groups.includes(gid)) return err(`user ${uid} is not a member of this machine's group ${gid}`);
  return ok({ ...user, gid, groups: [gid] });
}

function userFrom(passwd: readonly string[]): SystemUser {
  const [name = ""] = passwd;
  const memberOf = readLines("/etc/group").filter((fields) => (fields[3] ?? "").split(",").includes(name));
  const gid = Number(passwd[3]);
  return { name, uid: Number(passwd[2]), gid, groups: [...new Set([gid, ...memberOf.map((fields) => Number(fields[2]))])] };
}

interface Table {
  /** Of the file when it was read: another one is read again. */
  readonly version: string;
  readonly lines: readonly (readonly string[])[];
}

const tables = new Map<string, Table>();

/** Every launch asks, and the files hardly ever change. */
function readLines(file: string): Table["lines"] {
  try {
    const { ino, size, mtimeMs } = statSync(file);
    const version = `${ino} ${size} ${mtimeMs}`;
    const known = tables.get(file);
    if (known?.version === version) return known.lines;
    const lines = readFileSync(file, "utf8")
      .split("\n")
      .map((line) => line.split(":"));
    tables.set(file, { version, lines });
    return lines;
  } catch (error) {
    throwShortage(error);
    return [];
  }
}

async function askId(name: string): Promise<Result<SystemUser>> {
  if (!/^[A-Za-z0-9_][A-Za-z0-9_.@-]*\$?$/.test(name)) return err(`"${name}" is not a valid user name`);
  try {
    const ask = async (flag: string) => (await promisify(execFile)("id", [flag, name], { timeout: 10_000 })).stdout.trim();
    const [uid, gid, groups] = await Promise.all([ask("-u"), ask("-g"), ask("-G")]);
    return ok({ name, uid: Number(uid), gid: Number(gid), groups: groups.split(" ").map(Number) });
  } catch {
    return err(`this machine has no user "${name}"; create it, or give a numeric user id`);
  }
}
