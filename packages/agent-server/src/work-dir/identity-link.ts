import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, symlinkSync } from "node:fs";

/**
 * Mesos keeps who an agent is behind the link `<work_dir>/meta/slaves/latest`, and whoever removes that link makes a new agent of it:
 * playbooks do so for changed attributes. Here the store knows who the agent is; the link, beside a directory of the agent's name, tells
 * what its operator wants.
 */
function parentOf(workDir: string): string {
  return `${workDir}/meta/slaves`;
}

/** The link was there, and somebody removed it. */
export function isIdentityRemoved(workDir: string): boolean {
  const names = namesIn(parentOf(workDir));
  return names.length > 0 && !names.includes("latest");
}

/** @throws the system's error when the link can't be made */
export function showIdentity(workDir: string, agentId: string): void {
  const parent = parentOf(workDir);
  mkdirSync(parent, { recursive: true });
  const others = namesIn(parent).filter((name) => name !== agentId && name !== "latest");
  for (const name of others) removeIfEmpty(`${parent}/${name}`);
  // The link comes before its directory, which alone would say that the link was removed.
  const made = `${parent}/latest.new`;
  rmSync(made, { force: true });
  symlinkSync(agentId, made);
  renameSync(made, `${parent}/latest`);
  mkdirSync(`${parent}/${agentId}`, { recursive: true });
}

/** Ours are. In one of Mesos's own agent are its checkpoints, which it may be started with again. */
function removeIfEmpty(directory: string): void {
  try {
    rmdirSync(directory);
  } catch {
    // Whatever is there, it is not ours.
  }
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory).filter((name) => name !== "latest.new");
  } catch {
    return [];
  }
}
