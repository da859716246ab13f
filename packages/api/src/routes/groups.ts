/** The routes for groups, and for the tasks and deployments of all apps. */
import { appListSchema, groupVersionListSchema, versionsSchema } from "../apps.ts";
import { deploymentResultSchema, deploymentSchema } from "../deployments.ts";
import { applyResultSchema, definitionsSchema, groupPatchSchema, groupSchema, groupUpdateSchema } from "../groups.ts";
import { bulkBodyBytes, dryRun, embed, force, type Operation, optionalText } from "../operation.ts";
import { array, enumOf, union } from "../schema.ts";
import { taskIdsSchema, taskListSchema } from "../tasks.ts";
import {
  appEmbeds,
  change,
  changeErrors,
  changed,
  created,
  deployed,
  json,
  kill,
  killed,
  planned,
  returns,
  tasksOrText,
  deleteVolumes,
  removalErrors,
} from "./shared-parts.ts";
import { enforcement } from "../objections.ts";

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
const groupCreated = { 200: planned, 201: created(deploymentResultSchema, "The group was created.") };
const groupStored = { ...groupCreated, ...deployed };

export const groupOperations = {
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
    maxBodyBytes: bulkBodyBytes,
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
    maxBodyBytes: bulkBodyBytes,
    responses: groupCreated,
    errors: changeErrors("groupNotFound"),
  },
  putRootGroup: {
    method: "PUT",
    path: "/v2/groups",
    summary: "Update the root group, or create or update the group whose ID is in the request body",
    query: change,
    body: json(groupUpdateSchema),
    maxBodyBytes: bulkBodyBytes,
    responses: groupStored,
    errors: changeErrors("groupNotFound"),
  },
  deleteRootGroup: {
    method: "DELETE",
    path: "/v2/groups",
    summary: "Delete all groups, apps and pods, and retain their persistent volumes",
    query: { ...change, deleteVolumes },
    responses: deployed,
    errors: removalErrors(),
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
    maxBodyBytes: bulkBodyBytes,
    responses: groupCreated,
    errors: changeErrors("groupNotFound"),
  },
  putGroup: {
    method: "PUT",
    path: "/v2/groups/{groupId}",
    summary: "Create, update, scale or roll back a group",
    query: change,
    body: json(groupUpdateSchema),
    maxBodyBytes: bulkBodyBytes,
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
    summary: "Delete a group with its apps and pods, and retain their persistent volumes",
    query: { ...change, deleteVolumes },
    responses: deployed,
    errors: removalErrors("groupNotFound"),
  },
  apply: {
    method: "POST",
    path: "/v2/apply",
    summary: "Create or replace several apps, pods and groups atomically",
    query: change,
    body: json(definitionsSchema),
    maxBodyBytes: bulkBodyBytes,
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
    query: { force: force.describe("Cancels the deployment without a rollback."), dryRun, ...enforcement },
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
} satisfies Record<string, Operation>;
