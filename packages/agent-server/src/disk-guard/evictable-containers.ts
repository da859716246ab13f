import { setTimeout as sleep } from "node:timers/promises";
import type { ContainerSpec } from "@mesolite/base";
import type { ContainerExited, Containerizer } from "@mesolite/containers";
import { removeSandbox } from "../work-dir/remove-sandbox.ts";
import type { GuardedContainer } from "./measure-stores.ts";

export interface EvictableContainers extends Containerizer {
  running(): readonly GuardedContainer[];
  /** Kills a top-level container, and deletes its sandbox and writable layer. Its volumes are kept. */
  evict(containerId: string, message: string): Promise<void>;
}

interface Eviction {
  readonly message: string;
  readonly exits: ContainerExited[];
  readonly onRootExit: () => void;
}

/** How long `evict` waits for a process that is stuck in the kernel. The eviction completes whenever the process exits. */
const exitTimeoutMs = 10_000;

/**
 * Tracks the running containers. The exit of an evicted container is reported only after its space is free, because the status update
 * makes ZooKeeper write, possibly to the same disk.
 */
export function evictableContainers(inner: Containerizer, warn: (message: string) => void): EvictableContainers {
  const running = new Map<string, GuardedContainer>();
  const evictions = new Map<string, Eviction>();
  const listeners = new Set<(exited: ContainerExited) => void>();

  function track({ containerId, parent, sandboxDir, taskId, volumes }: ContainerSpec): void {
    const rootId = parent === undefined ? containerId : (running.get(parent)?.rootId ?? parent);
    const volumePaths = volumes.flatMap(({ hostPath, isPersistent, readOnly }) => (isPersistent && !readOnly && hostPath) || []);
    running.set(containerId, { containerId, rootId, sandboxDir, taskId, volumePaths });
  }

  function report(exited: ContainerExited): void {
    for (const listener of listeners) listener(exited);
  }

  inner.onExit((exited) => {
    const { rootId = "" } = running.get(exited.containerId) ?? {};
    running.delete(exited.containerId);
    const eviction = evictions.get(rootId);
    if (!eviction) return report(exited);
    eviction.exits.push({ ...exited, limitation: { reason: "REASON_CONTAINER_LIMITATION_DISK", message: eviction.message } });
    if (rootId === exited.containerId) eviction.onRootExit();
  });

  async function killAndClean({ containerId, sandboxDir, taskId }: GuardedContainer, message: string): Promise<void> {
    warn(`Container ${containerId} of ${taskId}: ${message}`);
    const exits: ContainerExited[] = [];
    const exited = new Promise<void>((onRootExit) => evictions.set(containerId, { message, exits, onRootExit }));
    try {
      await inner.kill(containerId, "SIGKILL");
      await exited;
      await inner.destroy(containerId);
      await removeSandbox(sandboxDir); // Garbage collection retries after a failure.
      await inner.removeExited?.();
    } catch (error) {
      warn(`Failed to free the disk space of container ${containerId}: ${(error as Error).message}`);
    }
    evictions.delete(containerId);
    exits.forEach(report);
  }

  return {
    ...inner,
    running: () => [...running.values()],
    async evict(containerId, message) {
      const container = running.get(containerId);
      if (container && !evictions.has(containerId))
        await Promise.race([killAndClean(container, message), sleep(exitTimeoutMs, undefined, { ref: false })]);
    },
    async launch(spec, attempt, progress) {
      const outcome = await inner.launch(spec, attempt, progress);
      if (outcome.kind === "started") track(spec);
      return outcome;
    },
    async recover(specs) {
      const found = await inner.recover(specs);
      for (const spec of specs) if (found.get(spec.containerId)?.kind === "running") track(spec);
      return found;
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
