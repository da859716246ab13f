import { text } from "./definition-parts.ts";
import { array, enumOf, object } from "./schema.ts";

export const sidecar = object(
  {
    of: text("The ID of the owner, which is another app with an image in the same group."),
    share: array(enumOf(["network", "pid", "ipc"]), "The namespaces of the owner's container that the sidecar joins.")
      .max(3)
      .optional('`["network"]`'),
  },
  "Runs one instance beside each instance of another app, in the namespaces of that instance. `instances: 0` suspends the sidecar. Mesolite only.",
).named("Sidecar");
