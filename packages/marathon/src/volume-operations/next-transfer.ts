import { type CopyTransfer, isStoredImage, type PullTransfer, type SavedData, type Transfer } from "@mesolite/base";
import { must } from "@mesolite/base";
import {
  isReplacing,
  readsBackup,
  type TransferOrder,
  type VolumeOperationRecord,
  type VolumeSet,
} from "../model/volume-operation.ts";
import { registrySecretOf } from "../permissions/registry-logins.ts";
import type { App, DockerImage } from "../runspec/app/app.ts";
import { normalisePath } from "../runspec/app/host-data.ts";
import { secretName } from "../runspec/secret-uses.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { releaseOf } from "../versions/release-history.ts";
import { planBackup } from "../volume-backups/plan-backup.ts";
import { hooksOf } from "./backup-hooks.ts";
import { homeOf } from "./check-destination.ts";
import { pathInVolume } from "./plan-backup-read.ts";
import { limitOf } from "./plan-sources.ts";
import { declarationsOf, isAgentDown, liveUsersOf, locationOf, subjectOf } from "./volume-sets.ts";

const defaultMaxPauseSeconds = 60;

/** Returns the agent that runs the transfers of an operation. */
export function workerOf(record: VolumeOperationRecord): string {
  const [first] = record.sets;
  if (record.marksOldCopies) return homeOf(record)?.agentId ?? "";
  if (readsBackup(record)) return record.to?.agentId ?? "";
  return (first?.next ?? first?.current)?.agent.agentId ?? "";
}

/** Returns the next transfer of the current step, or undefined if the step has completed all of them. */
export function nextTransfer(state: MarathonState, record: VolumeOperationRecord): TransferOrder["transfer"] | undefined {
  const { step, sets, passes } = record;
  if (isReplacing(record) && step !== "starting") return pullOf(state, record) ?? fillsOf(state, record)[passes];
  if (passes > 0) return undefined;
  if (step !== "starting") return readsBackup(record) ? backupReadOf(state, record) : readOf(state, record);
  const old = sets.flatMap((set) => set.current?.volumes.map((volume) => locationOf(set, volume).persistenceId) ?? []);
  return { kind: "outdate", persistenceIds: old };
}

/** Returns an image that the new agent must have before a running app stops. */
function pullOf(state: MarathonState, record: VolumeOperationRecord): PullTransfer | undefined {
  const { step, kind, sets, passes, pulledImages } = record;
  if (step !== "copying" || (kind === "import" && passes === 0)) return undefined;
  for (const { appId, id, task, agent, condition } of liveUsersOf(state, sets)) {
    const app = state.root.apps.get(appId);
    if (!app || !agent || condition !== "Running" || agent.agentId === workerOf(record) || isAgentDown(state, agent.agentId))
      continue;
    const image = imagesOf(app).find((one) => !pulledImages?.includes(one.image));
    if (!image) continue;
    const { pullConfig, forcePullImage } = image;
    return {
      kind: "pull",
      image: image.image,
      forcePullImage,
      imageIds: app?.compose?.imageId?.match(/sha256:[0-9a-f]{64}/g) ?? undefined,
      owner: { frameworkId: state.frameworkId ?? "", executorId: task?.id ?? id, roles: [app.role] },
      secret: pullConfig ? secretName(app.secrets, pullConfig.secret) : registrySecretOf(state, appId, image.image),
    };
  }
  return undefined;
}

/** Leaves out the images whose registry login may be in a fetched file, which only a launch has. */
function imagesOf({ pod, container, fetch }: App): readonly Pick<DockerImage, "image" | "forcePullImage" | "pullConfig">[] {
  const all = pod?.containers.map(({ image, artifacts }) => ({
    docker: image && { image: image.id, forcePullImage: image.forcePull ?? false, pullConfig: image.pullConfig },
    fetch: artifacts,
  })) ?? [{ docker: container?.docker, fetch }];
  return all.flatMap((one) =>
    one.docker && (one.fetch.length === 0 || one.docker.pullConfig || isStoredImage(one.docker.image)) ? one.docker : [],
  );
}

