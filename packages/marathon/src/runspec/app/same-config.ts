import { isSameJson } from "@mesolite/base";
import { appFields, podFields, type PodVolume, type VolumeBackupSettings } from "@mesolite/api";
import { runsSameTasks } from "../fields.ts";
import type { Pod } from "../pod/pod.ts";
import { portsOf } from "./app-ports.ts";
import type { App, UpgradeStrategy } from "./app.ts";
import { directExposuresOf } from "../service/direct-ports.ts";

/**
 * Returns true if two definitions differ at most in their version and in the settings that Marathon applies to running tasks. A
 * change between such definitions needs no restart. An absent field equals `undefined`.
 */
export function isSameConfig(a: App, b: App): boolean {
  if (a.pod && b.pod) return runsSameTasks(podFields, podWithoutLiveSettings(a.pod), podWithoutLiveSettings(b.pod));
  if (!isSameJson(directExposuresOf(a), directExposuresOf(b))) return false;
  return a.pod === b.pod && runsSameTasks(appFields, appWithoutLiveSettings(a), appWithoutLiveSettings(b));
}

/** Compares the settings that `isSameConfig` ignores: the instance count, autoscaling, and the settings of traffic, backups and host paths. */
export function hasSameLiveSettings(a: App, b: App): boolean {
  return isSameJson(liveSettingsOf(a), liveSettingsOf(b));
}

function liveSettingsOf(app: App): readonly unknown[] {
  const clusterPorts = portsOf(app).map(({ clusterPort }) => clusterPort);
  return [
    app.instances,
    app.autoscale,
    app.expose,
    app.drainSeconds,
    app.upgradeStrategy.canary?.weight,
    clusterPorts,
    backupsOf(app),
    app.container?.volumes.map(({ createHostPath = true }) => createHostPath),
  ];
}

/** Returns the backup settings of each volume of an app or pod. */
export function backupsOf({ container }: App): readonly VolumeBackupSettings[] {
  return (
    container?.volumes.map(({ persistent, named, backup }) =>
      backup ? { enabled: true, ...backup } : ((persistent ?? named)?.backup ?? {}),
    ) ?? []
  );
}

function withoutBackup<V extends Pick<PodVolume, "persistent" | "named"> & { readonly backup?: unknown }>(volume: V): V {
  if (volume.backup) return { ...volume, backup: undefined };
  const key = volume.named ? "named" : "persistent";
  return volume[key]?.backup ? { ...volume, [key]: { ...volume[key], backup: undefined } } : volume;
}

/** Removes the nested settings. `runsSameTasks` ignores those at the top level. */
function appWithoutLiveSettings(app: App): App {
  const { upgradeStrategy, portDefinitions, container } = app;
  return {
    ...app,
    upgradeStrategy: withoutWeight(upgradeStrategy),
    portDefinitions: portDefinitions?.map(withoutClusterPort),
    container: container && {
      ...container,
      volumes: container.volumes.map((volume) => ({ ...withoutBackup(volume), createHostPath: undefined })),
      portMappings: container.portMappings?.map(withoutClusterPort),
    },
  };
}

function podWithoutLiveSettings(pod: Pod): Pod {
  return {
    ...pod,
    volumes: pod.volumes.map(withoutBackup),
    scheduling: { ...pod.scheduling, upgrade: withoutWeight(pod.scheduling.upgrade) },
    containers: pod.containers.map((container) => ({ ...container, endpoints: container.endpoints.map(withoutClusterPort) })),
  };
}

function withoutWeight(strategy: UpgradeStrategy): UpgradeStrategy {
  return strategy.canary ? { ...strategy, canary: { ...strategy.canary, weight: undefined } } : strategy;
}

function withoutClusterPort<Port extends { readonly clusterPort?: number | undefined }>(port: Port): Port {
  return port.clusterPort === undefined ? port : { ...port, clusterPort: undefined };
}
