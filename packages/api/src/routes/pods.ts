/** The routes for pods. */
import { appStateEmbeds } from "../app-state.ts";
import { versionListSchema, versionsSchema } from "../apps.ts";
import { bulkBodyBytes, embed, type Operation } from "../operation.ts";
import { podDefinitionSchema, podFields } from "../pod-definition.ts";
import { instanceIdsSchema, podInstanceSchema, podStatusSchema } from "../pods.ts";
import { array, union } from "../schema.ts";
import {
  change,
  changeErrors,
  changed,
  created,
  deployed,
  json,
  planned,
  returns,
  rollback,
  wipe,
  deleteVolumes,
  removalErrors,
} from "./shared-parts.ts";

export const podOperations = {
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
    maxBodyBytes: bulkBodyBytes,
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
    summary: "Delete a pod, kill its instances and retain its persistent volumes",
    query: { ...change, deleteVolumes },
    responses: { 200: planned, 202: { description: "The deployment has started.", headers: ["Marathon-Deployment-Id"] } },
    errors: removalErrors("podNotFound"),
  },
} satisfies Record<string, Operation>;
