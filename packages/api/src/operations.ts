/** The route table: every route that Marathon serves. The keys are the operation IDs of the OpenAPI document. */
import { appDefinitionSchema, appFields, appUpdateSchema } from "./app-definition.ts";
import { appStateEmbeds } from "./app-state.ts";
import { appSummaryListSchema } from "./app-summary.ts";
import {
  appListSchema,
  appResponseSchema,
  appSchema,
  appWildcardSchema,
  groupVersionListSchema,
  versionListSchema,
  versionsSchema,
} from "./apps.ts";
import { certificateKeysSchema, certificateListSchema } from "./certificates.ts";
import { deploymentResultSchema, deploymentSchema } from "./deployments.ts";
import type { ErrorCode } from "./errors.ts";
import { evacuationListSchema, evacuationRequestSchema, evacuationSchema } from "./evacuations.ts";
import { callbackListSchema, eventSchema, eventSchemas } from "./events.ts";
import { appExplanationSchema } from "./explain.ts";
import { applyResultSchema, definitionsSchema, groupPatchSchema, groupSchema, groupUpdateSchema } from "./groups.ts";
import { defaultHistoryLimit, historyKinds, historySchema, maxHistoryLimit } from "./history.ts";
import { jobFields, scheduleFields } from "./job-definition.ts";
import { jobEmbeds, jobQueueItemSchema, jobRunSchema, jobSchema, scheduleSchema } from "./jobs.ts";
import { dryRun, embed, type Errors, force, type Operation, optionalText, type Response } from "./operation.ts";
import { planSchema } from "./plan.ts";
import { podDefinitionSchema, podFields } from "./pod-definition.ts";
import { instanceIdsSchema, podInstanceSchema, podStatusSchema } from "./pods.ts";
import { queueSchema } from "./queue.ts";
import { appsUsageSchema, scrapeTargetsSchema, usageHistorySchema } from "./resource-usage.ts";
import { moveListSchema, rebalancePlanSchema, rebalanceRequestSchema } from "./rebalance.ts";
import { type AnySchema, array, boolean, enumOf, integer, literal, object, record, string, union, unknown } from "./schema.ts";
import { secretListSchema, secretSchema, secretValueSchema } from "./secrets.ts";
import {
  infoSchema,
  leaderSchema,
  logLevelChangeSchema,
  logLevelsSchema,
  messageSchema,
  metricsSchema,
  metronomeInfoSchema,
  pluginListSchema,
} from "./server-info.ts";
import { serviceListSchema, serviceResponseSchema } from "./service-status.ts";
import { serviceWatcherListSchema, serviceWatchEventSchema, watchReportSchema } from "./services.ts";
import { killedTaskSchema, taskIdsSchema, taskListSchema, volumeListSchema, volumeResponseSchema } from "./tasks.ts";

function json(schema: AnySchema): Readonly<Record<string, AnySchema>> {
  return { "application/json": schema };
}

function returns(schema: AnySchema, description = schema.annotations.description ?? ""): Response {
  return { description, content: json(schema) };
}

function created(schema: AnySchema, description: string): Response {
  return { ...returns(schema, description), headers: ["Marathon-Deployment-Id", "Location", "Warning"] };
}

/**
 * Describes the response to a request that changes something. The body matches one of `schemas`, or is a plan if the request was
 * a dry run. Both cases have status 200.
 */
function changed(schemas: readonly AnySchema[], description: string): Response {
  return {
    ...returns(union([...schemas, planSchema]), `${description} With \`dryRun\`, the response is the plan instead.`),
    headers: ["Marathon-Deployment-Id", "Warning"],
  };
}

function killed(schema: AnySchema): Response {
  return changed(
    [schema, deploymentResultSchema],
    "The task or tasks that are being killed. With `scale`, the response is the deployment instead.",
  );
}

function changeErrors(...notFound: readonly ErrorCode[]): Errors {
  return {
    403: ["tooManyDeployments"],
    ...(notFound.length > 0 ? { 404: notFound } : ({} as Errors)),
    409: ["lockedByDeployment", "alreadyExists", "conflict"],
    422: ["invalidField", "validationFailed", "invalidParameter"],
  };
}

function appEmbeds(prefix: string): readonly string[] {
  const ofMarathon = ["tasks", "counts", "deployments", "readiness", "lastTaskFailure", "failures", "taskStats"];
  return [...ofMarathon, ...appStateEmbeds].map((name) => prefix + name);
}

const change = { force, dryRun };
const partialUpdate = boolean(
  "Whether omitted fields keep their values. If false, omitted fields are reset to their defaults.",
).default(true);
const wipe = boolean("Also destroys the persistent volumes of the instances.").default(false);
const kill = { scale: boolean("Scales the app down instead of replacing the tasks.").default(false), wipe, ...change };
const rollback = {
  version: optionalText("The stored version to roll back to. The default is the last healthy version."),
  dryRun,
};
const groupVersions = returns(
  union([versionsSchema, groupVersionListSchema]),
  "The versions, newest first. The response is a list by default, and an object with `embed=history`.",
);
const groupEmbed = {
  embed: embed(
    ["group.groups", "group.apps", "group.pods", ...appEmbeds("group.apps.")],
    "What to include. The default is groups, apps and pods.",
  ),
};
const jobEmbed = { embed: embed(jobEmbeds) };
const callbackUrl = string("An http:// or https:// URL.");
const appUpdates = array(appUpdateSchema, "The apps. Each needs an `id`.").named("Apps");
const pong = literal("pong");

