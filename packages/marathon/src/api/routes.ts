/** Maps the routes declared in `@mesolite/api` to their handlers in the core. */
import {
  appFields,
  type CoreOperationId,
  coreOperations,
  openApiDocument,
  type Operation,
  pathPatternOf,
  toJsonSchema,
} from "@mesolite/api";
import type { ApiRequestEvent } from "../messages.ts";
import { forbidden, type MarathonAction } from "../permissions/permissions.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { absoluteId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { listKeptImages } from "./kept-images.ts";
import { getProject, listProjects, restartProject, startProject, stopProject } from "./projects.ts";
import { protectedChange, protectedWrite } from "./protect-routes.ts";
import { protectProject, unprotectProject } from "./protection.ts";
import { json, refusalResponse } from "./responses.ts";
import { listAppSummaries } from "./app-summaries.ts";
import { applyDefinitions } from "./apply.ts";
import { getApp, getAppVersion, listApps, listAppTasks, listAppVersions } from "./apps-read.ts";
import { createApp, deleteApp, patchApps, patchOneApp, putApps, putOneApp, restartApp, restartPod } from "./apps-write.ts";
import { listCertificates, resetCertificateDelay } from "./certificates.ts";
import { deleteDeployment, listDeployments, promoteDeployment } from "./deployments.ts";
import { destroyEarlierValues, listEarlierValues, readSelection, restoreEarlierValues } from "./earlier-values.ts";
import { deleteEvacuation, getEvacuation, listEvacuations, putEvacuation } from "./evacuations.ts";
import { addCallback, listCallbacks, removeCallback } from "./event-subscriptions.ts";
import { explainApp, explainJob } from "./explain.ts";
import { getGroup, getGroupVersion, listGroupApps, listGroupVersions } from "./groups-read.ts";
import { createGroup, deleteGroup, patchGroup, putGroup } from "./groups-write.ts";
import { getHistory } from "./history.ts";
import { deleteLeader, getInfo, getLeader, getMetronomeInfo, listPlugins, ping } from "./info.ts";
import { getJob, getRun, getSchedule, listJobs, listRuns, listSchedules, listWaitingRuns } from "./jobs-read.ts";
import {
  createJob,
  createRun,
  mayBeTooLarge,
  createSchedule,
  deleteJob,
  deleteSchedule,
  putRunPriority,
  stopRun,
  submitRun,
  updateJob,
  updateSchedule,
  updateScheduledJob,
} from "./jobs-write.ts";
import { keepingExtensions } from "./keep-extensions.ts";
import { getMetrics, getPrometheusMetrics } from "./metrics.ts";
import { listNetworks } from "./networks.ts";
import { getPod, getPodStatus, getPodVersion, listPods, listPodStatuses, listPodVersions } from "./pods-read.ts";
import { createPod, deletePod, deletePodInstance, deletePodInstances, putPod } from "./pods-write.ts";
import { listQueue, resetQueueDelay } from "./queue.ts";
import { planRebalance } from "./rebalance-plan.ts";
import { cancelMoves, listMoves, startMoves } from "./rebalance.ts";
import { withRecordedValues } from "./release-values.ts";
import { createRelease, listReleases, rollBackRelease, sealRelease } from "./releases.ts";
import type { Change, Explain, Params, Preview, Read, Simulate, Write } from "./request.ts";
import { getRunQueue } from "./run-queue.ts";
import { deleteSecret, listSecrets, putSecret, type SealBody, sealBody } from "./secrets.ts";
import { getService, serviceHandlers } from "./services.ts";
import { deleteAppTask, deleteAppTasks, deleteTasks, listTasks } from "./tasks.ts";
import { changeVariables, listVariables, sealVariables } from "./variables.ts";
import { rollBackOneApp, rollBackOnePod } from "./versions.ts";
import { listVolumeBackups } from "./volume-backups.ts";
import { deleteVolumeOperation, getVolumeOperation, listVolumeOperations, postVolumeOperations } from "./volume-operations.ts";
import { deleteVolume, listVolumes } from "./volumes.ts";
import { resizeVolume } from "./resize-volume.ts";

type Handler =
  | { readonly read: Read | Explain | Simulate }
  | {
      /** Whether the result depends on the cluster's agents, so that the write should wait for a fresh list of them. */
      readonly needsAgentList?: (state: MarathonState, params: Params, request: ApiRequestEvent) => boolean;
      readonly write: Write;
      readonly preview?: Preview;
      readonly sealBody?: SealBody;
    }
  | { readonly change: Change; readonly sealBody?: SealBody };

export type Route = Handler & { readonly operation: Operation; readonly method: string; readonly pattern: RegExp };

