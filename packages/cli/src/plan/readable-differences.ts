import type { AppVolume, Difference } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";

/** A difference, or a sentence in place of one whose values would mean nothing to the user. */
type Readable = Difference | string;

/** Replaces content hashes with what they stand for, and omits the other settings that `apply` derives from a Compose file. */
export function readableDifferences(differences: readonly Difference[]): readonly Readable[] {
  const shown = [...new Set(differences.flatMap(readable))];
  return shown.length === 0 && differences.length > 0 ? ["settings that Mesolite derives from the Compose file"] : shown;
}

const maxDetails = 4;

/** Names only the fields if a definition changes in many nested settings, as after an upgrade of Mesolite. */
export function summarized(differences: readonly Readable[]): readonly Readable[] {
  const fieldOf = (one: Readable): string | undefined =>
    typeof one === "string" ? undefined : /^(?:\/container)?\/(\w+(?=\()|secrets)/.exec(one.path)?.[1];
  const fields = differences.flatMap((one) => fieldOf(one) ?? []);
  if (fields.length <= maxDetails) return differences;
  return [...differences.filter((one) => fieldOf(one) === undefined), `${[...new Set(fields)].join(", ")}: changed`];
}

function pinText(wasPinned: boolean, isPinned: boolean): string {
  return isPinned ? (wasPinned ? "different content" : "pinned to its current content") : "no longer pinned";
}

function readable(difference: Difference): Readable | readonly Readable[] {
  const { path, before, after, containerPath } = difference;
  if (path === "/compose/imageId") return `image: ${pinText(before !== undefined, after !== undefined)}`;
  if (path === "/compose/configDigest" && before && after) return "configs: different content";
  if (path.startsWith("/compose") && path !== "/compose/entrypointArgs") return [];
  if (containerPath !== undefined)
    return `files at ${containerPath}: ${before && after ? "changed" : after ? "added" : "removed"}`;
  if (path === "/container/docker/image" && typeof before === "string" && typeof after === "string") {
    const [old, next] = [before, after].map((image) => image.replace(/@sha256:\w+$/, ""));
    if (old !== next) return { path, before: old, after: next };
    return `image ${next}: ${pinText(before !== old, after !== next)}`;
  }
  if (path === "/container/volumes") {
    const [old = [], next = []] = [before, after] as (readonly AppVolume[] | undefined)[];
    if ([...old, ...next].some((volume) => "files" in volume)) return mountChanges(old, next);
  }
  return difference;
}

function mountChanges(before: readonly AppVolume[], after: readonly AppVolume[]): readonly string[] {
  return [...before, ...after].flatMap(({ containerPath }) => {
    const [old, next] = [before, after].map((volumes) => volumes.find((one) => one.containerPath === containerPath));
    return isSameJson(old, next) ? [] : `mount at ${containerPath}: ${old && next ? "changed" : next ? "added" : "removed"}`;
  });
}
