/** The causes that concern the app of a job, the owner of a sidecar, or the sidecar of an owner. */
import { textSchema as text } from "./explain-fields.ts";
import { boolean, literal, object, string } from "./schema.ts";

export const linkedCauses = [
  object(
    {
      kind: literal("waitsForApp"),
      appId: string("The ID of the job's app."),
      migration: string("The ID of the migration that has to succeed first.").optional(),
      runsPrevious: boolean("Whether the job runs an earlier definition in the meantime."),
      text,
    },
    "The current definition of a job's app has not been deployed, or the app does not exist.",
  ),
  object(
    {
      kind: literal("waitsForOwner"),
      ownerId: string("The ID of the owner."),
      host: string("The machine on which an instance of the owner is ready for the sidecar.").optional(),
      text,
    },
    "A sidecar can start only beside an instance of its owner.",
  ),
  object(
    {
      kind: literal("waitsForSidecar"),
      sidecarId: string("The ID of the sidecar."),
      host: string("The machine of the sidecars' data, if an instance waits for an offer from it.").optional(),
      text,
    },
    "An instance has no working sidecar, or can start only where its sidecars can.",
  ),
] as const;
