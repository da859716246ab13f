/** A newer image may convert the data of a service, or fail to find it. Such a service follows a tag only on request. */
import type { KeptImage } from "@mesolite/api";
import { parseImageReference } from "@mesolite/base";
import { type Inspect, type PinnedImage } from "@mesolite/compose";

/** Whether a kept image pins this name, however the name is spelled. */
export function isPinOf({ image, imageId }: KeptImage, name: string): boolean {
  const [pinned, named] = [parseImageReference(image), parseImageReference(name)];
  return (pinned.digest ?? imageId) !== undefined && pinned.repository === named.repository && pinned.tag === named.tag;
}

export function isKept({ image, imageId }: KeptImage, pin: PinnedImage): boolean {
  return pin.reference === image && pin.imageId === imageId;
}

export function inspectKept({ image, imageId }: KeptImage, inspect: Inspect): ReturnType<Inspect> {
  return inspect(imageId?.match(/sha256:\w+/)?.[0] ?? image);
}

/** @param latest what a service without data would run */
export async function keepImage(name: string, kept: KeptImage, latest: PinnedImage, inspect: Inspect): Promise<PinnedImage> {
  if (isKept(kept, latest)) return latest;
  const [inspection, other] = await Promise.all([
    inspectKept(kept, inspect),
    "inspection" in latest ? latest.inspection : inspect(latest.reference),
  ]);
  const pin = { reference: kept.image, imageId: kept.imageId, inspection };
  if (other && (!other.image || other.image.id === inspection?.image?.id)) return pin;
  return {
    ...pin,
    warning: `a newer image of ${name} exists. The service keeps its image, because it has a writable volume; to update it, run "mesolite apply --pull"`,
  };
}
