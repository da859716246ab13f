/** The routes for projects, and for the releases of groups. */
import { applyResultSchema } from "../groups.ts";
import { bulkBodyBytes, dryRun, force, type Operation } from "../operation.ts";
import {
  projectListSchema,
  projectSchema,
  protectionRequestSchema,
  protectionSchema,
  variableChangeSchema,
  variableListSchema,
} from "../projects.ts";
import { releaseListSchema, releaseRequestSchema } from "../releases.ts";
import { boolean, integer } from "../schema.ts";
import { change, changed, changeErrors, deployed, json, returns } from "./shared-parts.ts";
import { enforcement } from "../objections.ts";

const action = { method: "POST", query: change, responses: deployed, errors: changeErrors("groupNotFound") } as const;

export const releaseOperations = {
  listProjects: {
    method: "GET",
    path: "/v2/projects",
    summary: "List the Compose projects with their newest release and their expiry",
    responses: { 200: returns(projectListSchema) },
  },
  getProject: {
    method: "GET",
    path: "/v2/projects/{groupId}",
    summary: "Get what is recorded about a Compose project",
    responses: { 200: returns(projectSchema) },
    errors: { 404: ["groupNotFound"] },
  },
  protectProject: {
    method: "PUT",
    path: "/v2/projects/{groupId}/protection",
    summary: "Limit who may change a project, and from which branch it is released",
    body: json(protectionRequestSchema),
    responses: { 200: returns(protectionSchema) },
    errors: { 404: ["groupNotFound"], 409: ["conflict"], 422: ["invalidField", "validationFailed"] },
  },
  unprotectProject: {
    method: "DELETE",
    path: "/v2/projects/{groupId}/protection",
    summary: "Lift the protection of a project",
    responses: { 204: { description: "The project is not protected." } },
    errors: { 404: ["groupNotFound"] },
  },
  stopProject: {
    ...action,
    path: "/v2/projects/{groupId}/stop",
    summary: "Stop the apps of a group, or one app, and remember their numbers of instances",
  },
  startProject: { ...action, path: "/v2/projects/{groupId}/start", summary: "Undo a stop" },
  restartProject: {
    ...action,
    path: "/v2/projects/{groupId}/restart",
    summary: "Restart the running apps of a group, without its migrations",
  },
  listVariables: {
    method: "GET",
    path: "/v2/variables/{groupId}",
    summary: "List the variables of a project, or of a pattern such as /shop/pr-*",
    query: { values: boolean("Includes the values, if the caller may change the project.").default(false) },
    responses: { 200: returns(variableListSchema) },
    errors: { 409: ["conflict"] },
  },
  changeVariables: {
    method: "POST",
    path: "/v2/variables/{groupId}",
    summary: "Set and delete variables, which the next apply uses",
    body: json(variableChangeSchema),
    maxBodyBytes: 2 * 2 ** 20, // All variables of a project, with escapes.
    responses: { 204: { description: "The changes are stored." } },
    errors: { 404: ["notFound"], 409: ["conflict", "featureDisabled"], 422: ["invalidParameter"] },
  },
  createRelease: {
    method: "POST",
    path: "/v2/releases",
    summary: "Store definitions and secrets atomically, and restart the apps whose secrets have changed",
    query: {
      ...change,
      continues: boolean("Makes this the second step of the newest release, so that a rollback undoes both.").default(false),
    },
    body: json(releaseRequestSchema),
    maxBodyBytes: bulkBodyBytes,
    responses: { 200: changed([applyResultSchema], "All definitions and secrets were accepted.") },
    errors: {
      ...changeErrors("appNotFound", "groupNotFound", "volumeNotFound"),
      409: ["lockedByDeployment", "alreadyExists", "changeRefused", "conflict", "featureDisabled"],
    },
  },
  listReleases: {
    method: "GET",
    path: "/v2/releases/{groupId}",
    summary: "List the releases of a group",
    responses: { 200: returns(releaseListSchema) },
    errors: { 404: ["groupNotFound"] },
  },
  rollBackRelease: {
    method: "POST",
    path: "/v2/releases/{groupId}/rollback",
    summary: "Return a group to an earlier release, without reverting its data or secrets",
    query: {
      to: integer("The number of the release. The default is the previous one that succeeded.").optional(),
      force: force.describe("Allows a release that did not succeed, and stops the removed apps first to free their resources."),
      dryRun,
      ...enforcement,
    },
    responses: deployed,
    errors: changeErrors("groupNotFound", "notFound"),
  },
} satisfies Record<string, Operation>;
