/** The routes for the releases of groups. */
import { applyResultSchema } from "../groups.ts";
import { dryRun, force, type Operation } from "../operation.ts";
import { releaseListSchema, releaseRequestSchema } from "../releases.ts";
import { boolean, integer } from "../schema.ts";
import { change, changed, changeErrors, deployed, json, returns } from "./shared-parts.ts";
import { enforcement } from "../objections.ts";

export const releaseOperations = {
  createRelease: {
    method: "POST",
    path: "/v2/releases",
    summary: "Store definitions and secrets atomically, and restart the apps whose secrets have changed",
    query: {
      ...change,
      continues: boolean("Makes this the second step of the newest release, so that a rollback undoes both.").default(false),
    },
    body: json(releaseRequestSchema),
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
