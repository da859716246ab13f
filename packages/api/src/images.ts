import { array, enumOf, type Infer, integer, number, object, string } from "./schema.ts";

const healthCheck = object(
  {
    test: array(string(), "`CMD` and the arguments, or `CMD-SHELL` and a shell command."),
    intervalSeconds: number("The time between checks.").optional(),
    timeoutSeconds: number("The time limit of a check.").optional(),
    startPeriodSeconds: number("The time during which failures do not count.").optional(),
    retries: integer("The number of failures that make a container unhealthy.").optional(),
  },
  "The `HEALTHCHECK`.",
);

export const imageInspectionSchema = object(
  {
    state: enumOf(["found", "pending", "failed"], "With `pending`, an agent is still pulling the image: repeat the request."),
    message: string("Why the inspection failed.").optional(),
    image: object(
      {
        id: string("The ID of the image."),
        digest: string("The digest that pins the image, if it is from a registry or from the artifact store.").optional(),
        volumes: array(string(), "The paths of its `VOLUME` instructions."),
        ports: array(string(), "The ports of its `EXPOSE` instructions, such as `5432/tcp`."),
        postgresVersion: string("The major version of PostgreSQL, from the variable `PG_MAJOR`.").optional(),
        healthCheck: healthCheck.optional(),
      },
      "The declarations of the image.",
    ).optional(),
    copies: array(
      object({ host: string("The agent's host."), id: string("The ID of its image.") }),
      "The agents that already had an image of this name.",
    ).optional(),
    onlyOn: array(string(), "With `locate`: the hosts that have the image, if another agent failed to pull it.").optional(),
  },
  "The result of inspecting the image of an app.",
).named("ImageInspection");

export type ImageInspection = Infer<typeof imageInspectionSchema>;

const keptImageSchema = object(
  {
    appId: string("The ID of the service, which may have been removed."),
    image: string("The image in its last definition."),
    imageId: string("The pin of an image that exists only in the agents' engines.").optional(),
  },
  "The image that last wrote the data of a Compose service.",
).named("KeptImage");

export type KeptImage = Infer<typeof keptImageSchema>;

export const keptImageListSchema = object({ images: array(keptImageSchema, "The images.") }, "A list of kept images.").named(
  "KeptImageList",
);
