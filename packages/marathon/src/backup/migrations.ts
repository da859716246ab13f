/** The migrations of Marathon's store and its backups. See `Migrations` for the rules. A new field with a default needs none. */
import { isSameJson, labelOf, migrateStore, Migrations, type Put, type StoreMigration } from "@mesolite/base";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { isBoundToHost } from "../instances/choose-replica.ts";
import { replicaRecordOf, withReplica } from "../instances/replica-records.ts";
import type { DeploymentPlan } from "../model/deployment.ts";
import { counts, type Instance } from "../model/instance.ts";
import type { JobRun } from "../model/job-run.ts";
import type { ReplicaRecord } from "../model/replica.ts";
import type { App } from "../runspec/app/app.ts";
import { withFieldsOfLabels } from "../runspec/app/compose-settings.ts";
import type { StoredJob } from "../runspec/job/run-spec.ts";
import { byParent } from "../runspec/root.ts";
import type { StoredProject } from "../state/project-state.ts";
import type { ReleaseRecord } from "../state/release-state.ts";
import { storeKeys } from "../store-keys.ts";
import { type Contents, keysWith, read, records } from "./stored-records.ts";

export const migrations = new Migrations<StoreMigration>("Marathon's state", [
  { format: 2, after: "0.1.0", apply: forgetReservationsToDestroy },
  { format: 3, after: "0.1.0", apply: promoteEachApp },
  { format: 4, after: "0.1.0", apply: recordFailedRanks },
  { format: 5, after: "0.1.0", apply: cancelAbandonedReleases },
  { format: 6, after: "0.4.0", apply: numberReplicas },
  { format: 7, after: "0.5.0", apply: unwrapJobCommands },
  { format: 8, after: "0.5.0", apply: readServiceLabels },
  { format: 9, after: "0.5.0", apply: recordProjects },
]);

/** A restore compares the records of a backup with the current ones, so both need the same format. */
export function migratedContents(store: Contents): Contents {
  return migrateStore(migrations, store).contents;
}

/** These included reservations that no client had deleted. Marathon discovers and retains the volumes that still exist. */
function forgetReservationsToDestroy(store: Contents): readonly Put[] {
  return keysWith(store, "releases/").map((key) => ({ key, value: undefined }));
}

/** A promotion applied to the canaries of all apps of a deployment. */
function promoteEachApp(store: Contents): readonly Put[] {
  return rewrite(store, storeKeys.deployment(""), ({ isPromoted, ...plan }: DeploymentPlan & { readonly isPromoted?: true }) => {
    return isPromoted && { ...plan, promoted: Object.fromEntries(Object.keys(plan.change.apps).map((id) => [id, true])) };
  });
}

/** A run had one rank, and continued only if its task had failed. */
function recordFailedRanks(store: Contents): readonly Put[] {
  return rewrite(store, storeKeys.jobRun("/"), (run: JobRun) =>
    run.failedRanks === undefined && run.taskCount > 0 ? { ...run, failedRanks: [0] } : undefined,
  );
}

/** A leader that did not know releases has ended their deployments without recording it. */
function cancelAbandonedReleases(store: Contents): readonly Put[] {
  return rewrite(store, "group-releases/", (release: ReleaseRecord) =>
    release.outcome === "deploying" && !release.awaits.some((id) => store.has(storeKeys.deployment(id)))
      ? { ...release, outcome: "cancelled", awaits: [] }
      : undefined,
  );
}

