import type { AgentState } from "../state/agent-state.ts";
import { groupTasks } from "../state/executor-table.ts";
import { executorsOf, type FrameworkRecord } from "../state/framework-record.ts";
import { alonePath, executorPath, sandboxOf, type SandboxOwner } from "../state/sandbox-path.ts";
import { sandboxVolumes } from "./sandbox-volumes.ts";

/** Where a path of the `/files` endpoints leads. */
export type FilesTarget =
  /** Inside one sandbox: the shell opens `relative` (no leading slash; empty = the sandbox itself) below `root`, and follows no link out of it. */
  | {
      readonly kind: "sandbox";
      readonly root: string;
      readonly relative: string;
      /** Real paths of its persistent volumes: links in the sandbox lead there, and nowhere else outside. */
      readonly volumes?: readonly string[];
      /** The id of the nested container in whose sandbox the path lies. Links must not lead from there into that of another. */
      readonly nested?: string;
    }
  /** `/slave/log`: the agent's own log, where it writes one. */
  | { readonly kind: "log" };

/**
 * Resolves `/slave/log`, `<sandbox path>[/…]` and `/frameworks/<id>/executors/<id>/runs/<container id or latest>[/…]`. The sandboxes of
 * containers that stand alone are there until somebody removes them: the shell sees which are.
 * @returns undefined for everything else: unknown executors, sandboxes that were removed, paths that climb with `..`
 */
export function resolveFilesPath(state: AgentState, path: string): FilesTarget | undefined {
  if (path === "/slave/log") return { kind: "log" };
  const parts = partsOf(state, path);
  if (!parts) return insideAlone(state, path);
  const root = sandboxAt(state, parts);
  if (root === undefined) return undefined;
  const owner = ownerOf(state, parts, root);
  const segments = insideSandbox(state, owner, parts.rest);
  const [directory, nested] = segments;
  const target = insideVolume(state, owner, root, segments.join("/"));
  return directory === "containers" && nested !== undefined ? { ...target, nested } : target;
}

/** Whether a path below a sandbox, with all links resolved, belongs to another nested container than `nested`. */
export function isOfOtherContainer(relative: string, nested: string): boolean {
  const [directory, containerId] = relative.split("/");
  return directory === "containers" && containerId !== nested;
}

/** Who has the sandbox into which a path leads; undefined also where nobody remembers that. */
export function sandboxOwnerAt(state: AgentState, path: string): SandboxOwner | undefined {
  const parts = partsOf(state, path);
  const root = parts && sandboxAt(state, parts);
  return parts && root !== undefined ? ownerOf(state, parts, root) : undefined;
}

function ownerOf(state: AgentState, parts: Parts, root: string): SandboxOwner | undefined {
  return sandboxOwners(state, parts).find((one) => sandboxOf(one, state.config.workDir) === root);
}

/** What lies below a persistent volume's place in the sandbox is in the volume. */
function insideVolume(
  state: AgentState,
  owner: SandboxOwner | undefined,
  root: string,
  relative: string,
): Extract<FilesTarget, { kind: "sandbox" }> {
  const volumes = owner ? sandboxVolumes(state, owner) : [];
  const volume = volumes.find(({ path }) => `${relative}/`.startsWith(`${path}/`));
  if (volume) return { kind: "sandbox", root: volume.hostPath, relative: relative.slice(volume.path.length + 1) };
  if (volumes.length === 0) return { kind: "sandbox", root, relative };
  return { kind: "sandbox", root, relative, volumes: volumes.map(({ hostPath }) => hostPath) };
}

function sandboxOwners({ frameworks, completedFrameworks }: AgentState, { frameworkId, executorId }: Parts): SandboxOwner[] {
  const framework = frameworks.get(frameworkId) ?? completedFrameworks.get(frameworkId);
  const active = [framework?.runs.get(executorId), framework?.executors.get(executorId)].filter((one) => one !== undefined);
  return [...active, ...(framework?.completedExecutors.filter((one) => one.executorId === executorId) ?? [])];
}

