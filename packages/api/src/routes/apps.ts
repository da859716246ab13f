/** The routes for apps. */
import { appDefinitionSchema, appFields, appUpdateSchema } from "../app-definition.ts";
import { appSummaryListSchema } from "../app-summary.ts";
import { appListSchema, appResponseSchema, appSchema, appWildcardSchema, versionListSchema } from "../apps.ts";
import { deploymentResultSchema } from "../deployments.ts";
import { appExplanationSchema } from "../explain.ts";
import { bulkBodyBytes, dryRun, embed, force, type Operation, optionalText } from "../operation.ts";
import { array, boolean, union } from "../schema.ts";
import { killedTaskSchema, taskListSchema } from "../tasks.ts";
import {
  appEmbeds,
  change,
  changeErrors,
  created,
  deployed,
  json,
  kill,
  killed,
  planned,
  returns,
  rollback,
  tasksOrText,
  deleteVolumes,
  removalErrors,
} from "./shared-parts.ts";
import { enforcement } from "../objections.ts";

const partialUpdate = boolean(
  "Whether omitted fields keep their values. If false, omitted fields are reset to their defaults.",
).default(true);
const appUpdates = array(appUpdateSchema, "The apps. Each needs an `id`.").named("Apps");

export const appOperations = {
  listApps: {
    method: "GET",
    path: "/v2/apps",
    summary: "List apps",
    query: {
      cmd: optionalText("Only apps whose command contains this text."),
      id: optionalText("Only apps whose ID contains this text."),
      label: optionalText("A label selector: `k`, `k==v`, `k!=v`, `k in (a,b)` or `k notin (a,b)`, joined by commas."),
      embed: embed(appEmbeds("apps.")),
      fields: optionalText(
        "A comma-separated list of the field names to return. The filter applies at every nesting level, and it can also remove fields that the schema marks as required. Mesolite only.",
      ),
    },
    responses: { 200: returns(appListSchema) },
    errors: { 422: ["invalidParameter"] },
  },
  listAppSummaries: {
    method: "GET",
    path: "/v2/apps::summary",
    summary: "List the state of apps and pods, with the main reason for it",
    query: { app: optionalText("Only this app or pod, or the members of this group.") },
    responses: { 200: returns(appSummaryListSchema) },
  },
  createApp: {
    method: "POST",
    path: "/v2/apps",
    summary: "Create an app",
    query: change,
    body: json(appFields),
    responses: { 200: planned, 201: created(appSchema, "The new app.") },
    errors: changeErrors(),
  },
  putApps: {
    method: "PUT",
    path: "/v2/apps",
    summary: "Create or update several apps",
    query: { ...change, partialUpdate },
    body: json(appUpdates),
    maxBodyBytes: bulkBodyBytes,
    responses: deployed,
    errors: changeErrors("appNotFound"),
  },
  patchApps: {
    method: "PATCH",
    path: "/v2/apps",
    summary: "Update fields of several apps",
    query: change,
    body: json(appUpdates),
    maxBodyBytes: bulkBodyBytes,
    responses: deployed,
    errors: changeErrors("appNotFound"),
  },
  restartApp: {
    method: "POST",
    path: "/v2/apps/{appId}/restart",
    summary: "Replace all instances of an app in a rolling restart",
    query: change,
    responses: deployed,
    errors: changeErrors("appNotFound"),
  },
  rollBackApp: {
    method: "POST",
    path: "/v2/apps/{appId}/rollback",
    summary: "Roll back an app to its last healthy version",
    query: rollback,
    responses: deployed,
    errors: changeErrors("appNotFound"),
  },
  listAppVersions: {
    method: "GET",
    path: "/v2/apps/{appId}/versions",
    summary: "List the versions of an app",
    query: { embed: embed(["history"]) },
    responses: { 200: returns(versionListSchema) },
    errors: { 404: ["appNotFound"] },
  },
  getAppVersion: {
    method: "GET",
    path: "/v2/apps/{appId}/versions/{version}",
    summary: "Get a stored version of an app",
    responses: { 200: returns(appDefinitionSchema) },
    errors: { 404: ["appNotFound"], 422: ["invalidParameter"] },
  },
  listAppTasks: {
    method: "GET",
    path: "/v2/apps/{appId}/tasks",
    summary: "List the tasks of an app",
    responses: tasksOrText,
    errors: { 404: ["appNotFound"] },
  },
  killAppTasks: {
    method: "DELETE",
    path: "/v2/apps/{appId}/tasks",
    summary: "Kill the tasks of an app",
    query: { host: optionalText("Only tasks on this host."), ...kill },
    responses: { 200: killed(taskListSchema) },
    errors: changeErrors("appNotFound"),
  },
  killAppTask: {
    method: "DELETE",
    path: "/v2/apps/{appId}/tasks/{taskId}",
    summary: "Kill one task of an app",
    query: kill,
    responses: { 200: killed(killedTaskSchema) },
    errors: changeErrors("appNotFound", "taskNotFound"),
  },
  explainApp: {
    method: "GET",
    path: "/v2/apps/{appId}/explain",
    summary: "Explain why an app or pod is not running as requested",
    responses: { 200: returns(appExplanationSchema) },
    errors: { 404: ["appNotFound"] },
  },
  getApp: {
    method: "GET",
    path: "/v2/apps/{appId}",
    summary: "Get an app",
    query: { embed: embed(appEmbeds("app.")) },
    responses: {
      200: returns(
        union([appResponseSchema, appWildcardSchema]),
        "The app. If the ID ends with `/*`, the response contains all apps in that group and its subgroups.",
      ),
    },
    errors: { 404: ["appNotFound"] },
  },
  putApp: {
    method: "PUT",
    path: "/v2/apps/{appId}",
    summary: "Create or update an app",
    query: { ...change, partialUpdate },
    body: json(appUpdateSchema),
    responses: { ...deployed, 201: created(deploymentResultSchema, "The app was created.") },
    errors: changeErrors("appNotFound"),
  },
  patchApp: {
    method: "PATCH",
    path: "/v2/apps/{appId}",
    summary: "Update fields of an app",
    query: change,
    body: json(appUpdateSchema),
    responses: deployed,
    errors: changeErrors("appNotFound"),
  },
  deleteApp: {
    method: "DELETE",
    path: "/v2/apps/{appId}",
    summary: "Delete an app, and retain its persistent volumes",
    query: { force: force.default(true), dryRun, deleteVolumes, ...enforcement },
    responses: deployed,
    errors: removalErrors("appNotFound"),
  },
} satisfies Record<string, Operation>;
