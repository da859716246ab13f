import { forbidden, type MarathonAction } from "../rights/rights.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { json, refusalAnswer } from "./answers.ts";
import { applyDefinitions } from "./apply.ts";
import { getApp, getAppVersion, listApps, listAppTasks, listAppVersions } from "./apps-read.ts";
import { createApp, deleteApp, patchApps, patchOneApp, putApps, putOneApp, restartApp, restartPod } from "./apps-write.ts";
import { deleteDeployment, listDeployments, promoteDeployment } from "./deployments.ts";
import { addCallback, listCallbacks, removeCallback } from "./event-subscriptions.ts";
import { explainApp, explainJob } from "./explain.ts";
import { getGroup, getGroupVersion, listGroupApps, listGroupVersions } from "./groups-read.ts";
import { createGroup, deleteGroup, patchGroup, putGroup } from "./groups-write.ts";
import { deleteLeader, getInfo, getLeader, getMetronomeInfo, listPlugins, ping } from "./info.ts";
import { getJob, getRun, getSchedule, listJobs, listRuns, listSchedules, listWaitingRuns } from "./jobs-read.ts";
import {
  createJob,
  createRun,
  createSchedule,
  deleteJob,
  deleteSchedule,
  stopRun,
  updateJob,
  updateSchedule,
  updateScheduledJob,
} from "./jobs-write.ts";
import { getMetrics, getPrometheusMetrics } from "./metrics.ts";
import { type RoutePath, openApi } from "./openapi/openapi.ts";
import { getPod, getPodStatus, getPodVersion, listPods, listPodStatuses, listPodVersions } from "./pods-read.ts";
import { createPod, deletePod, deletePodInstance, deletePodInstances, putPod } from "./pods-write.ts";
import { listQueue, resetQueueDelay } from "./queue.ts";
import type { Change, Explain, Preview, Read, Write } from "./request.ts";
import { deleteSecret, listSecrets, putSecret, sealBody } from "./secrets.ts";
import { deleteAppTask, deleteAppTasks, deleteTasks, listTasks } from "./tasks.ts";
import { rollBackOneApp, rollBackOnePod } from "./versions.ts";
import { deleteVolume, listVolumes } from "./volumes.ts";

export type Route = RoutePath & { readonly pattern: RegExp } & (
    | { readonly read: Read | Explain }
    | { readonly write: Write; readonly preview?: Preview; readonly sealBody?: typeof sealBody }
    | { readonly change: Change }
  );

/** `*` catches an id with its slashes, `:` one segment; `::` stands for itself. The first route that fits wins. */
function pattern(text: string): RegExp {
  return new RegExp(
    `^${text
      .replaceAll(".", "\\.")
      .replaceAll("*", "(.+)")
      .replace(/(?<!:):(?!:)/g, "([^/]+)")}$`,
  );
}

function get(path: string, read: Read | Explain): Route {
  return { method: "GET", path, pattern: pattern(path), read };
}

/** A read of one app, for who may see it. Of all below a group, `/eng/*`, everybody gets what he may see. */
function getApps(path: string, read: Read | Explain): Route {
  return get(path, (state, params, request, nowMs) => {
    const id = absoluteId(params[0] ?? "");
    const refusal = id.endsWith("/*") ? undefined : forbidden(state, request, "view_apps", id);
    return refusal ? refusalAnswer(refusal) : read(state, params, request, nowMs);
  });
}

/** A read of what is no app's. */
function getPart(path: string, part: string, read: Read | Explain): Route {
  return get(path, (state, params, request, nowMs) => {
    const refusal = forbidden(state, request, "view_marathon", part);
    return refusal ? refusalAnswer(refusal) : read(state, params, request, nowMs);
  });
}

/** A read of one job, for who may see it. */
function getJobs(path: string, read: Read | Explain): Route {
  return get(path, (state, params, request, nowMs) => {
    const refusal = forbidden(state, request, "view_apps", jobPath(params[0] ?? ""));
    return refusal ? refusalAnswer(refusal) : read(state, params, request, nowMs);
  });
}

function write(method: string, path: string, handler: Write): Route {
  return { method, path, pattern: pattern(path), write: handler };
}

/** A change of one job that is there, or of its runs. */
function writeJob(method: string, path: string, handler: Write, action: MarathonAction = "update_apps"): Route {
  return write(method, path, (turn, params, request) => {
    const refusal = forbidden(turn.state, request, action, jobPath(params[0] ?? ""));
    return refusal ? refusalAnswer(refusal) : handler(turn, params, request);
  });
}

function definition(method: string, path: string, handlers: { readonly write: Write; readonly preview: Preview }): Route {
  return { method, path, pattern: pattern(path), ...handlers };
}

function change(method: string, path: string, handler: Change): Route {
  return { method, path, pattern: pattern(path), change: handler };
}

/** Made when somebody asks for it first: that takes some milliseconds. */
let document: ReturnType<typeof openApi> | undefined;

function described(version: string): ReturnType<typeof openApi> {
  return (document ??= openApi(routes, version));
}

