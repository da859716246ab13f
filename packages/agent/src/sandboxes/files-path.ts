import type { AgentState } from "../state/agent-state.ts";
import { groupTasks } from "../state/executor-table.ts";
import { executorsOf, type FrameworkRecord } from "../state/framework-record.ts";
import { standalonePath, executorPath, sandboxOf, type SandboxOwner } from "../state/sandbox-path.ts";
import { executorDirectory } from "./sandbox-summary.ts";
import { sandboxVolumes } from "./sandbox-volumes.ts";

/** The resolved target of a path of the `/files` endpoints. */
export type FilesTarget =
  /**
   * A path inside one sandbox. The agent server opens `relative` under `root` and does not follow symlinks that lead out of
   * `root`. `relative` has no leading slash and is empty for the sandbox itself.
   */
  | {
      readonly kind: "sandbox";
      readonly root: string;
      readonly relative: string;
      /**
       * The host paths of the sandbox's persistent volumes. They are the only places outside the sandbox that symlinks may lead
       * to.
       */
      readonly volumes?: readonly string[];
      /**
       * The ID of the nested container whose sandbox contains the path. Symlinks must not lead from there into another nested
       * container's sandbox.
       */
      readonly nested?: string;
    }
  /** `/slave/log`, the agent's own log file, if it writes one. */
  | { readonly kind: "log" };

/**
 * Resolves `/slave/log`, `<sandbox path>[/…]` and `/frameworks/<id>/executors/<id>/runs/<container id or latest>[/…]`. For a
 * standalone container, the caller must check that the sandbox exists: the core does not track these sandboxes, which remain
 * until they are explicitly removed.
 * @returns undefined for any other path, including unknown executors, removed sandboxes and paths that contain `..`
 */
export function resolveFilesPath(state: AgentState, path: string): FilesTarget | undefined {
  if (path === "/slave/log") return { kind: "log" };
  const parts = partsOf(state, path);
  if (!parts) return insideStandalone(state, path);
  const root = sandboxAt(state, parts);
  if (root === undefined) return undefined;
  const owner = ownerOf(state, parts, root);
  const segments = insideSandbox(state, owner, root, parts.rest);
  const [directory, nested] = segments;
  const target = insideVolume(state, owner, root, segments.join("/"));
  return directory === "containers" && nested !== undefined ? { ...target, nested } : target;
}

/** Whether a path inside a sandbox, with all symlinks resolved, belongs to a nested container other than `nested`. */
export function isOfOtherContainer(relative: string, nested: string): boolean {
  const [directory, containerId] = relative.split("/");
  return directory === "containers" && containerId !== nested;
}

/** Returns the owner of the sandbox that contains a path, or undefined if there is none or it is no longer tracked. */
export function sandboxOwnerAt(state: AgentState, path: string): SandboxOwner | undefined {
  const parts = partsOf(state, path);
  const root = parts && sandboxAt(state, parts);
  return parts && root !== undefined ? ownerOf(state, parts, root) : undefined;
}

function ownerOf(state: AgentState, parts: Parts, root: string): SandboxOwner | undefined {
  return sandboxOwners(state, parts).find((one) => sandboxOf(one, state.config.workDir) === root);
}

/** Redirects a path under a persistent volume's container path to the volume's directory on the host. */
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

function insideStandalone({ config }: AgentState, path: string): FilesTarget | undefined {
  const prefix = standalonePath(config.workDir, "");
  if (!path.startsWith(prefix) || path.includes("\0")) return undefined;
  const [containerId, ...rest] = path
    .slice(prefix.length)
    .split("/")
    .filter((segment) => segment !== "" && segment !== ".");
  if (containerId === undefined || [containerId, ...rest].includes("..")) return undefined;
  return { kind: "sandbox", root: standalonePath(config.workDir, containerId), relative: rest.join("/") };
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
  return activeSandbox(state, frameworkId, executorId) ?? state.newestSandboxes.get(executorDirectory(frameworkId, executorId));
}

/** Maps `tasks/<id>` in the sandbox of a group's executor to the sandbox of that task's container. */
function insideSandbox(
  state: AgentState,
  owner: SandboxOwner | undefined,
  root: string,
  rest: readonly string[],
): readonly string[] {
  const [prefix, taskId, ...further] = rest;
  if (prefix !== "tasks") return rest;
  const { containerId } =
    (owner?.kind === "default"
      ? groupTasks(state, owner).find(({ task }) => task.info.task_id.value === taskId)
      : state.gc.get(root)?.summary?.tasks.findLast(({ id }) => id === taskId)) ?? {};
  return containerId === undefined ? rest : ["containers", containerId, ...further];
}

function activeSandbox(state: AgentState, frameworkId: string, executorId: string): string | undefined {
  const framework = state.frameworks.get(frameworkId);
  const run = framework?.runs.get(executorId);
  const executor = run?.kind === "command" ? run : framework?.executors.get(executorId);
  return executor && sandboxOf(executor, state.config.workDir);
}

/**
 * Returns the map from virtual to real paths that `/files/debug` lists.
 * @param standalone the sandboxes of running standalone containers
 */
export function attachedPaths(state: AgentState, standalone: readonly string[]): ReadonlyMap<string, string> {
  const attached = new Map(standalone.map((path) => [path, path]));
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