const planned = returns(planSchema, "The plan of the change. Returned only with `dryRun`.");
const deployed = { 200: changed([deploymentResultSchema], "The deployment has started.") };
const groupCreated = { 200: planned, 201: created(deploymentResultSchema, "The group was created.") };
const groupStored = { ...groupCreated, ...deployed };
const jobCreated = { 200: planned, 201: returns(jobSchema, "The new job.") };
const jobUpdated = {
  200: returns(union([jobSchema, planSchema]), "The stored job. With `dryRun`, the response is the plan instead."),
};
const tasksOrText = {
  200: {
    description:
      "The tasks. The plain text format has one line for each service port, with tab-separated fields: the app, the service port, and the `host:port` of each running task.",
    content: { ...json(taskListSchema), "text/plain": string() },
  },
};

const invalidDefinition: Errors = { 422: ["invalidField", "validationFailed"] };
const callbackErrors: Errors = { 400: ["featureDisabled", "invalidParameter"] };

const selectedIds = array(string(), "Selects apps, pods or groups by ID. The default is all of them.").optional();

const core = {
  ping: {
    method: "GET",
    path: "/ping",
    summary: "Check that Marathon responds",
    responses: {
      200: { description: "Marathon is running.", content: { "text/plain": pong, "text/html": pong, "application/json": pong } },
      204: { description: "The client accepts none of these media types." },
    },
  },
  getMetrics: { method: "GET", path: "/metrics", summary: "Get metrics as JSON", responses: { 200: returns(metricsSchema) } },
  getPrometheusMetrics: {
    method: "GET",
    path: "/metrics/prometheus",
    summary: "Get metrics in the Prometheus text format",
    responses: { 200: { description: "The metrics.", content: { "text/plain": string() } } },
    errors: { 404: ["featureDisabled"] },
  },
  getInfo: {
    method: "GET",
    path: "/v2/info",
    summary: "Get the version, configuration and framework ID",
    responses: { 200: returns(infoSchema) },
  },
  getLeader: {
    method: "GET",
    path: "/v2/leader",
    summary: "Get the address of the leader",
    query: { embed: embed(["outcome"]) },
    responses: { 200: returns(leaderSchema) },
  },
  abdicate: {
    method: "DELETE",
    path: "/v2/leader",
    summary: "Make the leader step down",
    query: {
      backup: optionalText(
        "A `file:///` URI in the same directory as --backup_location. Before the next leader starts, it writes a backup to this file.",
      ),
      restore: optionalText(
        "A `file:///` URI in the same directory as --backup_location, on the machine of the current leader. That leader checks the file before it responds, and the next leader replaces its state with the backup. `GET /v2/leader?embed=outcome` reports the result.",
      ),
    },
    responses: { 200: returns(messageSchema) },
    errors: { 422: ["invalidParameter"] },
  },
  listPlugins: {
    method: "GET",
    path: "/v2/plugins",
    summary: "List plugins (always empty)",
    responses: { 200: returns(pluginListSchema) },
  },
  listCallbacks: {
    method: "GET",
    path: "/v2/eventSubscriptions",
    summary: "List the URLs that events are posted to",
    responses: { 200: returns(callbackListSchema) },
    errors: callbackErrors,
  },
  addCallback: {
    method: "POST",
    path: "/v2/eventSubscriptions",
    summary: "Post all events to a URL",
    query: { callbackUrl },
    responses: { 200: returns(eventSchemas.subscribe_event) },
    errors: callbackErrors,
  },
  removeCallback: {
    method: "DELETE",
    path: "/v2/eventSubscriptions",
    summary: "Stop posting events to a URL",
    query: { callbackUrl },
    responses: { 200: returns(eventSchemas.unsubscribe_event) },
    errors: callbackErrors,
  },
  getOpenApi: {
    method: "GET",
    path: "/v2/openapi.json",
    summary: "Get this OpenAPI document",
    responses: { 200: returns(record(unknown(), "An OpenAPI 3.1 document.")) },
  },
  getAppSchema: {
    method: "GET",
    path: "/v2/schemas/app",
    summary: "Get the JSON Schema of an app definition",
    responses: { 200: returns(record(unknown(), "A JSON Schema.")) },
  },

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
    responses: deployed,
    errors: changeErrors("appNotFound"),
  },
  patchApps: {
    method: "PATCH",
    path: "/v2/apps",
    summary: "Update fields of several apps",
    query: change,
    body: json(appUpdates),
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
    summary: "Delete an app, kill its tasks and destroy its persistent volumes",
    query: { force: force.default(true), dryRun },
    responses: deployed,
    errors: changeErrors("appNotFound"),
  },

  listPods: {
    method: "GET",
    path: "/v2/pods",
    summary: "List pods",
    responses: { 200: returns(array(podDefinitionSchema, "The pods.")) },
  },
  createPod: {
    method: "POST",
    path: "/v2/pods",
    summary: "Create a pod",
    query: change,
    body: json(podFields),
    responses: { 200: planned, 201: created(podDefinitionSchema, "The new pod.") },
    errors: changeErrors(),
  },
  listPodStatuses: {
    method: "GET",
    path: "/v2/pods/::status",
    summary: "Get the status of all pods",
    query: { embed: embed(appStateEmbeds) },
    responses: { 200: returns(array(podStatusSchema, "The pods with their instances.")) },
  },
  getPodStatus: {
    method: "GET",
    path: "/v2/pods/{podId}::status",
    summary: "Get the status of a pod",
    query: { embed: embed(appStateEmbeds) },
    responses: { 200: returns(podStatusSchema) },
    errors: { 404: ["podNotFound"] },
  },
  listPodVersions: {
    method: "GET",
    path: "/v2/pods/{podId}::versions",
    summary: "List the versions of a pod",
    query: { embed: embed(["history"]) },
    responses: {
      200: returns(
        union([versionsSchema, versionListSchema]),
        "The versions, newest first. The response is a list by default, and an object with `embed=history`.",
      ),
    },
    errors: { 404: ["podNotFound"] },
  },
  getPodVersion: {
    method: "GET",
    path: "/v2/pods/{podId}::versions/{version}",
    summary: "Get a stored version of a pod",
    responses: { 200: returns(podDefinitionSchema) },
    errors: { 404: ["podNotFound"], 422: ["invalidParameter"] },
  },
  killPodInstances: {
    method: "DELETE",
    path: "/v2/pods/{podId}::instances",
    summary: "Kill instances of a pod",
    query: { wipe },
    body: json(instanceIdsSchema),
    responses: { 200: returns(array(podInstanceSchema, "The instances that are being killed.")) },
    errors: { 404: ["podNotFound", "instanceNotFound"], 422: ["invalidField"] },
  },
  killPodInstance: {
    method: "DELETE",
    path: "/v2/pods/{podId}::instances/{instanceId}",
    summary: "Kill one instance of a pod",
    query: { wipe },
    responses: { 200: returns(podInstanceSchema) },
    errors: { 404: ["podNotFound", "instanceNotFound"] },
  },
  restartPod: {
    method: "POST",
    path: "/v2/pods/{podId}/restart",
    summary: "Replace all instances of a pod in a rolling restart",
    query: change,
    responses: deployed,
    errors: changeErrors("podNotFound"),
  },
  rollBackPod: {
    method: "POST",
    path: "/v2/pods/{podId}/rollback",
    summary: "Roll back a pod to its last healthy version",
    query: rollback,
    responses: deployed,
    errors: changeErrors("podNotFound"),
  },
  getPod: {
    method: "GET",
    path: "/v2/pods/{podId}",
    summary: "Get a pod",
    responses: { 200: returns(podDefinitionSchema) },
    errors: { 404: ["podNotFound"] },
  },
  putPod: {
    method: "PUT",
    path: "/v2/pods/{podId}",
    summary: "Create or replace a pod",
    query: change,
    body: json(podFields),
    responses: { 200: changed([podDefinitionSchema], "The stored pod.") },
    errors: changeErrors(),
  },
  deletePod: {
    method: "DELETE",
    path: "/v2/pods/{podId}",
    summary: "Delete a pod, kill its instances and destroy its persistent volumes",
    query: change,
    responses: { 200: planned, 202: { description: "The deployment has started.", headers: ["Marathon-Deployment-Id"] } },
    errors: changeErrors("podNotFound"),
  },

  listTasks: {
    method: "GET",
    path: "/v2/tasks",
    summary: "List the tasks of all apps",
    query: { status: array(enumOf(["running", "staging"]), "Only tasks in these states.").optional() },
    responses: tasksOrText,
  },
  killTasks: {
    method: "POST",
    path: "/v2/tasks/delete",
    summary: "Kill tasks by ID",
    query: kill,
    body: json(taskIdsSchema),
    responses: { 200: killed(taskListSchema) },
    errors: changeErrors(),
  },

  getRootGroup: {
    method: "GET",
    path: "/v2/groups",
    summary: "Get the root group with all groups, apps and pods",
    query: groupEmbed,
    responses: { 200: returns(groupSchema) },
  },
  createGroup: {
    method: "POST",
    path: "/v2/groups",
    summary: "Create a group",
    query: change,
    body: json(groupUpdateSchema),
    responses: groupCreated,
    errors: changeErrors("groupNotFound"),
  },
  putRootGroup: {
    method: "PUT",
    path: "/v2/groups",
    summary: "Update the root group, or create or update the group whose ID is in the request body",
    query: change,
    body: json(groupUpdateSchema),
    responses: groupStored,
    errors: changeErrors("groupNotFound"),
  },
  deleteRootGroup: {
    method: "DELETE",
    path: "/v2/groups",
    summary: "Delete all groups, apps and pods, and destroy their persistent volumes",
    query: change,
    responses: deployed,
    errors: changeErrors(),
  },
  listRootGroupVersions: {
    method: "GET",
    path: "/v2/groups/versions",
    summary: "List the versions of the root group",
    query: { embed: embed(["history"]) },
    responses: { 200: groupVersions },
  },
  getRootGroupVersion: {
    method: "GET",
    path: "/v2/groups/versions/{version}",
    summary: "Get a stored version of the root group",
    query: groupEmbed,
    responses: { 200: returns(groupSchema) },
    errors: { 404: ["groupNotFound"], 422: ["invalidParameter"] },
  },
  listGroupVersions: {
    method: "GET",
    path: "/v2/groups/{groupId}/versions",
    summary: "List the versions of a group",
    query: { embed: embed(["history"]) },
    responses: { 200: groupVersions },
    errors: { 404: ["groupNotFound"] },
  },
  getGroupVersion: {
    method: "GET",
    path: "/v2/groups/{groupId}/versions/{version}",
    summary: "Get a stored version of a group",
    query: groupEmbed,
    responses: { 200: returns(groupSchema) },
    errors: { 404: ["groupNotFound"], 422: ["invalidParameter"] },
  },
  listRootGroupApps: {
    method: "GET",
    path: "/v2/groups/apps",
    summary: "List the apps of all groups",
    query: { embed: embed(appEmbeds("group.apps.")) },
    responses: { 200: returns(appListSchema) },
  },
  listGroupApps: {
    method: "GET",
    path: "/v2/groups/{groupId}/apps",
    summary: "List the apps in a group and its subgroups",
    query: { embed: embed(appEmbeds("group.apps.")) },
    responses: { 200: returns(appListSchema) },
    errors: { 404: ["groupNotFound"] },
  },
  getGroup: {
    method: "GET",
    path: "/v2/groups/{groupId}",
    summary: "Get a group",
    query: groupEmbed,
    responses: { 200: returns(groupSchema) },
    errors: { 404: ["groupNotFound"] },
  },
  createSubgroup: {
    method: "POST",
    path: "/v2/groups/{groupId}",
    summary: "Create the group with this ID, or a subgroup of it",
    query: change,
    body: json(groupUpdateSchema),
    responses: groupCreated,
    errors: changeErrors("groupNotFound"),
  },
  putGroup: {
    method: "PUT",
    path: "/v2/groups/{groupId}",
    summary: "Create, update, scale or roll back a group",
    query: change,
    body: json(groupUpdateSchema),
    responses: groupStored,
    errors: changeErrors("groupNotFound"),
  },
  patchGroup: {
    method: "PATCH",
    path: "/v2/groups/{groupId}",
    summary: "Change the enforceRole setting of a top-level group",
    query: change,
    body: json(groupPatchSchema),
    responses: deployed,
    errors: changeErrors("groupNotFound"),
  },
  deleteGroup: {
    method: "DELETE",
    path: "/v2/groups/{groupId}",
    summary: "Delete a group with its apps and pods, and destroy their persistent volumes",
    query: change,
    responses: deployed,
    errors: changeErrors("groupNotFound"),
  },
  apply: {
    method: "POST",
    path: "/v2/apply",
    summary: "Create or replace several apps, pods and groups atomically",
    query: change,
    body: json(definitionsSchema),
    responses: { 200: changed([applyResultSchema], "All definitions were accepted.") },
    errors: changeErrors("appNotFound", "groupNotFound"),
  },

  listDeployments: {
    method: "GET",
    path: "/v2/deployments",
    summary: "List the deployments in progress",
    query: { embed: embed(["waitsFor"]) },
    responses: { 200: returns(array(deploymentSchema, "The deployments.")) },
  },
  deleteDeployment: {
    method: "DELETE",
    path: "/v2/deployments/{deploymentId}",
    summary: "Roll back a deployment; with force, cancel it without a rollback",
    query: { force: force.describe("Cancels the deployment without a rollback."), dryRun },
    responses: { ...deployed, 202: { description: "The deployment was canceled. Returned only with `force`." } },
    errors: changeErrors("deploymentNotFound"),
  },
  promoteDeployment: {
    method: "POST",
    path: "/v2/deployments/{deploymentId}/promote",
    summary: "Promote the canary instances of one app, or of all apps in the current deployment step",
    query: { app: optionalText("Only this app or pod.") },
    responses: { 200: returns(deploymentResultSchema, "The deployment continues.") },
    errors: { 404: ["deploymentNotFound", "notFound"] },
  },

  listSecrets: {
    method: "GET",
    path: "/v2/secrets",
    summary: "List secrets (without their values) and the apps, pods and jobs that use them",
    responses: { 200: returns(secretListSchema) },
  },
  putSecret: {
    method: "PUT",
    path: "/v2/secrets/{name}",
    summary: "Set a secret; running tasks keep the previous value",
    body: json(secretValueSchema),
    responses: { 200: returns(secretSchema, "The secret was updated."), 201: returns(secretSchema, "The secret was created.") },
    errors: { 409: ["featureDisabled"], 422: ["invalidParameter", "validationFailed"] },
  },
  deleteSecret: {
    method: "DELETE",
    path: "/v2/secrets/{name}",
    summary: "Delete a secret",
    query: { force: force.describe("Deletes the secret even if apps or jobs use it.") },
    responses: { 204: { description: "The secret was deleted." } },
    errors: { 404: ["secretNotFound"], 409: ["inUse"] },
  },

  listCertificates: {
    method: "GET",
    path: "/v2/certificates",
    summary: "List the TLS certificates of routes (without their keys) and their problems",
    responses: { 200: returns(certificateListSchema) },
  },
  resetCertificateDelay: {
    method: "DELETE",
    path: "/v2/certificates/{host}/delay",
    summary: "Retry a failed ACME order now",
    responses: { 204: { description: "The delay was reset." } },
    errors: { 404: ["notFound"] },
  },

  listServices: {
    method: "GET",
    path: "/v2/services",
    summary: "List the services of apps and pods, with their addresses, endpoints and problems",
    query: { app: optionalText("Only the services of this app, pod or group.") },
    responses: { 200: returns(serviceListSchema) },
  },
  getService: {
    method: "GET",
    path: "/v2/services/{serviceId}",
    summary: "Get the service of an app or pod",
    responses: { 200: returns(serviceResponseSchema) },
    errors: { 404: ["serviceNotFound"] },
  },
  listServiceWatchers: {
    method: "GET",
    path: "/v2/services::watchers",
    summary: "List the DNS servers and proxies that follow the services",
    responses: { 200: returns(serviceWatcherListSchema) },
  },

  getHistory: {
    method: "GET",
    path: "/v2/history",
    summary: "List the stored events and task failures of apps and pods",
    query: {
      app: optionalText("Only the entries of this app, pod or group."),
      kind: array(enumOf(historyKinds), "Only the entries of these kinds.").optional(),
      since: optionalText("Only the entries at or after this ISO 8601 time."),
      after: integer("Returns the entries that follow the entry with this ID, instead of the newest entries.").optional(),
      limit: integer("The maximum number of entries.").min(1).max(maxHistoryLimit).default(defaultHistoryLimit),
    },
    responses: { 200: returns(historySchema) },
    errors: { 404: ["appNotFound"], 422: ["invalidParameter"] },
  },
  listVolumes: {
    method: "GET",
    path: "/v2/volumes",
    summary: "List persistent volumes",
    query: { app: optionalText("Only the volumes of this app, pod or group.") },
    responses: { 200: returns(volumeListSchema) },
  },
  deleteVolume: {
    method: "DELETE",
    path: "/v2/volumes/{volumeId}",
    summary: "Destroy a persistent volume that is not in use",
    query: { dryRun: dryRun.describe("Only checks that the volume can be destroyed.") },
    responses: {
      200: returns(volumeResponseSchema, "The volume that would be destroyed. Returned only with `dryRun`."),
      202: returns(volumeResponseSchema, "The volume will be destroyed."),
    },
    errors: { 404: ["volumeNotFound"], 409: ["inUse"] },
  },

  listEvacuations: {
    method: "GET",
    path: "/v2/evacuations",
    summary: "List the agents that are being evacuated",
    responses: { 200: returns(evacuationListSchema) },
  },
  getEvacuation: {
    method: "GET",
    path: "/v2/evacuations/{agentId}",
    summary: "Get the progress of an evacuation",
    responses: { 200: returns(evacuationSchema) },
    errors: { 404: ["notFound"] },
  },
  putEvacuation: {
    method: "PUT",
    path: "/v2/evacuations/{agentId}",
    summary: "Move all instances off an agent, starting their replacements first",
    query: { dryRun: dryRun.describe("Only reports what would happen to each app.") },
    body: json(evacuationRequestSchema),
    responses: {
      200: returns(evacuationSchema, "The options of the evacuation were replaced, or the request was a dry run."),
      201: returns(evacuationSchema, "The evacuation has started."),
    },
    errors: { 409: ["conflict"], 422: ["invalidField", "validationFailed"] },
  },
  deleteEvacuation: {
    method: "DELETE",
    path: "/v2/evacuations/{agentId}",
    summary: "End or cancel an evacuation, so that Marathon uses the agent again",
    responses: { 204: { description: "The evacuation was deleted." } },
    errors: { 404: ["notFound"] },
  },

  planRebalance: {
    method: "GET",
    path: "/v2/rebalance/plan",
    summary: "Plan the moves that would balance the instances over the agents",
    query: { id: selectedIds },
    responses: { 200: returns(rebalancePlanSchema) },
    errors: { 404: ["notFound"], 422: ["invalidParameter"] },
  },
  listMoves: {
    method: "GET",
    path: "/v2/rebalance",
    summary: "List the moves that are in progress, and the last finished moves of each app",
    query: { id: selectedIds },
    responses: { 200: returns(moveListSchema) },
  },
  startMoves: {
    method: "POST",
    path: "/v2/rebalance",
    summary: "Move instances to other agents, starting their replacements first",
    query: { dryRun: dryRun.describe("Only validates the request.") },
    body: json(rebalanceRequestSchema),
    responses: {
      200: returns(moveListSchema, "The request was a dry run."),
      201: returns(moveListSchema, "The moves are queued."),
    },
    errors: { 409: ["conflict"], 422: ["invalidField", "validationFailed"] },
  },
  cancelMoves: {
    method: "DELETE",
    path: "/v2/rebalance",
    summary: "Cancel the moves that have not started to stop their old instance",
    query: { id: selectedIds },
    responses: { 200: returns(moveListSchema, "The moves that were cancelled.") },
  },

  getQueue: {
    method: "GET",
    path: "/v2/queue",
    summary: "List the apps and pods that are waiting to be launched",
    query: { embed: embed(["lastUnusedOffers"]) },
    responses: { 200: returns(queueSchema) },
  },
  resetLaunchDelay: {
    method: "DELETE",
    path: "/v2/queue/{appId}/delay",
    summary: "Reset the launch delay of an app or pod",
    responses: { 204: { description: "The delay was reset." } },
    errors: { 404: ["notFound"] },
  },

  getMetronomeInfo: {
    method: "GET",
    path: "/info",
    summary: "Get the version and configuration, for Metronome clients",
    responses: { 200: returns(metronomeInfoSchema) },
  },
  getMetronomeLeader: {
    method: "GET",
    path: "/leader",
    summary: "Get the address of the leader, for Metronome clients",
    responses: { 200: returns(leaderSchema) },
  },
  getMetronomeMetrics: {
    method: "GET",
    path: "/v1/metrics",
    summary: "Get metrics as JSON, for Metronome clients",
    responses: { 200: returns(metricsSchema) },
  },
  listJobs: {
    method: "GET",
    path: "/v1/jobs",
    summary: "List jobs",
    query: jobEmbed,
    responses: { 200: returns(array(jobSchema, "The jobs.")) },
    errors: { 400: ["invalidParameter"] },
  },
  createJob: {
    method: "POST",
    path: "/v1/jobs",
    summary: "Create a job",
    query: { dryRun },
    body: json(jobFields),
    responses: jobCreated,
    errors: { ...invalidDefinition, 409: ["alreadyExists"] },
  },
  getJob: {
    method: "GET",
    path: "/v1/jobs/{jobId}",
    summary: "Get a job",
    query: jobEmbed,
    responses: { 200: returns(jobSchema) },
    errors: { 400: ["invalidParameter"], 404: ["jobNotFound"] },
  },
  putJob: {
    method: "PUT",
    path: "/v1/jobs/{jobId}",
    summary: "Update a job and keep its schedules",
    query: { dryRun },
    body: json(jobFields),
    responses: jobUpdated,
    errors: { ...invalidDefinition, 404: ["jobNotFound"] },
  },
  deleteJob: {
    method: "DELETE",
    path: "/v1/jobs/{jobId}",
    summary: "Delete a job and its history",
    query: {
      stopCurrentJobRuns: boolean(
        "Stops the active runs of the job. Without this parameter, deleting a job with active runs returns status 409.",
      ).default(false),
    },
    responses: { 200: returns(jobSchema, "The deleted job.") },
    errors: { 404: ["jobNotFound"], 409: ["inUse"] },
  },
  listSchedules: {
    method: "GET",
    path: "/v1/jobs/{jobId}/schedules",
    summary: "List the schedules of a job",
    responses: { 200: returns(array(scheduleSchema, "The schedules.")) },
    errors: { 404: ["jobNotFound"] },
  },
  createSchedule: {
    method: "POST",
    path: "/v1/jobs/{jobId}/schedules",
    summary: "Add a schedule to a job",
    body: json(scheduleFields),
    responses: { 201: returns(scheduleSchema, "The new schedule.") },
    errors: { ...invalidDefinition, 404: ["jobNotFound"], 409: ["alreadyExists"] },
  },
  getSchedule: {
    method: "GET",
    path: "/v1/jobs/{jobId}/schedules/{scheduleId}",
    summary: "Get a schedule",
    responses: { 200: returns(scheduleSchema) },
    errors: { 404: ["jobNotFound", "scheduleNotFound"] },
  },
  putSchedule: {
    method: "PUT",
    path: "/v1/jobs/{jobId}/schedules/{scheduleId}",
    summary: "Update a schedule",
    body: json(scheduleFields),
    responses: { 200: returns(scheduleSchema) },
    errors: { ...invalidDefinition, 404: ["jobNotFound", "scheduleNotFound"] },
  },
  deleteSchedule: {
    method: "DELETE",
    path: "/v1/jobs/{jobId}/schedules/{scheduleId}",
    summary: "Delete a schedule",
    responses: { 200: { description: "The schedule was deleted." } },
    errors: { ...invalidDefinition, 404: ["jobNotFound", "scheduleNotFound"] },
  },
  listRuns: {
    method: "GET",
    path: "/v1/jobs/{jobId}/runs",
    summary: "List the active runs of a job",
    responses: { 200: returns(array(jobRunSchema, "The active runs.")) },
    errors: { 404: ["jobNotFound"] },
  },
  startRun: {
    method: "POST",
    path: "/v1/jobs/{jobId}/runs",
    summary: "Start a run of a job",
    responses: { 201: returns(jobRunSchema, "The new run.") },
    errors: { 404: ["jobNotFound"], 409: ["conflict"], 422: ["runTooLarge"] },
  },
  getRun: {
    method: "GET",
    path: "/v1/jobs/{jobId}/runs/{runId}",
    summary: "Get an active run",
    responses: { 200: returns(jobRunSchema) },
    errors: { 404: ["jobNotFound", "runNotFound"] },
  },
  stopRun: {
    method: "POST",
    path: "/v1/jobs/{jobId}/runs/{runId}/actions/stop",
    summary: "Stop a run",
    responses: { 200: returns(jobRunSchema, "The run that is being stopped.") },
    errors: { 404: ["jobNotFound", "runNotFound"] },
  },
  explainJob: {
    method: "GET",
    path: "/v1/jobs/{jobId}/explain",
    summary: "Explain why a job is waiting or has failed, and when it runs next",
    responses: { 200: returns(appExplanationSchema) },
    errors: { 404: ["jobNotFound"] },
  },
  getJobQueue: {
    method: "GET",
    path: "/v1/queue",
    summary: "List the job runs that are waiting for an offer",
    responses: { 200: returns(array(jobQueueItemSchema, "The waiting runs, by job.")) },
  },
  createScheduledJob: {
    method: "POST",
    path: "/v0/scheduled-jobs",
    summary: "Create a job with its schedules",
    query: { dryRun },
    body: json(jobFields),
    responses: jobCreated,
    errors: { ...invalidDefinition, 409: ["alreadyExists"] },
  },
  putScheduledJob: {
    method: "PUT",
    path: "/v0/scheduled-jobs/{jobId}",
    summary: "Update a job and its schedules",
    query: { dryRun, mayCreate: boolean("Creates the job if it does not exist. Mesolite only.").default(false) },
    body: json(jobFields),
    responses: { ...jobCreated, ...jobUpdated },
    errors: { ...invalidDefinition, 404: ["jobNotFound"] },
  },
} satisfies Record<string, Operation>;

