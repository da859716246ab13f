/** The routes for secrets, certificates, services, history, volumes, evacuations, moves and the launch queue. */
import { certificateListSchema } from "../certificates.ts";
import { evacuationListSchema, evacuationRequestSchema, evacuationSchema } from "../evacuations.ts";
import { defaultHistoryLimit, historyKinds, historySchema, maxHistoryLimit } from "../history.ts";
import { keptImageListSchema } from "../images.ts";
import { dryRun, embed, force, type Operation, optionalText } from "../operation.ts";
import { queueSchema } from "../queue.ts";
import { moveListSchema, rebalancePlanSchema, rebalanceRequestSchema } from "../rebalance.ts";
import { array, boolean, enumOf, integer, string } from "../schema.ts";
import {
  earlierValueListSchema,
  earlierValueSelectionSchema,
  secretListSchema,
  secretSchema,
  secretValueSchema,
} from "../secrets.ts";
import { networkListSchema } from "../networks.ts";
import { portPlanRequestSchema, portPlanSchema, serviceListSchema, serviceResponseSchema } from "../service-status.ts";
import { serviceWatcherListSchema } from "../services.ts";
import { volumeListSchema, volumeResponseSchema } from "../volumes.ts";
import { json, returns } from "./shared-parts.ts";

const selectedIds = array(string(), "Selects apps, pods or groups by ID. The default is all of them.").optional();

export const clusterOperations = {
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
    maxBodyBytes: 2 * 2 ** 20, // The error for a larger value names the limit of a secret.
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
  listEarlierValues: {
    method: "GET",
    path: "/v2/earlier-values",
    summary: "List when and by whom secrets or variables were replaced or deleted in the last week",
    query: { project: string("Lists the variables of this project or pattern, instead of the secrets.").optional() },
    responses: { 200: returns(earlierValueListSchema) },
  },
  restoreEarlierValues: {
    method: "POST",
    path: "/v2/earlier-values/restore",
    summary: "Set secrets or variables to an earlier value",
    body: json(earlierValueSelectionSchema),
    responses: { 200: returns(earlierValueListSchema, "The values that are current again.") },
    errors: { 404: ["notFound"], 409: ["conflict"], 422: ["invalidField", "validationFailed"] },
  },
  destroyEarlierValues: {
    method: "POST",
    path: "/v2/earlier-values/destroy",
    summary: "Destroy earlier values of secrets or variables now",
    body: json(earlierValueSelectionSchema),
    responses: { 200: returns(earlierValueListSchema, "The destroyed values.") },
    errors: { 404: ["notFound"], 422: ["invalidField", "validationFailed"] },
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

  listNetworks: {
    method: "GET",
    path: "/v2/networks",
    summary: "List the networks of apps, pods and jobs, with their members",
    responses: { 200: returns(networkListSchema) },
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
  planPorts: {
    method: "POST",
    path: "/v2/services::plan",
    summary: "Check which listen ports are available, and propose alternatives; changes nothing",
    body: json(portPlanRequestSchema),
    maxBodyBytes: 2 ** 18,
    permissions: ["view_apps", "update_apps"],
    responses: { 200: returns(portPlanSchema) },
    errors: { 422: ["validationFailed", "invalidField"] },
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
  listKeptImages: {
    method: "GET",
    path: "/v2/kept-images",
    summary: "List the images that Compose services keep because they have data",
    query: { group: optionalText("The group of the project.") },
    responses: { 200: returns(keptImageListSchema) },
  },
  listVolumes: {
    method: "GET",
    path: "/v2/volumes",
    summary: "List persistent volumes",
    query: {
      app: optionalText("Only the volumes of this app, pod or group."),
      all: boolean("Also lists writable host paths and external volumes.").default(false),
    },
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
    summary: "Move all instances off an agent, starting their replacements first; with `lastStep`, drain the agent",
    query: { dryRun: dryRun.describe("Only reports what would happen to each app.") },
    body: json(evacuationRequestSchema),
    permissions: ["update_marathon"],
    responses: {
      200: returns(evacuationSchema, "The options of the evacuation were replaced, or the request was a dry run."),
      201: returns(evacuationSchema, "The evacuation has started."),
    },
    errors: { 400: ["badRequest"], 409: ["conflict"], 422: ["invalidField", "validationFailed"] },
  },
  deleteEvacuation: {
    method: "DELETE",
    path: "/v2/evacuations/{agentId}",
    summary: "End or cancel an evacuation, so that Marathon uses the agent again",
    query: { reactivate: boolean("Also reactivates the agent, if Marathon has deactivated it.").default(false) },
    responses: {
      202: { description: "Marathon reactivates the agent, and then deletes the evacuation." },
      204: { description: "The evacuation was deleted." },
    },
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
} satisfies Record<string, Operation>;
