/**
 * Implements --no-strict. A damaged checkpoint is replaced by one that has only the agent's ID, reservations and volumes. The agent
 * then kills its containers as orphans before it registers, so a volume is free before a framework can use it again.
 */
import { existsSync } from "node:fs";
import { mkdir, readdir, readlink, rename } from "node:fs/promises";
import { basename } from "node:path";
import { agentInfoKey, restorableIdentity } from "@mesolite/agent";
import { type InspectedStore, inspectStore, nodeDisk, openEmbeddedStore } from "@mesolite/coordination";
import { AgentInfo } from "@mesolite/wire";
import { agentDirectories } from "./agent-directories.ts";
import { readIdentityCopy, revisionOf, revisionPut, writeIdentityCopy } from "./identity-copy.ts";

/**
 * Call this before the store is opened, because opening truncates a damaged log. An interrupted repair is repeated at the next start.
 * @returns the directory with the damaged files, or undefined if the checkpoint is intact
 */
export async function repairCheckpoint(workDir: string, info: AgentInfo): Promise<string | undefined> {
  const [disk, dir] = [nodeDisk(), `${workDir}/meta`];
  await disk.makeDir(dir);
  const copy = await readIdentityCopy(workDir);
  const found = await inspectStore(disk, dir);
  const lostId = copy ? undefined : await lostAgentId(workDir, found);
  if (lostId === undefined && found.contents && revisionOf(found.contents) >= revisionOf(copy)) return undefined;

  const isCopyNewer = revisionOf(copy) >= revisionOf(found.records);
  const records = new Map(isCopyNewer ? [...found.records, ...(copy ?? [])] : [...(copy ?? []), ...found.records]);
  if (lostId !== undefined) records.set(agentInfoKey, AgentInfo.encode({ ...info, id: { value: lostId } }));
  const puts = [...restorableIdentity(records), revisionPut(revisionOf(records) + 1)];
  const time = new Date().toISOString();
  const aside = `${workDir}/damaged-checkpoints/${time}`;
  const lock = await disk.lock(dir);
  try {
    await writeIdentityCopy(workDir, puts);
    await mkdir(aside, { recursive: true, mode: 0o700 });
    for (const name of found.files) await rename(`${dir}/${name}`, `${aside}/${name}`);
    // The records of the sandboxes are lost. Under another name, they are garbage-collected like those of a former agent.
    const stored = records.get(agentInfoKey);
    const sandboxes = stored && `${workDir}/slaves/${AgentInfo.decode(stored).id?.value}`;
    if (sandboxes && existsSync(sandboxes)) await rename(sandboxes, `${sandboxes}${setAsideInfix}${time}`);
  } finally {
    await lock.release();
  }
  const store = await openEmbeddedStore({ disk, dir });
  try {
    await store.commit(puts);
  } finally {
    await store.close();
  }
  return aside;
}

const setAsideInfix = ".before-";

/** Returns the ID that the directories show, if the store has lost it rather than deleted it. Earlier releases kept no copy. */
async function lostAgentId(workDir: string, { files, records, contents }: InspectedStore): Promise<string | undefined> {
  const mayBeDeleted = contents !== undefined && files.some((name) => name.endsWith(".snapshot"));
  if (records.has(agentInfoKey) || mayBeDeleted) return undefined;
  if (existsSync(`${workDir}/meta/slaves`)) {
    const target = await readlink(`${workDir}/meta/slaves/latest`).catch(() => undefined);
    return target?.includes("/") ? undefined : target; // An Apache Mesos agent links to an absolute path.
  }
  const newest = (await agentDirectories(workDir)).toSorted((a, b) => b.modifiedAtMs - a.modifiedAtMs)[0];
  return newest && basename(newest.path).split(setAsideInfix)[0];
}

/** Lists the directories of the volumes on the root disk, as ROLE/ID. */
export async function volumeDirectories(workDir: string): Promise<readonly string[]> {
  const list = (path: string): Promise<string[]> => readdir(`${workDir}/volumes/roles/${path}`).catch(() => []);
  const found: string[] = [];
  for (const role of await list("")) for (const id of await list(role)) found.push(`${role}/${id}`);
  return found;
}
