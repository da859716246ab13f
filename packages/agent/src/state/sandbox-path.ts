import type { ExecutorRecord } from "./executor-record.ts";
import type { TaskRun } from "./task-run.ts";

/** Where things lie under the work directory (reference: the original's src/slave/paths.cpp). */
export function executorPath(workDir: string, agentId: string, frameworkId: string, executorId: string): string {
  return `${workDir}/slaves/${agentId}/frameworks/${frameworkId}/executors/${executorId}`;
}

/** The sandbox of a container that stands alone. */
export function alonePath(workDir: string, containerId: string): string {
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

/** Whoever has a sandbox: an executor, a command, a task in a container of its group. What an executor hosts works in the executor's. */
export type SandboxOwner = TaskRun | ExecutorRecord;

/** A path is a quarter KB, of which thousands of executors need none: a sandbox is where the ids say. */
export function sandboxOf(owner: SandboxOwner, workDir: string): string {
  return owner.sandboxDir ?? placeOf(owner, workDir);
}

/** The owner of this sandbox: keeps the path only where it is another one, made when the work directory had another name. */
export function withSandbox<Owner extends SandboxOwner>(owner: Owner, sandboxDir: string, workDir: string): Owner {
  return sandboxDir === placeOf(owner, workDir) ? owner : { ...owner, sandboxDir };
}

/** By the agent's id of when it was launched: this agent may have become another since. */
function placeOf(owner: SandboxOwner, workDir: string): string {
  const { frameworkId, executorId, containerId } = owner;
  if ("agentId" in owner) return sandboxPath(workDir, owner.agentId, frameworkId, executorId, containerId);
  const agentId = owner.task.info.agent_id.value;
  if (owner.parentId === undefined) return sandboxPath(workDir, agentId, frameworkId, executorId, containerId);
  return nestedSandbox(sandboxPath(workDir, agentId, frameworkId, executorId, owner.parentId), containerId);
}

/** Of a container inside another: below that one's. */
export function nestedSandbox(parentDir: string, containerId: string): string {
  return `${parentDir}/containers/${containerId}`;
}

/** The sandbox around a nested one. */
export function outerSandbox(nestedDir: string): string {
  return nestedDir.replace(/\/containers\/[^/]+$/, "");
}
