import { setTimeout as sleep } from "node:timers/promises";
import type { ContainerSpec, Limitation } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import type { ContainerExited, Containerizer } from "@mesolite/containers";
import { emptySandbox } from "./empty-sandbox.ts";

/** What is needed to measure a running container. */
export interface GuardedContainer extends Pick<
  ContainerSpec,
  "containerId" | "sandboxDir" | "taskId" | "memMiB" | "memLimitMiB"
> {
  readonly rootId: string;
  readonly pid: number | undefined;
  readonly volumePaths: readonly string[];
  /** Whether the definition protects the container from the kernel's OOM killer, which a team cannot do. */
  readonly hasOwnOomScore: boolean;
}

export interface EvictableContainers extends Containerizer {
  /** Whether the sandbox holds the logs of a recent eviction, which garbage collection on a full disk would remove immediately. */
  hasRecentLogs(sandboxDir: string): boolean;
  running(): readonly GuardedContainer[];
  /**
   * Kills a top-level container. Its volumes are kept.
   * @param options.freesDisk also empties its sandbox and deletes its writable layer
   */
  evict(containerId: string, limitation: Limitation, options?: { readonly freesDisk: boolean }): Promise<void>;
}

interface Eviction {
  readonly limitation: Limitation;
  readonly exits: ContainerExited[];
  readonly onRootExit: () => void;
}

/** How long `evict` waits for a process that is stuck in the kernel. The eviction completes whenever the process exits. */
const exitTimeoutMs = 10_000;
const logRetentionMs = 24 * 3_600_000;
/** Limits the retained logs to a few MiB. */
const maxRetainedLogs = 16;

/**
 * Tracks the running containers. The exit of an evicted container is reported only after its space is free, because the status update
 * makes ZooKeeper write, possibly to the same disk.
 */
export function evictableContainers(inner: Containerizer, warn: (message: string) => void): EvictableContainers {
  const running = new Map<string, GuardedContainer>();
  const evictions = new Map<string, Eviction>();
  let emptied: readonly { readonly sandboxDir: string; readonly atMs: number }[] = [];
  const listeners = new Set<(exited: ContainerExited) => void>();

  function track(spec: ContainerSpec, pid: number | undefined): void {
    const { containerId, parent, sandboxDir, taskId, memMiB, memLimitMiB } = spec;
    const hasOwnOomScore =
      spec.docker?.parameters.some(({ key, value }) => key === "oom-score-adj" && Number(value) < 0) ?? false;
    const rootId = parent === undefined ? containerId : (running.get(parent)?.rootId ?? parent);
    const volumePaths = writableVolumesOf(spec);
    running.set(containerId, { containerId, rootId, pid, sandboxDir, taskId, volumePaths, memMiB, memLimitMiB, hasOwnOomScore });
  }

  function report(exited: ContainerExited): void {
    for (const listener of listeners) listener(exited);
  }

  inner.onExit((exited) => {
    const { rootId = "" } = running.get(exited.containerId) ?? {};
    running.delete(exited.containerId);
    const eviction = evictions.get(rootId);
    if (!eviction) return report(exited);
    eviction.exits.push({ ...exited, limitation: eviction.limitation });
    if (rootId === exited.containerId) eviction.onRootExit();
  });

  async function killAndClean(
    { containerId, sandboxDir, taskId }: GuardedContainer,
    limitation: Limitation,
    freesDisk: boolean,
  ): Promise<void> {
    warn(`Container ${containerId} of ${taskId}: ${limitation.message}`);
    const sandboxes = [...running.values()].filter(({ rootId }) => rootId === containerId).map((one) => one.sandboxDir);
    const exits: ContainerExited[] = [];
    const exited = new Promise<void>((onRootExit) => evictions.set(containerId, { limitation, exits, onRootExit }));
    try {
      await inner.kill(containerId, "SIGKILL");
      await exited;
      if (freesDisk) {
        await inner.destroy(containerId);
        await Promise.all([emptySandbox(sandboxDir, sandboxes), inner.removeExited?.()]);
        emptied = [...emptied, { sandboxDir, atMs: performance.now() }].slice(-maxRetainedLogs);
      }
    } catch (error) {
      warn(`Failed to evict container ${containerId}: ${errorMessage(error)}`);
    }
    evictions.delete(containerId);
    exits.forEach(report);
  }

  return {
    ...inner,
    running: () => [...running.values()],
    hasRecentLogs: (path) =>
      emptied.some(({ sandboxDir, atMs }) => sandboxDir === path && performance.now() - atMs < logRetentionMs),
    async evict(containerId, limitation, { freesDisk } = { freesDisk: false }) {
      const container = running.get(containerId);
      if (container && !evictions.has(containerId))
        await Promise.race([killAndClean(container, limitation, freesDisk), sleep(exitTimeoutMs, undefined, { ref: false })]);
    },
    async launch(spec, attempt, progress) {
      const outcome = await inner.launch(spec, attempt, progress);
      if (outcome.kind === "started") track(spec, outcome.pid);
      return outcome;
    },
    async recover(specs) {
      const found = await inner.recover(specs);
      for (const spec of specs) {
        const state = found.get(spec.containerId);
        if (state?.kind === "running") track(spec, state.pid);
      }
      return found;
    },
    updateResources(containerId, resources) {
      const container = running.get(containerId);
      if (container) running.set(containerId, { ...container, memMiB: resources.memMiB, memLimitMiB: resources.memLimitMiB });
      return inner.updateResources(containerId, resources);
    },
    async destroy(containerId) {
      await inner.destroy(containerId);
      running.delete(containerId);
      evictions.get(containerId)?.onRootExit();
    },
    onExit(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

export function writableVolumesOf({ volumes }: ContainerSpec): readonly string[] {
  return volumes.flatMap(({ hostPath, isPersistent, readOnly }) => (isPersistent && !readOnly && hostPath) || []);
}
