import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, symlinkSync } from "node:fs";

/**
 * Mesos stores an agent's identity in the directory that the symlink `<work_dir>/meta/slaves/latest` points to. Operators and
 * playbooks remove the symlink so that the agent starts with a new ID, for example after changing attributes. Mesolite keeps the
 * identity in its store, but also maintains the symlink and a directory named after the agent ID, in order to detect such a
 * removal.
 */
function parentOf(workDir: string): string {
  return `${workDir}/meta/slaves`;
}

/** Whether the symlink once existed and has been removed. */
export function isIdentityRemoved(workDir: string): boolean {
  const names = namesIn(parentOf(workDir));
  return names.length > 0 && !names.includes("latest");
}

/** @throws the system error if the symlink cannot be created */
export function writeIdentityLink(workDir: string, agentId: string): void {
  const parent = parentOf(workDir);
  mkdirSync(parent, { recursive: true });
  const others = namesIn(parent).filter((name) => name !== agentId && name !== "latest");
  for (const name of others) removeIfEmpty(`${parent}/${name}`);
  // Create the symlink before the directory. A directory without a symlink would be taken to mean that the operator has removed the
  // symlink.
  const temporary = `${parent}/latest.new`;
  rmSync(temporary, { force: true });
  symlinkSync(agentId, temporary);
  renameSync(temporary, `${parent}/latest`);
  mkdirSync(`${parent}/${agentId}`, { recursive: true });
}

/**
 * Removes a directory only if it is empty. The directories that Mesolite creates here are always empty. Those of an Apache Mesos
 * agent hold checkpoints, and are kept so that the operator can start that agent again.
 */
function removeIfEmpty(directory: string): void {
  try {
    rmdirSync(directory);
  } catch {
    // The directory is not empty, so Mesolite did not create it.
  }
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory).filter((name) => name !== "latest.new");
  } catch {
    return [];
  }
}
