/** The releases of a group. Apache Marathon has none. */
import { timestamp } from "./definition-parts.ts";
import { definitionsSchema } from "./groups.ts";
import { array, enumOf, type Infer, integer, object, record, string } from "./schema.ts";
import { secretValueSchema } from "./secrets.ts";
import { projectOriginSchema, revisionSchema } from "./objections.ts";

export const projectsSchema = record(projectOriginSchema, "The groups in `definitions` that are Compose projects, by ID.");

export const releaseStepsSchema = object(
  {
    copies: array(
      object(
        {
          from: string("The ID of an instance's volume that the definitions no longer have."),
          to: string("The full name of a named volume that only the new definitions mount."),
        },
        "A copy into a named volume.",
      ),
      "The data that the deployment copies before it starts the users of the named volumes. If a copy fails, it rolls back.",
    ).optional(),
    dataFrom: string(
      "The ID of another project. The deployment first fills the new named volumes of the only project in `projects` from their latest backups. If that fails, it rolls back.",
    ).optional(),
    isolateLater: array(
      string(),
      "The IDs of apps that first run with host ports and without internal networks, so that instances on Docker's bridge can reach them. The deployment then restarts them as defined.",
    ).optional(),
  },
  "The additional steps of a release's deployment.",
);

export const releaseRequestSchema = object(
  {
    definitions: definitionsSchema,
    keep: array(
      string(),
      "The IDs of apps that stay as they are deployed, even if their group in `definitions` omits them. They are neither retried nor restarted for a secret.",
    ).optional(),
    projects: projectsSchema.optional(),
    ...releaseStepsSchema.fields,
    secrets: record(
      secretValueSchema,
      "The secrets by name. An empty object keeps the stored value. A changed value lasts only if the release succeeds. The apps in `definitions` are restarted if their instances have an older value of one of these secrets.",
    ).optional(),
    initialSecrets: array(string(), "The names in `secrets` whose value is ignored if the secret already exists.").optional(),
  },
  "Definitions and secrets, which are stored together or not at all.",
).named("ReleaseRequest");

export const releaseSchema = object(
  {
    number: integer("The number of the release in its group, from 1."),
    version: timestamp("The time of the release, which is also its version of the root group."),
    principal: string("The principal that made the release.").optional(),
    kind: enumOf(
      ["update", "rollback", "snapshot"],
      "`snapshot`: the definitions that ran before the next release, if no release had deployed them.",
    ),
    revision: revisionSchema.optional(),
    restores: integer("For a rollback, the release that it returns to.").optional(),
    outcome: enumOf(["deploying", "succeeded", "failed", "cancelled"], "The result of the deployment."),
    reason: string("Why the release failed or was cancelled, in English.").optional(),
    changes: array(
      object(
        {
          id: string("The ID of the app or pod."),
          change: enumOf(["create", "update", "remove"], "The kind of change."),
          fields: array(string(), "The parts that an update changed: `image`, `files`, `volumes`, or a top-level field."),
        },
        "A changed app or pod.",
      ),
      "The apps and pods that the release changed or restarted.",
    ),
    secrets: array(string(), "The secrets whose new values the release deployed."),
    discardedSecrets: array(
      string(),
      "The secrets that keep their previous values, because the release did not succeed.",
    ).optional(),
  },
  "An update of a whole group.",
).named("Release");

export const releaseListSchema = object(
  {
    releases: array(releaseSchema, "The kept releases, newest first."),
    rollbackTarget: integer("The release that a rollback returns to by default.").optional(),
  },
  "The releases of a group.",
).named("ReleaseList");

export type ReleaseSteps = Infer<typeof releaseStepsSchema>;
export type Release = Infer<typeof releaseSchema>;
export type ReleaseList = Infer<typeof releaseListSchema>;
