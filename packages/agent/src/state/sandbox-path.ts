import type { ExecutorRecord } from "./executor-record.ts";
import type { TaskRun } from "./task-run.ts";

/** The layout of the work directory follows src/slave/paths.cpp in Apache Mesos. */
export function executorPath(workDir: string, agentId: string, frameworkId: string, executorId: string): string {
  return `${workDir}/slaves/${agentId}/frameworks/${frameworkId}/executors/${executorId}`;
}

/** Returns the sandbox path of a standalone container. */
export function standalonePath(workDir: string, containerId: string): string {
  return `${workDir}/containers/${containerId}`;
}

export function sandboxPath(
  workDir: string,
  agentId: string,
  frameworkId: string,
  executorId: string,
  containerId: string,
): string {
  return `${executorPath(workDir, agentId, frameworkId, executorId)}/runs/${containerId}`;
}

/**
 * An executor, command task or grouped task, each of which has a sandbox. The tasks of a custom executor use that executor's
 * sandbox.
 */
export type SandboxOwner = TaskRun | ExecutorRecord;

/** Derives the sandbox path from the IDs, to avoid storing about 250 bytes for each of thousands of executors. */
export function sandboxOf(owner: SandboxOwner, workDir: string): string {
  return owner.sandboxDir ?? defaultSandboxOf(owner, workDir);
}

/**
 * Stores the sandbox path on its owner, unless it is the default path. The path differs from the default only if the work
 * directory has been renamed.
 */
export function withSandbox<Owner extends SandboxOwner>(owner: Owner, sandboxDir: string, workDir: string): Owner {
  return sandboxDir === defaultSandboxOf(owner, workDir) ? owner : { ...owner, sandboxDir };
}

/** Uses the agent ID at the time of the launch, because the agent may have a new ID by now. */
function defaultSandboxOf(owner: SandboxOwner, workDir: string): string {
  const { frameworkId, executorId, containerId } = owner;
  if ("agentId" in owner) return sandboxPath(workDir, owner.agentId, frameworkId, executorId, containerId);
  const agentId = owner.task.info.agent_id.value;
  if (owner.parentId === undefined) return sandboxPath(workDir, agentId, frameworkId, executorId, containerId);
  return nestedSandbox(sandboxPath(workDir, agentId, frameworkId, executorId, owner.parentId), containerId);
}

/** Returns the sandbox path of a nested container, which is inside its parent's sandbox. */
export function nestedSandbox(parentDir: string, containerId: string): string {
  return `${parentDir}/containers/${containerId}`;
}

/** Returns the parent's sandbox path for a nested sandbox. */
export function parentSandbox(nestedDir: string): string {
  return nestedDir.replace(/\/containers\/[^/]+$/, "");
}
