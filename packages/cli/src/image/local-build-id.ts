/** Distinguishes an image that was built on this computer from a registry's image. */
import { posix } from "node:path";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { PassThrough, pipeline, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { readTar } from "@mesolite/net/archive";
import { type LocalEngine, type LocalImage, runProgram } from "./local-engine.ts";

const results = new Map<string, Promise<string | undefined>>();

/** Returns the hash of the image's configuration, which is the same in every engine, or undefined if a registry may have the image. */
export async function localBuildId(engine: LocalEngine, { id, repoDigests }: LocalImage): Promise<string | undefined> {
  const isInContainerd = repoDigests.some((digest) => digest.endsWith(`@${id}`));
  if (!isInContainerd) return repoDigests.every((digest) => digest.startsWith("localhost/")) ? id : undefined;
  // If the origin is unknown, an unnecessary build is better than a stale image.
  if (!results.has(id))
    results.set(
      id,
      readBuildId(engine, id).catch(() => id),
    );
  return results.get(id);
}

/** The containerd store gives every image a digest, and a cached build a new ID. Only an archive shows the origin and the configuration. */
async function readBuildId({ program }: LocalEngine, id: string): Promise<string | undefined> {
  const archive = new PassThrough();
  void runProgram(program, ["save", id], { read: (stdout) => pipeline(stdout, archive, () => {}) });
  const files = new Map<string, string>();
  try {
    for await (const { path, content } of readTar(archive))
      if (path === "index.json" || path === "manifest.json") files.set(path, await text(Readable.from(content)));
  } finally {
    archive.destroy();
  }
  if (files.get("index.json")?.includes('"containerd.io/distribution.source.')) return undefined;
  const [manifest] = JSON.parse(files.get("manifest.json") ?? "[]") as readonly { readonly Config: string }[];
  return manifest ? `sha256:${posix.basename(manifest.Config)}` : id;
}
