/** Finds, reads and copies the state of the old master and Marathon. Nothing here changes that state. */
import { createReadStream, existsSync, readFileSync } from "node:fs";
import { link, mkdir, readdir, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { errorMessage } from "@mesolite/base";
import { inspectStore, nodeDisk, readZkSnapshot } from "@mesolite/coordination";
import { pathOfUri } from "@mesolite/marathon";
import { silentLog, StartError } from "@mesolite/runtime";
import { replaceFile, syncDirectory } from "@mesolite/runtime/replace-file";
import { parseSecretKeys } from "@mesolite/service";
import { type Contents, externalSecurity, type StoreName } from "@mesolite/member-server/parts";
import type { Election } from "./fence.ts";
import type { MachineSurvey } from "./machine/index.ts";

type Daemon = MachineSurvey["daemons"][number];

export function oldDaemon({ daemons }: MachineSurvey, name: Daemon["name"]): Daemon | undefined {
  return daemons.find((daemon) => daemon.name === name);
}

/** Returns a flag's value, or the content of the file that it names with `file://`. */
export function oldValue(daemon: Daemon | undefined, flag: string): string | undefined {
  const text = daemon?.flags[flag];
  return text?.startsWith("file://") ? readFileSync(text.slice("file://".length), "utf8").trim() : text;
}

export function oldPath(daemon: Daemon | undefined, flag: string): string | undefined {
  return daemon?.flags[flag]?.replace(/^file:\/\//, "");
}

/** Returns undefined for a daemon with an embedded store. A missing Marathon is looked for at its default path. */
function zookeeperOf(survey: MachineSurvey, name: StoreName, node: string): Election | undefined {
  const daemon = oldDaemon(survey, name) ?? (name === "marathon" ? oldDaemon(survey, "master") : undefined);
  const masters = oldValue(daemon, daemon?.name === "master" ? "zk" : "master");
  const beside = masters?.match(/^zk:\/\/[^/]+/)?.[0].concat("/marathon");
  const url = name === "master" ? masters : (oldValue(oldDaemon(survey, name), "zk") ?? beside);
  if (!daemon || !url) return undefined;
  const words = Object.entries(daemon.flags).map(([flag, value]) => `--${flag}=${value}`);
  return { address: url.replace(/\/$/, "") + node, security: externalSecurity({ master: words }, silentLog) };
}

export function oldElection(survey: MachineSurvey, name: StoreName): Election | undefined {
  return oldDaemon(survey, name) && zookeeperOf(survey, name, name === "master" ? "" : "/leader");
}

/** @throws StartError */
export async function readOldStore(survey: MachineSurvey, name: StoreName): Promise<Contents> {
  const zookeeper = zookeeperOf(survey, name, name === "master" ? "/registry" : "/state");
  const base = oldPath(oldDaemon(survey, name), name === "master" ? "work_dir" : "data_dir");
  const dir = base && (name === "master" ? join(base, "registry") : base);
  try {
    if (zookeeper) return await readZkSnapshot(zookeeper);
    if (!dir || !existsSync(dir)) return new Map();
    const { contents } = await inspectStore(nodeDisk(), dir);
    if (!contents) throw new Error(`the store in ${dir} is damaged`);
    return contents;
  } catch (error) {
    throw new StartError(`Cannot read the old ${name} state: ${errorMessage(error)}`);
  }
}

/** Returns a file that a Marathon with an embedded store has generated. */
export function generatedFile(survey: MachineSurvey, name: "secret.key" | "backup-passphrase"): Buffer | undefined {
  const dir = oldElection(survey, "marathon") ? undefined : oldPath(oldDaemon(survey, "marathon"), "data_dir");
  return dir !== undefined && existsSync(join(dir, name)) ? readFileSync(join(dir, name)) : undefined;
}

export function oldSecretKey(survey: MachineSurvey): Buffer | undefined {
  const path = oldPath(oldDaemon(survey, "marathon"), "secret_key_file");
  const content = path === undefined ? generatedFile(survey, "secret.key") : readFileSync(path);
  return content && parseSecretKeys(content)[0];
}

export function oldArtifactDir(survey: MachineSurvey): string | undefined {
  const address = oldDaemon(survey, "marathon")?.flags["artifact_store"] ?? "";
  const path = pathOfUri(address.startsWith("/") ? `file://${address}` : address);
  return path.ok && existsSync(path.value) ? path.value : undefined;
}

/** The files in `.content` never change, so hard links can save the time and the space of a copy. */
export async function copyArtifacts(from: string, to: string, mayLink = false): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  const [source, target] = await Promise.all([stat(from), stat(to)]);
  if (source.dev === target.dev && source.ino === target.ino) return;
  for (const entry of await readdir(from, { withFileTypes: true })) {
    const [file, copy] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) await copyArtifacts(file, copy, entry.name === ".content");
    if (!entry.isFile() || entry.name.startsWith(".")) continue;
    await rm(copy, { force: true });
    await (mayLink ? link(file, copy).catch(() => copyWithTimes(file, copy)) : copyWithTimes(file, copy));
  }
  await syncDirectory(to);
}

/** Marathon compares the time of a plain file with that of the upload of the same name. */
async function copyWithTimes(file: string, copy: string): Promise<void> {
  const { atime, mtime } = await stat(file);
  await replaceFile(copy, createReadStream(file), { durability: "content", mode: 0o600 });
  await utimes(copy, atime, mtime);
}