const file = string("The content of the file.", { format: "binary" });
const uploadForm = object({ file }, "A multipart form that contains the file.");
const upload = { "multipart/form-data": uploadForm, "application/octet-stream": file };
const uploaded: Operation["responses"] = {
  200: { description: "The artifact was replaced.", headers: ["Location"] },
  201: { description: "The artifact was created.", headers: ["Location"] },
};
const uploadErrors: Errors = { 404: ["featureDisabled"], 409: ["conflict"], 507: ["diskFull"] };
const artifactErrors: Errors = { 404: ["artifactNotFound", "featureDisabled"] };
const fileQuery = {
  path: string("The path on the agent. Required except for the `sandboxes` endpoint.").optional(),
  offset: integer(
    "The offset of the first byte to return, for the `read` endpoint. With -1, only the file size is returned.",
  ).optional(),
  length: integer("The maximum number of bytes to return, for the `read` endpoint.").optional(),
  times: string("With `true`, the `read` endpoint also returns when each line of a task log was written.").optional(),
  since: integer(
    "The `read` endpoint skips the lines that are older than this time, in milliseconds since the epoch.",
  ).optional(),
  task_id: string("The task IDs that the `sandboxes` endpoint lists. `*` matches any text.").optional(),
};
const agentFiles = {
  200: {
    description: "The agent's response.",
    content: { ...json(unknown("A directory listing, a part of a file, or a list of terminated tasks.")), "*/*": file },
  },
};
const agentFileErrors: Errors = { 404: ["agentNotFound", "notFound"] };
const redirect: Operation["responses"] = { 302: { description: "A redirect.", headers: ["Location"] } };

