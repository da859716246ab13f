/** Finds images in the cluster's store by the names that they had in a local engine. */
import type { ImageList, StoredImage, Team } from "@mesolite/api";
import { findPushedImage, isStoredImage, sharedImageGroup } from "@mesolite/base";
import { type ClientError, clusterApiPath, ImageClient } from "@mesolite/client";
import { artifactTimeoutMs } from "../artifact/artifacts-api.ts";
import { ifAvailable, marathonAt, required } from "../cluster/request.ts";

export const noStoreText = "this Marathon cannot store images: it needs Mesolite's artifact store";

export function imagesAt(marathon: string): ImageClient {
  return new ImageClient(marathonAt(marathon, artifactTimeoutMs).connection);
}

/** @throws CommandError */
export function imageRequest<T>(subject: string, request: Promise<T>): Promise<T> {
  return required(request, ({ code, message }) => `${subject}: ${code === "routeNotFound" ? noStoreText : message}`);
}

/** Returns undefined if Marathon has no store, or the caller may not see it. @throws CommandError */
async function listOfGroup(marathon: string, group: string): Promise<ImageList | undefined> {
  const name = group.split("/")[1] || sharedImageGroup;
  const request = imagesAt(marathon)
    .list({ name })
    .catch((error: Partial<ClientError>) => {
      if (error.isDeclined || error.code === "featureDisabled") return undefined;
      throw error;
    });
  const list = await imageRequest("Cannot list the stored images", request);
  return list?.images && list;
}

/** The images of `mesolite image push`. Each list is requested once. */
export class PushedImages {
  readonly #marathon: string;
  readonly #lists = new Map<string, Promise<ImageList | undefined>>();

  constructor(marathon: string) {
    this.#marathon = marathon;
  }

  list(group: string): Promise<ImageList | undefined> {
    const top = group.split("/", 2).join("/");
    const list = this.#lists.get(top) ?? listOfGroup(this.#marathon, top);
    this.#lists.set(top, list);
    return list;
  }

  /** Returns the pinned reference of the image in the nearest group that has this name and tag. @throws CommandError */
  async find(group: string, image: string): Promise<string | undefined> {
    if (image.includes("@") || isStoredImage(image)) return undefined;
    const lists = await Promise.all([this.list(group), this.list("/")]);
    const images: readonly StoredImage[] = lists.flatMap((list) => list?.images ?? []);
    const found = findPushedImage(images, group, image);
    return found?.isShared && (await hasTeam(this.#marathon, [group.split("/")[1], sharedImageGroup]))
      ? undefined
      : found?.reference;
  }
}

/** Whether one of these top-level groups belongs to a team. */
export async function hasTeam(marathon: string, groups: readonly (string | undefined)[]): Promise<boolean> {
  const request = marathonAt(marathon).connection.get<{ teams?: readonly Team[] }>(`${clusterApiPath}/teams`);
  return (await ifAvailable(request))?.teams?.some(({ name }) => groups.includes(name)) === true;
}
