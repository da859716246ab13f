/** Which files of ended tasks the next instances of a Compose service continue with. */
import { type Instance, isNew } from "../model/instance.ts";
import { holdsFiles, type LeftFiles } from "../model/left-files.ts";
import { type Strategy, strategyOf } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import { isSameConfig } from "../runspec/app/same-config.ts";
import type { MarathonState } from "./marathon-state.ts";

type Versions = Pick<MarathonState, "versions">;

/** A restart gives a replica a new container, unless that would hide data. */
export function continues(
  { versions }: Versions,
  app: App,
  { configVersion, runSpecVersion, dataPath }: Pick<LeftFiles, "configVersion" | "runSpecVersion" | "dataPath">,
): boolean {
  if (configVersion === app.versionInfo.lastConfigChangeAt) return true;
  const earlier = dataPath === undefined ? undefined : versions.get(app.id)?.get(runSpecVersion);
  return earlier !== undefined && isSameConfig(earlier, app);
}

/** Returns the strategy of an update. A replica that passes its data on must stop before its successor starts. */
export function updateStrategyOf(state: Versions & Pick<MarathonState, "instances">, app: App): Strategy {
  const passesData = (one: Instance): boolean =>
    one.task?.layerData !== undefined && !isNew(app, one) && continues(state, app, { ...one, dataPath: one.task.layerData });
  const strategy = strategyOf(app);
  return state.instances.countWhere(app.id, passesData) > 0
    ? { ...strategy, maximumOverCapacity: 0, isResident: true }
    : strategy;
}

/** Returns the files that the next instances of an app must return to, without those that have been taken since the last settling. */
export function awaitedFiles(
  state: Versions & Pick<MarathonState, "containerFiles" | "instances">,
  app: App,
): readonly (LeftFiles & { readonly untilMs: number })[] {
  const awaited = state.containerFiles.awaited.get(app.id)?.filter((files) => continues(state, app, files)) ?? [];
  if (awaited.length === 0) return awaited;
  const taken = runningReplicas(state, app);
  return awaited.filter(({ replica }) => !taken.has(replica));
}

/** Returns the replicas that run this configuration. */
export function runningReplicas({ instances }: Pick<MarathonState, "instances">, app: App): ReadonlySet<number | undefined> {
  return new Set(instances.ofApp(app.id).flatMap((one) => (holdsFiles(one) && isNew(app, one) ? one.replica : [])));
}
