import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { report } from "../report.ts";
import { addListingOptions, type ListingOptions } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";
import { addTeamOption, chosenGroup } from "./chosen-group.ts";
import { listImages, pushImage, removeImage } from "./images.ts";

type Options = Addresses & { readonly force?: true };

export function addImageCommand(program: Command): void {
  const image = program
    .command("image")
    .usage("[list] | push NAME... | remove NAME...")
    .description("Manage the images that the cluster stores itself, without a registry");
  const command = (name: string, description: string, options = {}): Command =>
    addAddresses(image.command(name, options).description(description));

  addListingOptions(command("list", "list the stored images and the apps that use them", { isDefault: true })).action(
    (options: Addresses & ListingOptions) => report(() => listImages(options)),
  );
  addTeamOption(command("push <name...>", "copy images from this computer's Docker or Podman; only missing layers are sent"))
    .addHelpText("after", "\nThe team's Compose files, definitions and runs can then use the image by the same name.\n")
    .action(forEachImage(pushImage));
  addTeamOption(command("remove <name...>", "remove images, given as NAME:TAG or by the ID in the list"))
    .option("--force", "remove an image even if a rollback would need it")
    .action(forEachImage(removeImage));
}

function forEachImage(
  run: (name: string, group: () => Promise<string>, options: Options) => Promise<string>,
): (names: readonly string[], options: Options, command: Command) => Promise<void> {
  return (names, options, command) =>
    report(async () => {
      for (const name of names) await print(await run(name, () => chosenGroup(command), options));
    });
}