function backupReadOf(state: MarathonState, { sets, request: { path } }: VolumeOperationRecord): Transfer {
  const volumes = sets.flatMap(savedDataOf);
  if (path === undefined) return { kind: "verify", volumes };
  const set = must(sets[0], "the volume of a download");
  const relative = pathInVolume(state, set, set.parts[0]!, path) ?? normalisePath(`/${path}`).slice(1);
  return { kind: "download", ...must(volumes[0], "the backup of a download"), path: relative };
}

function savedDataOf({ parts }: VolumeSet): readonly SavedData[] {
  return parts.flatMap(({ source }) => (source?.kind === "restore" ? { snapshotId: source.snapshotId, name: source.name } : []));
}

/** Only a host path, or a copy of a volume that is in use, needs a second pass while the users are stopped. */
function fillsOf(state: MarathonState, { id: key, sets, step, copiedFrom }: VolumeOperationRecord): readonly Transfer[] {
  const hostPaths = sets.flatMap((set) =>
    (set.hostPath ? savedDataOf(set) : []).map((data): Transfer => ({
      kind: "hostRestore",
      ...data,
      path: set.parts[0]!.containerPath,
      key,
      isFinal: step !== "copying",
    })),
  );
  const fills = sets.flatMap((set) =>
    (set.hostPath ? [] : set.parts).map((part, i) => {
      const volume = must(set.next?.volumes[i], "new volume");
      return { ...part, to: locationOf(set, volume), maxBytes: limitOf(state, set, volume) * 2 ** 20 };
    }),
  );
  const copies = (isInUse: boolean, isFinal: boolean): readonly CopyTransfer[] => {
    const found = fills.flatMap(({ source, uuid, to }) =>
      source?.kind === "copy" && (source.uuid === uuid || copiedFrom !== undefined) === isInUse ? { ...source, to } : [],
    );
    return [...new Set(found.map(({ agentId }) => agentId))].map((sourceAgentId) => {
      const volumes = found.flatMap(({ agentId, from, to }) => (agentId === sourceAgentId ? { from, to } : []));
      return { kind: "copy", sourceAgentId, volumes, isFinal };
    });
  };
  if (step !== "copying") return [...copies(true, true), ...hostPaths];
  const imports = fills.flatMap(({ source, to, maxBytes }): Transfer[] =>
    source?.kind === "import" ? [{ kind: "import", to, maxBytes: maxBytes < Infinity ? Math.ceil(maxBytes) : undefined }] : [],
  );
  const volumes = fills.flatMap(({ source, to }) =>
    source?.kind === "restore" ? { snapshotId: source.snapshotId, name: source.name, to } : [],
  );
  const restores: Transfer[] = volumes.length > 0 ? [{ kind: "restore", volumes }] : [];
  return [...imports, ...restores, ...hostPaths, ...copies(false, true), ...copies(true, false)];
}

function readOf(state: MarathonState, { kind, sets, isScheduled = false, beforeMigration }: VolumeOperationRecord): Transfer {
  const members = sets.flatMap((set) =>
    set.parts.map((part) => {
      const pauses = declarationsOf(state, set, part).flatMap(({ backup }) => backup?.maxPauseSeconds ?? []);
      return { set, part, from: locationOf(set, part), pauses, isLive: pauses.includes(0) || undefined };
    }),
  );
  const hooks = members.flatMap(({ set, part }) => hooksOf(state, set, part));
  const paused = members.filter(({ isLive }) => !isLive);
  const limits = paused.flatMap(({ pauses }) => pauses);
  const common = {
    hooks: [...new Map(hooks.map((hook) => [JSON.stringify([hook.taskId, hook.before, hook.after]), hook])).values()],
    maxPauseMs: paused.length === 0 ? 0 : (limits.length > 0 ? Math.min(...limits) : defaultMaxPauseSeconds) * 1000,
  };
  if (kind === "export") return { kind, from: must(members[0], "exported volume").from, ...common };
  const subjects = members.map(({ set, part }) => subjectOf(state, set, part));
  const { names, tags, parentSnapshotId } = planBackup(state, subjects, isScheduled, {
    isBeforeMigration: beforeMigration !== undefined || undefined,
    release: releaseOf(state, subjects[0]?.target ?? "/")?.number,
  });
  const volumes = members.map(({ from, isLive }, i) => ({ from, isLive, name: must(names[i], "name in the backup") }));
  return { kind: "backup", volumes, tags, parentSnapshotId, ...common };
}