/** All routes of Marathon that the core answers. Paths are given without doubled or trailing slashes. */
export const routes: readonly Route[] = [
  get("/ping", ping),
  getPart("/metrics", "metrics", getMetrics),
  getPart("/metrics/prometheus", "metrics", getPrometheusMetrics),
  get("/v2/info", getInfo),
  getPart("/v2/leader", "leader", getLeader),
  write("DELETE", "/v2/leader", deleteLeader),
  get("/v2/plugins", listPlugins),
  getPart("/v2/eventSubscriptions", "events", listCallbacks),
  write("POST", "/v2/eventSubscriptions", addCallback),
  write("DELETE", "/v2/eventSubscriptions", removeCallback),
  get("/v2/openapi.json", (state) => json(described(state.config.version))),
  get("/v2/schemas/app", (state) => json(described(state.config.version).components.schemas["App"])),
  get("/v2/apps", listApps),
  change("POST", "/v2/apps", createApp),
  change("PUT", "/v2/apps", putApps),
  change("PATCH", "/v2/apps", patchApps),
  change("POST", "/v2/apps/*/restart", restartApp),
  change("POST", "/v2/apps/*/rollback", rollBackOneApp),
  getApps("/v2/apps/*/versions", listAppVersions),
  getApps("/v2/apps/*/versions/:", getAppVersion),
  getApps("/v2/apps/*/tasks", listAppTasks),
  change("DELETE", "/v2/apps/*/tasks", deleteAppTasks),
  change("DELETE", "/v2/apps/*/tasks/:", deleteAppTask),
  get("/v2/apps/*/explain", explainApp),
  getApps("/v2/apps/*", getApp),
  change("PUT", "/v2/apps/*", putOneApp),
  change("PATCH", "/v2/apps/*", patchOneApp),
  change("DELETE", "/v2/apps/*", deleteApp),
  get("/v2/pods", listPods),
  change("POST", "/v2/pods", createPod),
  get("/v2/pods/::status", listPodStatuses),
  getApps("/v2/pods/*::status", getPodStatus),
  getApps("/v2/pods/*::versions", listPodVersions),
  getApps("/v2/pods/*::versions/:", getPodVersion),
  write("DELETE", "/v2/pods/*::instances", deletePodInstances),
  write("DELETE", "/v2/pods/*::instances/:", deletePodInstance),
  change("POST", "/v2/pods/*/restart", restartPod),
  change("POST", "/v2/pods/*/rollback", rollBackOnePod),
  getApps("/v2/pods/*", getPod),
  change("PUT", "/v2/pods/*", putPod),
  change("DELETE", "/v2/pods/*", deletePod),
  get("/v2/tasks", listTasks),
  change("POST", "/v2/tasks/delete", deleteTasks),
  get("/v2/groups", getGroup),
  change("POST", "/v2/groups", createGroup),
  change("PUT", "/v2/groups", putGroup),
  change("DELETE", "/v2/groups", deleteGroup),
  get("/v2/groups/versions", (state, _params, request, nowMs) => listGroupVersions(state, ["/"], request, nowMs)),
  get("/v2/groups/versions/:", (state, [version = ""], request, nowMs) => getGroupVersion(state, ["/", version], request, nowMs)),
  get("/v2/groups/*/versions", listGroupVersions),
  get("/v2/groups/*/versions/:", getGroupVersion),
  get("/v2/groups/apps", (state, _params, request, nowMs) => listGroupApps(state, ["/"], request, nowMs)),
  get("/v2/groups/*/apps", listGroupApps),
  get("/v2/groups/*", getGroup),
  change("POST", "/v2/groups/*", createGroup),
  change("PUT", "/v2/groups/*", putGroup),
  change("PATCH", "/v2/groups/*", patchGroup),
  change("DELETE", "/v2/groups/*", deleteGroup),
  change("POST", "/v2/apply", applyDefinitions),
  get("/v2/deployments", listDeployments),
  change("DELETE", "/v2/deployments/:", deleteDeployment),
  write("POST", "/v2/deployments/:/promote", promoteDeployment),
  get("/v2/secrets", listSecrets),
  { ...write("PUT", "/v2/secrets/*", putSecret), sealBody },
  write("DELETE", "/v2/secrets/*", deleteSecret),
  get("/v2/volumes", listVolumes),
  definition("DELETE", "/v2/volumes/:", deleteVolume),
  get("/v2/queue", listQueue),
  write("DELETE", "/v2/queue/*/delay", resetQueueDelay),
  get("/info", getMetronomeInfo),
  getPart("/leader", "leader", getLeader),
  getPart("/v1/metrics", "metrics", getMetrics),
  get("/v1/jobs", listJobs),
  definition("POST", "/v1/jobs", createJob),
  getJobs("/v1/jobs/:", getJob),
  definition("PUT", "/v1/jobs/:", updateJob),
  writeJob("DELETE", "/v1/jobs/:", deleteJob, "delete_apps"),
  getJobs("/v1/jobs/:/schedules", listSchedules),
  writeJob("POST", "/v1/jobs/:/schedules", createSchedule),
  getJobs("/v1/jobs/:/schedules/:", getSchedule),
  writeJob("PUT", "/v1/jobs/:/schedules/:", updateSchedule),
  writeJob("DELETE", "/v1/jobs/:/schedules/:", deleteSchedule),
  getJobs("/v1/jobs/:/runs", listRuns),
  writeJob("POST", "/v1/jobs/:/runs", createRun),
  getJobs("/v1/jobs/:/runs/:", getRun),
  writeJob("POST", "/v1/jobs/:/runs/:/actions/stop", stopRun),
  getJobs("/v1/jobs/:/explain", explainJob),
  get("/v1/queue", listWaitingRuns),
  definition("POST", "/v0/scheduled-jobs", createJob),
  definition("PUT", "/v0/scheduled-jobs/:", updateScheduledJob),
];