const server = {
  streamEvents: {
    method: "GET",
    path: "/v2/events",
    summary: "Stream events; requires Accept: text/event-stream",
    query: {
      event_type: array(string(), "Only events of these types. Job events are sent only if they are listed here.").optional(),
    },
    responses: {
      200: {
        description:
          "A stream of server-sent events. The `data` field of each event is an `Event` in JSON. To resume a stream, send the `Last-Event-ID` header.",
        content: { "text/event-stream": string() },
      },
    },
    errors: { 405: ["methodNotAllowed"] },
  },
  watchServices: {
    method: "GET",
    path: "/v2/services::watch",
    summary: "Stream all services and their changes",
    query: {
      kind: enumOf(
        ["dns", "proxy"],
        "Registers the client as a watcher, which must send reports and can delay kills.",
      ).optional(),
      id: optionalText("Required with `kind`. A unique ID that the watcher keeps when it reconnects."),
      host: optionalText("Required with `kind`. The host name or IP address at which clients reach the watcher."),
      port: integer("The watcher's DNS or HTTP port.").optional(),
      httpsPort: integer("The HTTPS port of a proxy.").optional(),
      groups: array(string(), "The groups that a proxy serves.").optional(),
      adminHost: optionalText("The address that `adminPort` is bound to."),
      adminPort: integer("The watcher's HTTP port without authentication, which `mesolite doctor` checks.").optional(),
    },
    responses: {
      200: {
        description: "One JSON event on each line. The stream ends when the leader changes.",
        content: { "application/x-ndjson": serviceWatchEventSchema },
      },
    },
    errors: { 422: ["invalidParameter"] },
  },
  reportWatch: {
    method: "POST",
    path: "/v2/services::watch/{watchId}",
    summary: "Report which draining endpoints a watcher still uses; required at least every 15 s",
    body: json(watchReportSchema),
    responses: { 204: { description: "The report was accepted." } },
    errors: { 404: ["notFound"], 422: ["invalidField"] },
  },
  listRecentEvents: {
    method: "GET",
    path: "/v2/events/recent",
    summary: "List recent events",
    responses: { 200: returns(array(eventSchema, "Up to 1,000 events since the leader was elected, oldest first.")) },
  },
  getCertificateKeys: {
    method: "GET",
    path: "/v2/certificates/keys",
    summary: "Fetch certificates with their private keys, for proxies",
    query: {
      group: array(
        string(),
        "The proxy groups, or `*` for all. With ACLs, the caller needs `fetch_certificate_keys` for each group. Otherwise an authenticated caller must be in `--proxy_principals`.",
      ),
      after: optionalText(
        "The `cursor` of the previous response. The request waits up to a few seconds for a change (long polling).",
      ),
      proxy: optionalText(
        "A unique ID of the proxy. Marathon starts an ACME challenge only after the proxies have fetched the challenge.",
      ),
    },
    responses: { 200: returns(certificateKeysSchema) },
    errors: { 422: ["invalidParameter"] },
  },
  getLogLevel: { method: "GET", path: "/logging", summary: "Get the log level", responses: { 200: returns(logLevelsSchema) } },
  setLogLevel: {
    method: "POST",
    path: "/logging",
    summary: "Change the log level",
    body: json(logLevelChangeSchema),
    responses: { 200: returns(logLevelsSchema) },
    errors: { 422: ["validationFailed"] },
  },
  uploadArtifact: {
    method: "POST",
    path: "/v2/artifacts",
    summary: "Upload an artifact under its file name",
    body: { "multipart/form-data": uploadForm },
    responses: uploaded,
    errors: uploadErrors,
  },
  postArtifact: {
    method: "POST",
    path: "/v2/artifacts/{path}",
    summary: "Upload an artifact",
    body: upload,
    responses: uploaded,
    errors: uploadErrors,
  },
  putArtifact: {
    method: "PUT",
    path: "/v2/artifacts/{path}",
    summary: "Upload an artifact",
    body: upload,
    responses: uploaded,
    errors: uploadErrors,
  },
  getArtifact: {
    method: "GET",
    path: "/v2/artifacts/{path}",
    summary: "Download an artifact",
    responses: { 200: { description: "The file.", content: { "application/octet-stream": file } } },
    errors: artifactErrors,
  },
  deleteArtifact: {
    method: "DELETE",
    path: "/v2/artifacts/{path}",
    summary: "Delete an artifact",
    responses: { 200: { description: "The artifact was deleted." } },
    errors: artifactErrors,
  },
  getAgentFiles: {
    method: "GET",
    path: "/agents/{agentId}/files/{operation}",
    summary: "Browse or read a sandbox through Marathon",
    query: fileQuery,
    responses: agentFiles,
    errors: agentFileErrors,
    forwardsErrors: true,
  },
  getAgentStatistics: {
    method: "GET",
    path: "/agents/{agentId}/monitor/statistics",
    summary: "Get the resource usage of an agent's tasks through Marathon",
    responses: { 200: returns(array(record(unknown()), "The response of the agent's `/monitor/statistics`.")) },
    errors: { 404: ["agentNotFound"] },
  },
  getUsage: {
    method: "GET",
    path: "/v2/usage",
    summary: "Get the current resource usage of apps and their tasks",
    query: {
      appId: optionalText("Only this app or pod, or the members of this group."),
      tasks: boolean("Also lists each task.").default(false),
    },
    responses: { 200: returns(appsUsageSchema) },
  },
  getUsageHistory: {
    method: "GET",
    path: "/v2/usage/history",
    summary: "Get the resource usage of an app in the last 24 hours",
    query: { appId: string("The ID of the app or pod.") },
    responses: { 200: returns(usageHistorySchema) },
  },
  listScrapeTargets: {
    method: "GET",
    path: "/metrics/targets",
    summary: "List all daemons for the HTTP service discovery of Prometheus",
    query: {
      daemon: optionalText(
        "A comma-separated list of `master`, `agent`, `marathon`, `dns` and `proxy`. The default is all of them, or the first three if the request has credentials.",
      ),
    },
    responses: { 200: returns(scrapeTargetsSchema) },
  },
  getAgentFilesForUi: {
    method: "GET",
    path: "/ui/agents/{agentId}/files/{operation}",
    summary: "Browse or read a sandbox, at the path that the web UI uses",
    query: fileQuery,
    responses: agentFiles,
    errors: agentFileErrors,
    forwardsErrors: true,
  },
  redirectRoot: { method: "GET", path: "/", summary: "Redirect to the web UI", responses: redirect },
  redirectUi: { method: "GET", path: "/ui", summary: "Redirect to the web UI", responses: redirect },
  getUiFile: {
    method: "GET",
    path: "/ui/{path}",
    summary: "Get a file of the web UI",
    responses: {
      200: { description: "The file.", content: { "*/*": file } },
      304: { description: "The client's cached copy is up to date." },
    },
    errors: { 404: ["notFound"] },
  },
  redirectHelp: { method: "GET", path: "/help", summary: "Redirect to this OpenAPI document", responses: redirect },
} satisfies Record<string, Operation>;

export type CoreOperationId = keyof typeof core;
export type ServerOperationId = keyof typeof server;

/** The routes that Marathon's state machine serves. Order matters: the first route that matches a request serves it. */
export const coreOperations: Readonly<Record<CoreOperationId, Operation>> = core;

/** The routes that need IO, which the server handles itself. They are matched first. */
export const serverOperations: Readonly<Record<ServerOperationId, Operation>> = server;

export const operations: Readonly<Record<CoreOperationId | ServerOperationId, Operation>> = { ...server, ...core };
