import { hash } from "node:crypto";
import { ArtifactProblem } from "../artifacts/artifact-problem.ts";

/** An image for one platform. */
export interface ImageVariant {
  readonly platform: string;
  /** The hash of the JSON configuration. */
  readonly config: string;
  readonly diffIds: readonly string[];
}

interface Config {
  readonly os?: unknown;
  readonly architecture?: unknown;
  readonly rootfs?: { readonly diff_ids?: unknown } | null;
}

/** No engine runs a deeper image. */
const maxLayers = 128;

/** Reads the JSON configuration of an image. @throws ArtifactProblem */
export function readImageConfig(text: string): ImageVariant {
  const invalid = (why: string): Error => new ArtifactProblem(400, `The configuration of the image is invalid: ${why}`);
  let config: Config | null;
  try {
    config = JSON.parse(text) as Config | null;
  } catch {
    throw invalid("it is not JSON");
  }
  const { os, architecture, rootfs } = config ?? {};
  if (os !== "linux" || typeof architecture !== "string" || !/^\w{1,20}$/.test(architecture))
    throw invalid('"os" must be linux, and "architecture" must be set');
  const layers: readonly unknown[] = Array.isArray(rootfs?.diff_ids) ? rootfs.diff_ids : [];
  const isDigest = (one: unknown): one is string => typeof one === "string" && /^sha256:[0-9a-f]{64}$/.test(one);
  if (layers.length === 0 || layers.length > maxLayers || !layers.every(isDigest))
    throw invalid(`"rootfs.diff_ids" must list 1 to ${maxLayers} SHA-256 digests`);
  if (countLayerLists(text) !== 1) throw invalid('it must have "diff_ids" only once');
  return { platform: `linux/${architecture}`, config: hash("sha256", text), diffIds: layers.map((one) => one.slice(7)) };
}

/** Engines ignore the case of keys and merge repeated ones. With a second list, they could use layers that were not checked. */
function countLayerLists(json: string): number {
  let count = 0;
  for (const [, name = "", colon] of json.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/g))
    if (colon && name.length >= 10 && (JSON.parse(name) as string).toUpperCase() === "DIFF_IDS") count++;
  return count;
}