/**
 * Wraps a read handler so that it requires permission to view the app. A path such as `/eng/*` selects all apps below a group and
 * is not checked here: the handler filters the apps itself.
 */
function readApp(read: Read): Handler {
  return {
    read: (state, params, request, nowMs) => {
      const id = absoluteId(params[0] ?? "");
      const refusal = id.endsWith("/*") ? undefined : forbidden(state, request, "view_apps", id);
      return refusal ? refusalResponse(refusal) : read(state, params, request, nowMs);
    },
  };
}

/** A read that requires permission to view a part of Marathon itself. */
function readPart(part: string, read: Read): Handler {
  return {
    read: (state, params, request, nowMs) => {
      const refusal = forbidden(state, request, "view_marathon", part);
      return refusal ? refusalResponse(refusal) : read(state, params, request, nowMs);
    },
  };
}

/** A read that requires permission to view one job. */
function readJob(read: Read | Explain): Handler {
  return {
    read: (state, params, request, nowMs) => {
      const refusal = forbidden(state, request, "view_apps", jobPath(params[0] ?? ""));
      return refusal ? refusalResponse(refusal) : read(state, params, request, nowMs);
    },
  };
}

/** A write that requires a permission on an existing job. */
function writeJob(write: Write, action: MarathonAction = "update_apps"): Handler {
  return {
    write: (turn, params, request) => {
      const refusal = forbidden(turn.state, request, action, jobPath(params[0] ?? ""));
      return refusal ? refusalResponse(refusal) : write(turn, params, request);
    },
  };
}

/** The OpenAPI document. It is built lazily on the first request, because building it takes several milliseconds. */
let openApiText: string | undefined;

