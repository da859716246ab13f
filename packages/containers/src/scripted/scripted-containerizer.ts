/**
 * Implements `Containerizer` on top of a {@link ScriptedHost}. Creating a second one on the same host simulates an agent restart.
 */
import { type CheckProbe, type CheckResult, type ContainerResources, type ContainerSpec, err, ok } from "@mesolite/base";
import type { ContainerExited, Containerizer, ContainerSignal, LaunchOutcome } from "../containerizer.ts";
import type { ScriptedHost } from "./scripted-containers.ts";

export function scriptedContainerizer(host: ScriptedHost): Containerizer {
  const listeners = new Set<(exited: ContainerExited) => void>();
  /** Exits are reported only after the launch promise has resolved. */
  const emitExit = (exited: ContainerExited) =>
    void Promise.resolve()
      .then(() => Promise.resolve())
      .then(() => {
        for (const listener of listeners) listener(exited);
      });
  host.attach(emitExit);
  return {
    launch: (spec: ContainerSpec) => new Promise<LaunchOutcome>((resolve) => host.launch(spec, resolve)),
    kill: async (containerId: string, signal: ContainerSignal) => host.kill(containerId, signal),
    signal: async (containerId: string, signal: number) =>
      host.signal(containerId, signal) ? ok(undefined) : err("the container is not running"),
    updateResources: async (containerId: string, resources: ContainerResources) => host.updateResources(containerId, resources),
    onExit(listener: (exited: ContainerExited) => void) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    onThrottled: () => () => undefined, // Scripted containers are never throttled.
    recover: async (specs: readonly ContainerSpec[]) => host.recover(specs),
    destroy: async (containerId: string) => host.destroy(containerId),
    usage: async (containerId: string) => host.usage(containerId),
    runProbe: (containerId: string, probe: CheckProbe, timeoutMs: number) =>
      new Promise<CheckResult>((resolve) => host.runProbe(containerId, probe, timeoutMs, resolve)),
    openSession: async () => err("a simulated container does not support sessions"),
    openTerminal: async () => err("a simulated container has no terminal"),
    note: () => undefined, // There is no sandbox.
    async close() {
      listeners.clear();
    },
  };
}
