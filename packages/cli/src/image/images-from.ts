import { posix } from "node:path";
import type { ConvertedProject, ImagePin } from "@mesolite/compose";
import { marathonAt, optional } from "../cluster/request.ts";
import { otherProjectId } from "../compose/project-options.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";

/**
 * Returns, by app ID, the images that the services of the same names run in another project.
 * @param name an ID, or the name of a project beside this one
 * @throws CommandError unless that project's newest release has succeeded, and has all services
 */
export async function imagesFrom(
  name: string,
  { group, images }: ConvertedProject,
  marathon: string,
): Promise<[string, ImagePin][]> {
  const id = otherProjectId(name, group.id);
  const client = marathonAt(marathon);
  const apps = (await optional(client.groups.get(id)))?.apps;
  // A release that has begun since the first request is then in the list.
  const [release] = (apps && (await optional(client.releases.list(id)))?.releases) ?? [];
  if (!release)
    throw new CommandError(`--images-from: there is no project ${id}. "mesolite apps" lists the services of all projects`);
  if (release.outcome !== "succeeded")
    throw new CommandError(
      `--images-from: release ${release.number} of ${id} has not succeeded. Run "mesolite explain ${id}" to see why`,
    );
  const pins = [...images.keys()].map((appId): [string, ImagePin] => {
    const app = apps?.find((one) => one.id === `${id}/${posix.basename(appId)}`);
    const reference = app?.container?.docker?.image;
    if (reference === undefined)
      throw new CommandError(`--images-from: ${id} has no service ${posix.basename(appId)}. Apply it there first`);
    const warning = `${reference} is only on the machines, so it is the same image only if nobody has replaced it there`;
    return [appId, { reference, imageId: app?.compose?.imageId, ...(!reference.includes("@") && { warning }) }];
  });
  writeErr(
    `Using the images of release ${release.number} of ${id}${release.revision ? `, from the commit ${release.revision.commit.slice(0, 8)}` : ""}\n`,
  );
  return pins;
}
