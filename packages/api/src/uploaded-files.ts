import { path } from "./definition-parts.ts";
import { array, boolean, integer, object, string } from "./schema.ts";

export const uploadedFiles = object(
  {
    source: path("The local file or directory. `mesolite apply` uploads it if `sha256` is absent.").optional(),
    sha256: string("The hash of the upload, which belongs to the definition's top-level group.", { pattern: /^[0-9a-f]{64}$/ }),
    uid: integer("The user that gets the files if the container starts as root.").optional(),
  },
  "Uploaded files for a container with an image. Each container gets its own copy. Together with `named`, they are placed in that volume instead, where an update replaces those that no task has changed. Mesolite only.",
).named("UploadedFiles");

export const explainedFiles = array(
  object({
    source: string("The local path, or else the path in the container."),
    volume: string("The full name of the volume."),
    isData: boolean("Whether a task has changed the files, so that updates and rollbacks no longer replace them."),
    text: string("The same in English."),
  }),
  "The uploaded files that are in named volumes. Absent if there are none.",
);