const handlers: Readonly<Record<CoreOperationId, Handler>> = {
  ping: { read: ping },
  getMetrics: readPart("metrics", getMetrics),
  getPrometheusMetrics: readPart("metrics", getPrometheusMetrics),
  getInfo: { read: getInfo },
  getLeader: readPart("leader", getLeader),
  abdicate: { write: deleteLeader },
  listPlugins: { read: listPlugins },
  listCallbacks: readPart("events", listCallbacks),
  addCallback: { write: addCallback },
  removeCallback: { write: removeCallback },
  getOpenApi: {
    read: (state) => ({ status: 200, body: (openApiText ??= JSON.stringify(openApiDocument(state.config.version))) }),
  },
  getAppSchema: { read: () => json(toJsonSchema(appFields, "request")) },
  listApps: { read: listApps },
  listAppSummaries: { read: listAppSummaries },
  createApp: { change: createApp },
  putApps: { change: keepingExtensions("apps", putApps) },
  patchApps: { change: keepingExtensions("apps", patchApps) },
  restartApp: { change: restartApp },
  rollBackApp: { change: rollBackOneApp },
  listAppVersions: readApp(listAppVersions),
  getAppVersion: readApp(getAppVersion),
  listAppTasks: readApp(listAppTasks),
  killAppTasks: { change: deleteAppTasks },
  killAppTask: { change: deleteAppTask },
  explainApp: { read: explainApp },
  getApp: readApp(getApp),
  putApp: { change: keepingExtensions("app", putOneApp) },
  patchApp: { change: keepingExtensions("app", patchOneApp) },
  deleteApp: { change: deleteApp },
  listPods: { read: listPods },
  createPod: { change: createPod },
  listPodStatuses: { read: listPodStatuses },
  getPodStatus: readApp(getPodStatus),
  listPodVersions: readApp(listPodVersions),
  getPodVersion: readApp(getPodVersion),
  killPodInstances: { write: deletePodInstances },
  killPodInstance: { write: deletePodInstance },
  restartPod: { change: restartPod },
  rollBackPod: { change: rollBackOnePod },
  getPod: readApp(getPod),
  putPod: { change: keepingExtensions("pod", putPod) },
  deletePod: { change: deletePod },
  listTasks: { read: listTasks },
  killTasks: { change: deleteTasks },
  getRootGroup: { read: getGroup },
  createGroup: { change: createGroup },
  putRootGroup: { change: keepingExtensions("group", putGroup) },
  deleteRootGroup: { change: deleteGroup },
  listRootGroupVersions: { read: (state, _params, request, nowMs) => listGroupVersions(state, ["/"], request, nowMs) },
  getRootGroupVersion: {
    read: (state, [version = ""], request, nowMs) => getGroupVersion(state, ["/", version], request, nowMs),
  },
  listGroupVersions: { read: listGroupVersions },
  getGroupVersion: { read: getGroupVersion },
  listRootGroupApps: { read: (state, _params, request, nowMs) => listGroupApps(state, ["/"], request, nowMs) },
  listGroupApps: { read: listGroupApps },
  getGroup: { read: getGroup },
  createSubgroup: { change: createGroup },
  putGroup: { change: keepingExtensions("group", putGroup) },
  patchGroup: { change: patchGroup },
  deleteGroup: { change: deleteGroup },
  apply: { change: applyDefinitions },
  listProjects: { read: listProjects },
  getProject: { read: getProject },
  stopProject: { change: stopProject },
  startProject: { change: startProject },
  restartProject: { change: restartProject },
  protectProject: { write: protectProject },
  unprotectProject: { write: unprotectProject },
  listVariables: { read: listVariables },
  changeVariables: { write: changeVariables, sealBody: sealVariables },
  createRelease: { change: withRecordedValues(createRelease), sealBody: sealRelease },
  listReleases: { read: listReleases },
  rollBackRelease: { change: rollBackRelease },
  listDeployments: { read: listDeployments },
  deleteDeployment: { change: deleteDeployment },
  promoteDeployment: { write: promoteDeployment },
  listSecrets: { read: listSecrets },
  putSecret: { write: putSecret, sealBody },
  deleteSecret: { write: deleteSecret },
  listEarlierValues: { read: listEarlierValues },
  restoreEarlierValues: { write: restoreEarlierValues, sealBody: readSelection },
  destroyEarlierValues: { write: destroyEarlierValues, sealBody: readSelection },
  listCertificates: { read: listCertificates },
  resetCertificateDelay: { write: resetCertificateDelay },
  listNetworks: { read: listNetworks },
  ...serviceHandlers,
  getService: readApp(getService),
  getHistory: { read: getHistory },
  listKeptImages: { read: listKeptImages },
  listVolumes: { read: listVolumes },
  deleteVolume,
  resizeVolume: { change: resizeVolume },
  listVolumeOperations: { read: listVolumeOperations },
  startVolumeOperations: postVolumeOperations,
  getVolumeOperation: { read: getVolumeOperation },
  cancelVolumeOperation: { write: deleteVolumeOperation },
  listVolumeBackups: { read: listVolumeBackups },
  listEvacuations: { read: listEvacuations },
  getEvacuation: { read: getEvacuation },
  putEvacuation,
  deleteEvacuation: { write: deleteEvacuation },
  planRebalance: { read: planRebalance },
  listMoves: { read: listMoves },
  startMoves,
  cancelMoves: { write: cancelMoves },
  getQueue: { read: listQueue },
  resetLaunchDelay: { write: resetQueueDelay },
  getMetronomeInfo: { read: getMetronomeInfo },
  getMetronomeLeader: readPart("leader", getLeader),
  getMetronomeMetrics: readPart("metrics", getMetrics),
  listJobs: { read: listJobs },
  createJob,
  getJob: readJob(getJob),
  putJob: updateJob,
  deleteJob: writeJob(deleteJob, "delete_apps"),
  listSchedules: readJob(listSchedules),
  createSchedule: writeJob(createSchedule),
  getSchedule: readJob(getSchedule),
  putSchedule: writeJob(updateSchedule),
  deleteSchedule: writeJob(deleteSchedule),
  listRuns: readJob(listRuns),
  startRun: { ...writeJob(createRun), needsAgentList: mayBeTooLarge },
  getRun: readJob(getRun),
  putRunPriority: writeJob(putRunPriority),
  stopRun: writeJob(stopRun),
  explainJob: readJob(explainJob),
  getJobQueue: { read: listWaitingRuns },
  getRunQueue: { read: getRunQueue },
  submitRun,
  createScheduledJob: createJob,
  putScheduledJob: updateScheduledJob,
};

/** No write reaches its handler, or is applied, without the check of protected projects. */
function withProtection(id: string, handler: Handler): Handler {
  if ("read" in handler) return handler;
  if ("change" in handler) return { ...handler, change: protectedChange(id, handler.change) };
  const { write, preview } = handler;
  return {
    ...handler,
    write: (turn, params, request) => protectedWrite(id, turn, params, request) ?? write(turn, params, request),
    ...(preview && {
      preview: (state, params, request, nowMs) =>
        protectedWrite(id, { state, nowMs }, params, request) ?? preview(state, params, request, nowMs),
    }),
  };
}

/** The first route that matches a request serves it. */
export const routes: readonly Route[] = Object.entries(coreOperations).map(([id, operation]) => ({
  operation,
  method: operation.method,
  pattern: pathPatternOf(operation.path),
  ...withProtection(id, handlers[id as CoreOperationId]),
}));
