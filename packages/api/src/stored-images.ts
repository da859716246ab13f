/** Images in the artifact store. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, type Input, integer, object, string } from "./schema.ts";

export const storedImageSchema = object(
  {
    name: string("`GROUP/NAME`."),
    id: string("A SHA-256 hash that identifies the content, in hexadecimal."),
    tags: array(string(), "The tags that point to this image."),
    reference: string("The name by which a definition refers to exactly this image."),
    platforms: array(string(), "Such as `linux/amd64`."),
    sizeBytes: integer("The compressed size, including layers that other images share."),
    pushedAt: timestamp("The time of the last push."),
    pushedBy: string("The principal that pushed the image.").optional(),
    sources: array(string(), "The `source` values of the latest pushes."),
    state: enumOf(
      ["inUse", "rollback", "kept", "unused"],
      "`rollback`: only earlier versions use it. `kept`: it was pushed by hand, or a restore protects it. `unused`: Marathon will remove it.",
    ),
    usedBy: array(string(), "The visible apps, pods and jobs that give the image its state."),
    isComplete: boolean("False if the store has lost a part of the image. Pushing it again repairs it."),
  },
  "An image in the artifact store.",
).named("StoredImage");

export const imageListSchema = object(
  {
    images: array(storedImageSchema, "The images that the caller may see, newest first."),
    platforms: array(
      object({ platform: string("Such as `linux/amd64`."), agents: integer("The number of agents.") }),
      "The platforms of the active agents that can run stored images, most common first.",
    ),
  },
  "Stored images.",
).named("ImageList");

export const imagePushSchema = object(
  {
    configs: array(
      string(),
      "The exact text of the image's JSON configuration, for each platform. First upload each layer, compressed with gzip, as the artifact `/GROUP/_blobs/DIFF_ID.gz`.",
    )
      .min(1)
      .max(8),
    source: string("A value by which the client recognizes the image, such as a hash of its build inputs.").max(1024).optional(),
    temporary: boolean("Lets Marathon remove the image even if it is never deployed.").default(false),
  },
  "An image whose layers have been uploaded.",
).named("ImagePush");

const content = { sha256: string("The hash of the artifact."), sizeBytes: integer("The size of the artifact.") };

export const imageManifestSchema = object(
  {
    id: string("The ID of the image."),
    config: object(content, "The JSON configuration."),
    layers: array(object({ diffId: string("The hash of the uncompressed layer."), ...content }), "The layers, lowest first."),
    problem: string("Says which content the store has lost.").optional(),
  },
  "The artifacts of an image for one platform.",
).named("ImageManifest");

export const blobPathsSchema = object(
  { paths: array(string(), "Paths such as `/GROUP/_blobs/SHA256`.").max(1_000) },
  "Artifacts that are named by their content.",
).named("BlobPaths");

export type StoredImage = Infer<typeof storedImageSchema>;
export type ImageList = Infer<typeof imageListSchema>;
export type ImagePush = Input<typeof imagePushSchema>;
