import { hasMarker, noImagesAttribute, platformAttributeName } from "@mesolite/resources";
import type { Offer } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { Mismatch } from "../model/mismatch.ts";
import { usesImage } from "../runspec/app/app-networks.ts";
import type { App } from "../runspec/app/app.ts";
import { fileBlobsOf } from "../runspec/app/file-blobs.ts";
import { storedImagesOf } from "../runspec/stored-images.ts";

type Agent = Pick<Offer, "attributes">;

/** Returns undefined if the agent cannot load stored images, or if the master is Apache Mesos. */
export function platformOf({ attributes }: Agent): string | undefined {
  return attributes?.findLast(({ name }) => name === platformAttributeName)?.text?.value;
}

/** An image that the store lacks matches every platform. The agent may still have it, and otherwise reports that it is missing. */
export function platformMismatches({ imagePlatforms }: MarathonConfig, app: App, agent: Agent): readonly Mismatch[] {
  const ids = storedImagesOf(app).map(({ id = "" }) => id);
  // The agents that load images also mount uploaded files, on any platform.
  if (imagePlatforms && usesImage(app) && fileBlobsOf(app).length > 0) ids.push("");
  for (const id of ids) {
    const [found, platforms] = [platformOf(agent), imagePlatforms?.[id]];
    if (found === undefined ? hasMarker(agent, noImagesAttribute) : (platforms?.includes(found) ?? true)) continue;
    const constraint = [platformAttributeName, "LIKE", platforms?.join("|") ?? ".+"];
    return [{ reason: "UnfulfilledConstraint", constraint, found, needsPlatform: platforms ?? [] }];
  }
  return [];
}
