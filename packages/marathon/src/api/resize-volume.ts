/** Serves `PUT /v2/volumes/ID/size`, which edits the definitions that mount a volume. It is a Mesolite extension. */
import { type JobDefinition as Job, type NamedVolume, type Volume, volumeSizeSchema } from "@mesolite/api";
import { nextVersion, synchronousEdit, updateRoot } from "../deployments/update-root.ts";
import { saveJob } from "../jobs/save-jobs.ts";
import { forbidden, viewOf } from "../permissions/permissions.ts";
import { invalid } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { withLabelsOfFields } from "../runspec/app/compose-settings.ts";
import { fullVolumeName } from "../runspec/app/named-mounts.ts";
import { localVolumesOf, reservedMiB } from "../runspec/app/resident.ts";
import { violation } from "../runspec/failure.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { podAsApp } from "../runspec/pod/pod-as-app.ts";
import { readDefinition } from "../runspec/read-json.ts";
import { putApp } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { usersOfVolume, type VolumeUser } from "../state/volume-users.ts";
import { allVolumes } from "../volumes/list-volumes.ts";
import { mountedVolumes } from "../volumes/mounted-volumes.ts";
import { resizeProblem } from "../volumes/validate-resizes.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import type { Change } from "./request.ts";
import { deploymentStarted, flag } from "./responses.ts";

export const resizeVolume: Change = function* (now, [id = ""], request) {
  const { state } = now;
  const volume = [...allVolumes(state)].find((one) => one.id === id || one.persistenceId === id);
  if (!volume || !viewOf(state, request)(volume.appId))
    return refused({ kind: "notFound", code: "volumeNotFound", message: `Volume '${id}' does not exist` });
  // A misspelled field must not remove the limit.
  if (typeof request.body !== "object" || Object.keys(request.body ?? {}).some((key) => key !== "sizeMiB"))
    return refused(invalid([violation("/", 'expected {"sizeMiB": NUMBER}, or {} for no limit')]));
  const body = readDefinition(volumeSizeSchema, request.body);
  if (!body.ok) return refused(body.error);
  const size = body.value.sizeMiB;
  const users = usersOf(state, volume);
  const [first] = users;
  if (!first) return refused({ kind: "conflict", message: `Volume '${id}' cannot be resized, because no definition mounts it` });
  for (const { spec } of users) {
    const refusal = forbidden(state, request, "update_apps", spec.id);
    if (refusal) return refused(refusal);
  }
  const mounted = mountedVolumes(state, first.spec).find((one) => one.volume.uuid === volume.id);
  const problem = mounted && resizeProblem(state, { ...mounted, wantedMiB: reservedMiB({ size }) });
  if (problem !== undefined) return refused(invalid([violation("/sizeMiB", problem)]));
  const version = nextVersion(now);
  const edit = synchronousEdit((draft) => {
    for (const { spec, isJob } of users) if (!isJob) putApp(draft, resizedApp(spec, volume, size, version));
  });
  return yield* prepareWithResponse(updateRoot(now, edit, { by: request, force: flag(request.query, "force") }), (plan, turn) => {
    for (const user of users) {
      const job = user.isJob && turn.state.jobs.jobs.get(user.id);
      if (job) saveJob(turn, resizedJob(job, volume, size));
    }
    return deploymentStarted(plan);
  });
};

function usersOf(state: MarathonState, { id, name, appId, instanceId, containerPath }: Volume): readonly VolumeUser[] {
  if (name !== undefined) return state.volumes.named.get(name)?.volumes[0].uuid === id ? usersOfVolume(state, name) : [];
  const spec = state.instances.get(instanceId) && state.root.apps.get(appId);
  return spec && localVolumesOf(spec).some((one) => one.containerPath === containerPath)
    ? [{ id: appId, isJob: false, spec }]
    : [];
}

function resizedApp(app: App, volume: Volume, size: number | undefined, version: string): App {
  const { id, pod, container } = app;
  const versionInfo = { lastScalingAt: version, lastConfigChangeAt: version };
  if (pod) {
    const volumes = pod.volumes.map((one) => withSize(one, one.name, id, volume, size));
    return podAsApp({ ...pod, version, volumes }, versionInfo);
  }
  const volumes = container?.volumes.map((one) => withSize(one, one.containerPath, id, volume, size)) ?? [];
  return withLabelsOfFields({ ...app, version, versionInfo, container: container && { ...container, volumes } });
}

function resizedJob(job: Job, volume: Volume, size: number | undefined): Job {
  const volumes = job.run.volumes.map((one) => withSize(one, one.containerPath, jobPath(job.id), volume, size));
  return { ...job, run: { ...job.run, volumes } };
}

function withSize<Entry extends { readonly persistent?: object | undefined; readonly named?: NamedVolume | undefined }>(
  entry: Entry,
  path: string,
  definitionId: string,
  { name, containerPath }: Volume,
  size: number | undefined,
): Entry {
  const { persistent, named } = entry;
  if (named && fullVolumeName(named.name, definitionId) === name) return { ...entry, named: { ...named, size } };
  return persistent && name === undefined && path === containerPath ? { ...entry, persistent: { ...persistent, size } } : entry;
}