/** The instances of a Compose service had no numbers. Those that run get the first ones, and stay with their host data. */
function numberReplicas(store: Contents): readonly Put[] {
  const services = records<App>(store, storeKeys.app("/")).filter(
    ({ container, labels }) => container?.type === "DOCKER" && labels?.[labelOf("composeService")] !== undefined,
  );
  if (services.length === 0) return [];
  const instancesOf = Map.groupBy(records<Instance>(store, storeKeys.instance("")), ({ appId }) => appId);
  return services.map(withFieldsOfLabels).flatMap((app) => {
    const all = instancesOf.get(app.id) ?? [];
    const used = new Set(all.map(({ replica }) => replica));
    const puts: Put[] = [];
    let [replicas, number] = [read<ReplicaRecord>(store, storeKeys.replicas(app.id))?.replicas ?? [], 1];
    for (const instance of all
      .filter(({ task, replica }) => task && replica === undefined)
      .sort((a, b) => Number(counts(b)) - Number(counts(a)) || a.createdAtMs - b.createdAtMs || (a.id < b.id ? -1 : 1))) {
      while (used.has(number)) number++;
      used.add(number);
      puts.push(putOf(storeKeys.instance(instance.id), { ...instance, replica: number }));
      replicas = withReplica(app.id, replicas, { number, host: isBoundToHost(app) ? instance.agent?.host : undefined });
    }
    const record = puts.length > 0 ? replicaRecordOf(app, replicas) : undefined;
    return record ? [...puts, putOf(storeKeys.replicas(app.id), record)] : puts;
  });
}

type WrappedJob = StoredJob & { readonly command?: Pick<StoredJob["run"], "cmd" | "args"> };

/** A job with `run.app` was stored with a command that fails, and the real one in another field. */
function unwrapJobCommands(store: Contents): readonly Put[] {
  const unwrap = ({ command, ...job }: WrappedJob): StoredJob | undefined =>
    command && { ...job, run: { ...job.run, cmd: command.cmd, args: command.args } };
  return [
    ...rewrite(store, storeKeys.job(""), unwrap),
    ...rewrite(store, storeKeys.jobRun("/"), (run: JobRun) => {
      const job = unwrap(run.job);
      return job && { ...run, job };
    }),
  ];
}

/** A Compose service had only labels, and a size of 1,024 MiB meant no limit. Its versions stay, so no task restarts. */
function readServiceLabels(store: Contents): readonly Put[] {
  const prefixes = ["apps/", "versions/", "root-versions/", "release-contents/", "deployments/"];
  return prefixes.flatMap((prefix) =>
    withServiceLabel(store, prefix).flatMap((key) => {
      const record = read<object>(store, key);
      let isChanged = false;
      const text = JSON.stringify(record, (_, value: Partial<App> | null) => {
        const app = value?.versionInfo?.lastScalingAt && !value.pod ? withFieldsOfLabels(value as App) : value;
        isChanged ||= !Object.is(app, value);
        return app;
      });
      return isChanged ? { key, value: encodeUtf8(text) } : [];
    }),
  );
}

/** A project was only a group whose apps had a label. Its commit was that of its newest release. */
function recordProjects(store: Contents): readonly Put[] {
  const apps = withServiceLabel(store, storeKeys.app("/")).flatMap((key) => read<App>(store, key) ?? []);
  const servicesById = byParent(apps.flatMap(({ id, compose }) => (compose ? id : [])).sort(), String);
  const recorded = new Map(records<StoredProject>(store, storeKeys.project("/")).map((project) => [project.id, project]));
  const releases = records<ReleaseRecord>(store, "group-releases/").toSorted((a, b) => a.number - b.number);
  const revisions = new Map(releases.map(({ groupId, revision }) => [groupId, revision]));
  return [...new Set([...servicesById.keys(), ...recorded.keys()])].flatMap((id) => {
    const [key, project, services] = [storeKeys.project(id), recorded.get(id), servicesById.get(id) ?? []];
    // The record of a project that was already removed stays for its data.
    if (services.length === 0 && project?.services.length && !project.protection) return { key, value: undefined };
    return isSameJson(services, project?.services)
      ? []
      : putOf(key, { ...(project ?? { revision: revisions.get(id) }), id, services });
  });
}

/** Saves parsing the other records. */
function withServiceLabel(store: Contents, prefix: string): readonly string[] {
  return keysWith(store, prefix).filter((key) => decodeUtf8(store.get(key)!).includes(labelOf("composeService")));
}

/** @param change returns the new record, or undefined to keep it */
function rewrite<Old>(store: Contents, prefix: string, change: (record: Old) => object | undefined): readonly Put[] {
  return keysWith(store, prefix).flatMap((key) => {
    const record = read<Old>(store, key);
    const changed = record === undefined ? undefined : change(record);
    return changed ? putOf(key, changed) : [];
  });
}

function putOf(key: string, record: object): Put {
  return { key, value: encodeUtf8(JSON.stringify(record)) };
}
