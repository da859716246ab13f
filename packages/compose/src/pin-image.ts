/** Pins an image from a registry by its digest, and an image that exists only in the agents' engines by its ID. */
import type { ImageInspection } from "@mesolite/api";
import { isStoredImage, parseImageReference } from "@mesolite/base";
import type { ImagePin } from "./image-pin.ts";
import type { DeployedApp } from "./load-project.ts";
import type { PullPolicy } from "./service-image.ts";

/** Returns undefined if Marathon rejects the app. @param isFresh pull even if an agent has the image */
export type Inspect = (reference: string, isFresh?: boolean) => Promise<ImageInspection | undefined>;

export interface PinnedImage extends ImagePin {
  readonly inspection?: ImageInspection | undefined;
}

/** A failure never changes a deployed pin, because that would restart the service when its image is unavailable. */
export async function pinImage(
  name: string,
  policy: PullPolicy,
  deployed: DeployedApp | undefined,
  inspect: Inspect,
  machineName = (host: string): string => host,
): Promise<PinnedImage> {
  const { tag, digest } = parseImageReference(name);
  // Marathon pins the tag of a stored image.
  if (digest !== undefined || isStoredImage(name)) return { reference: name, inspection: await inspect(name) };
  const { image: current = "", forcePullImage = false } = deployed?.container?.docker ?? {};
  const followsTag = policy === "always" || (policy !== "never" && tag === "latest");
  const isPinned = current.startsWith(`${name}@`);
  let pulled = policy === "always" || (isPinned && followsTag) ? await inspect(name, true) : undefined;
  const stale = pulled?.state === "failed" && {
    warning: `cannot check for a newer image: ${pulled.message}. The service uses the one that the cluster has`,
  };
  if (isPinned && !pulled?.image?.digest) return { reference: current, inspection: await inspect(current), ...stale };

  const found = pulled?.image ? pulled : await inspect(name);
  const deployedId = current === name ? deployed?.compose?.imageId : undefined;
  const kept: PinnedImage = { reference: name, imageId: deployedId, inspection: found };
  if (!found?.image) return { ...kept, forcePull: policy === "always" && deployedId === undefined, ...loginAdvice(name, found) };
  const isUnchanged = deployedId !== undefined && !followsTag && imageIdOf(found, deployedId) === deployedId;
  // Some engines also give a digest to an image that they have built, so only a pull proves that other agents can get it.
  if (!pulled && found.image.digest && policy !== "never" && !isUnchanged)
    pulled = found.copies?.length === 0 ? found : await inspect(followsTag ? name : `${name}@${found.image.digest}`, true);
  if (pulled?.image?.digest)
    return pulled.image.id === deployedId
      ? { ...kept, inspection: pulled }
      : { reference: `${name}@${pulled.image.digest}`, inspection: pulled };
  // Without a digest or a list of copies, nothing identifies the image, so each launch has to pull.
  if (pulled?.image || !found.copies) return { ...kept, forcePull: policy === "always" };
  // A service that was deployed without a pin is pinned when its registry is available again.
  if (pulled && found.image.digest && current === name && deployedId === undefined)
    return { ...kept, forcePull: forcePullImage, ...stale };
  return {
    ...kept,
    imageId: imageIdOf(found, deployedId),
    ...stale,
    ...mixedCopies(name, found, machineName),
  };
}

/** Keeps the deployed pin unless an agent's copy contradicts it, so that an agent that is down causes no update. */
function imageIdOf({ image, copies = [] }: ImageInspection, deployed: string | undefined): string {
  const entries = copies.map(({ host, id }) => `${host}=${id}`).toSorted();
  if (deployed !== undefined && entries.length > 0 && entries.every((entry) => deployed.split(",").includes(entry)))
    return deployed;
  return copies.every(({ id }) => id === image?.id) ? (image?.id ?? "") : entries.join(",");
}

/** An engine reports a denied pull only as text. */
function loginAdvice(name: string, inspection: ImageInspection | undefined): { readonly warning: string } | undefined {
  if (!/denied|unauthorized|no basic auth/i.test(inspection?.message ?? "")) return undefined;
  return { warning: `if the image is private, run "mesolite registry login ${parseImageReference(name).registry}"` };
}

function mixedCopies(
  name: string,
  { copies = [] }: ImageInspection,
  machineName: (host: string) => string,
): { readonly warning: string } | undefined {
  const [first] = copies;
  const other = copies.find(({ id }) => id !== first?.id);
  return (
    other && {
      warning: `${machineName(first?.host ?? "")} and ${machineName(other.host)} have different images named ${name}, and each runs its own; to run one image everywhere, use "mesolite image push ${name}"`,
    }
  );
}
