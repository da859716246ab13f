import { type Command, Option } from "commander";

export interface ImageOptions {
  /** By default, an image is built if its source has changed. */
  readonly build?: boolean | undefined;
  readonly pull?: "always" | "missing" | "never" | undefined;
  readonly imagesFrom?: string | undefined;
}

export function addImageOptions(command: Command): Command {
  const pull = new Option("--pull [policy]", "override pull_policy of all Compose services");
  return command
    .option("--build", "build the images of a Compose project even if their source is unchanged")
    .option("--no-build", "use existing images, and build none")
    .addOption(
      new Option("--images-from <project>", "run exactly the images of this deployed project").conflicts(["build", "pull"]),
    )
    .addOption(pull.choices(["always", "missing", "never"]).preset("always"));
}
