/** Combines several containerizers into one. Each container is routed to the containerizer that its spec names. */
import {
  type CheckProbe,
  type CheckResult,
  type ContainerResources,
  type ContainerSpec,
  type ContainerUsage,
  err,
  type RecoveredContainer,
} from "@mesolite/base";
import type {
  Containerizer,
  ContainerExited,
  ContainerThrottled,
  ContainerSignal,
  LaunchOutcome,
  LaunchProgress,
} from "./containerizer.ts";

type Backends = Readonly<Partial<Record<ContainerSpec["containerizer"], Containerizer>>>;

/** @param backends the containerizers enabled by `--containerizers`. A launch fails if its spec names any other. */
export function composeContainerizers(backends: Backends): Containerizer {
  const all = Object.values(backends);
  /** The containerizer of each container. `destroy` removes the entry. */
  const owners = new Map<string, Containerizer>();

  return {
    async launch(spec: ContainerSpec, attempt: number, progress?: (step: LaunchProgress) => void): Promise<LaunchOutcome> {
      const backend = backends[spec.containerizer];
      if (!backend)
        return {
          kind: "failed",
          message: `containers of type "${spec.containerizer}" are not enabled by --containerizers`,
          reason: "REASON_CONTAINER_LAUNCH_FAILED",
        };
      owners.set(spec.containerId, backend);
      return backend.launch(spec, attempt, progress);
    },
    kill: async (containerId: string, signal: ContainerSignal) => owners.get(containerId)?.kill(containerId, signal),
    signal: async (containerId, signal) =>
      (await owners.get(containerId)?.signal(containerId, signal)) ?? err("the container is not running"),
    updateResources: async (containerId: string, resources: ContainerResources) =>
      owners.get(containerId)?.updateResources(containerId, resources),
    setPaused: async (containerId, isPaused) => owners.get(containerId)?.setPaused?.(containerId, isPaused),
    resumeTarget: (containerId) => owners.get(containerId)?.resumeTarget?.(containerId),
    setGpus: async (containerId, gpus) => owners.get(containerId)?.setGpus?.(containerId, gpus),
    onExit(listener: (exited: ContainerExited) => void): () => void {
      const stops = all.map((backend) => backend.onExit(listener));
      return () => {
        for (const stop of stops) stop();
      };
    },
    onLayerData(listener): void {
      for (const backend of all) backend.onLayerData?.(listener);
    },
    onThrottled(listener: (throttled: ContainerThrottled) => void): () => void {
      const stops = all.map((backend) => backend.onThrottled(listener));
      return () => {
        for (const stop of stops) stop();
      };
    },
    async recover(specs: readonly ContainerSpec[]): Promise<ReadonlyMap<string, RecoveredContainer>> {
      const recovered = new Map<string, RecoveredContainer>(specs.map((spec) => [spec.containerId, { kind: "gone" }]));
      for (const [name, backend] of Object.entries(backends)) {
        const own = specs.filter((spec) => spec.containerizer === name);
        for (const spec of own) owners.set(spec.containerId, backend);
        for (const [id, found] of await backend.recover(own)) recovered.set(id, found);
      }
      return recovered;
    },
    async destroy(containerId: string): Promise<void> {
      await owners.get(containerId)?.destroy(containerId);
      owners.delete(containerId);
    },
    usage: async (containerId: string): Promise<ContainerUsage | undefined> => owners.get(containerId)?.usage(containerId),
    storage: async (containerId) => owners.get(containerId)?.storage?.(containerId),
    async removeExited(): Promise<void> {
      for (const backend of all) await backend.removeExited?.();
    },
    async runProbe(containerId: string, probe: CheckProbe, timeoutMs: number): Promise<CheckResult> {
      return (
        (await owners.get(containerId)?.runProbe(containerId, probe, timeoutMs)) ?? {
          kind: "failed",
          message: "the container is not running",
        }
      );
    },
    openSession: async (containerId, spec) =>
      (await owners.get(containerId)?.openSession(containerId, spec)) ?? err("the container is not running"),
    entry: async (containerId) => owners.get(containerId)?.entry?.(containerId),
    openTerminal: async (containerId) =>
      (await owners.get(containerId)?.openTerminal(containerId)) ?? err("the container is not running"),
    note: (containerId: string, sandboxDir: string, line: string) => owners.get(containerId)?.note(containerId, sandboxDir, line),
    async close(): Promise<void> {
      for (const backend of all) await backend.close();
    },
  };
}