function insideAlone({ config }: AgentState, path: string): FilesTarget | undefined {
  const folder = alonePath(config.workDir, "");
  if (!path.startsWith(folder) || path.includes("\0")) return undefined;
  const [containerId, ...rest] = path
    .slice(folder.length)
    .split("/")
    .filter((segment) => segment !== "" && segment !== ".");
  if (containerId === undefined || [containerId, ...rest].includes("..")) return undefined;
  return { kind: "sandbox", root: alonePath(config.workDir, containerId), relative: rest.join("/") };
}

interface Parts {
  readonly frameworkId: string;
  readonly executorId: string;
  readonly containerId: string;
  readonly rest: readonly string[];
}

function partsOf(state: AgentState, path: string): Parts | undefined {
  const agentPrefix = `${state.config.workDir}/slaves/${state.info.id?.value ?? ""}`;
  const virtual = path.startsWith(`${agentPrefix}/`) ? path.slice(agentPrefix.length) : path;
  const segments = virtual.split("/").filter((segment) => segment !== "" && segment !== ".");
  const [frameworks, frameworkId, executors, executorId, runs, containerId, ...rest] = segments;
  if (!virtual.startsWith("/") || frameworks !== "frameworks" || executors !== "executors" || runs !== "runs") return undefined;
  if (frameworkId === undefined || executorId === undefined || containerId === undefined) return undefined;
  return segments.includes("..") || virtual.includes("\0") ? undefined : { frameworkId, executorId, containerId, rest };
}

function sandboxAt(state: AgentState, { frameworkId, executorId, containerId }: Parts): string | undefined {
  if (containerId !== "latest") {
    const path = `${executorPath(state.config.workDir, state.info.id?.value ?? "", frameworkId, executorId)}/runs/${containerId}`;
    return state.gc.has(path) || activeSandbox(state, frameworkId, executorId) === path ? path : undefined;
  }
  return activeSandbox(state, frameworkId, executorId) ?? newestCompleted(state, frameworkId, executorId);
}

/** `tasks/<id>` in the sandbox of a group's executor is that of the task's own container. */
function insideSandbox(state: AgentState, owner: SandboxOwner | undefined, rest: readonly string[]): readonly string[] {
  const [folder, taskId, ...further] = rest;
  if (folder !== "tasks" || owner?.kind !== "default") return rest;
  const containerId = groupTasks(state, owner).find(({ task }) => task.info.task_id.value === taskId)?.containerId;
  return containerId === undefined ? rest : ["containers", containerId, ...further];
}

function activeSandbox(state: AgentState, frameworkId: string, executorId: string): string | undefined {
  const framework = state.frameworks.get(frameworkId);
  const run = framework?.runs.get(executorId);
  const executor = run?.kind === "command" ? run : framework?.executors.get(executorId);
  return executor && sandboxOf(executor, state.config.workDir);
}

function newestCompleted(state: AgentState, frameworkId: string, executorId: string): string | undefined {
  const framework = state.frameworks.get(frameworkId) ?? state.completedFrameworks.get(frameworkId);
  const run = framework?.completedExecutors.findLast((one) => one.executorId === executorId);
  const path = run && sandboxOf(run, state.config.workDir);
  return path !== undefined && state.gc.has(path) ? path : undefined;
}

/**
 * Everything that `/files/debug` lists: attached path to real path.
 * @param alone the sandboxes of running containers that stand alone
 */
export function attachedPaths(state: AgentState, alone: readonly string[]): ReadonlyMap<string, string> {
  const attached = new Map(alone.map((path) => [path, path]));
  const { workDir } = state.config;
  for (const framework of [...state.completedFrameworks.values(), ...state.frameworks.values()]) {
    for (const run of [
      ...framework.completedExecutors.filter((run) => state.gc.has(sandboxOf(run, workDir))),
      ...executorsOf(framework),
    ]) {
      attach(attached, state, framework, run);
    }
  }
  return new Map([...attached].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function attach(attached: Map<string, string>, state: AgentState, framework: FrameworkRecord, run: SandboxOwner): void {
  const { executorId } = run;
  const { workDir } = state.config;
  const path = sandboxOf(run, workDir);
  attached.set(`/frameworks/${framework.id}/executors/${executorId}/runs/latest`, path);
  attached.set(`${executorPath(workDir, state.info.id?.value ?? "", framework.id, executorId)}/runs/latest`, path);
  attached.set(path, path);
}
