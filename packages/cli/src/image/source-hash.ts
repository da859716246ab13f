/**
 * Hashes the inputs of a build. An engine with an empty cache produces a new image from the same source, so without this hash,
 * every CI job and every colleague would restart the services.
 */
import { createHash, type Hash } from "node:crypto";
import { createReadStream, existsSync, lstatSync, readFileSync, readlinkSync } from "node:fs";
import { basename, isAbsolute, join } from "node:path";
import type { ServiceBuild } from "@mesolite/compose";
import { askGit } from "../ask-git.ts";
import type { Builder } from "./build-command.ts";
import { DockerIgnore } from "./docker-ignore.ts";
import { dockerfilePath, readDockerfile } from "./dockerfile.ts";

/** These ask for something that is newer than an earlier build of the same source. */
const freshOption = /^--(no-cache|no-cache-filter|pull)(=|$)/;
const mentionsGit = /\.git\b|\bgit\s+(-C|describe|rev-parse|rev-list|log|show)\b/;

/**
 * The hash does not depend on the project's directory, on file times or on owners.
 * @param bases what identifies the base images
 * @returns undefined if only the engine can tell whether the image has changed
 */
export async function sourceHash(
  build: ServiceBuild,
  builder: Builder,
  platforms: readonly string[],
  bases: readonly unknown[],
): Promise<string | undefined> {
  const { text, hasUnknownInput } = readDockerfile(build, platforms);
  if (hasUnknownInput || build.localOptions.some((option) => freshOption.test(option))) return undefined;
  const hash = createHash("sha256").update(
    JSON.stringify([text, build.args, build.options, build.secrets.map(({ id }) => id), [platforms, ...bases]]),
  );
  try {
    for (const [name, context] of [["", build.context] as const, ...Object.entries(build.contexts)]) {
      hash.update(JSON.stringify([name, isAbsolute(context) || context]));
      if (/^(service:|docker-image:)/.test(context)) continue;
      if (!isAbsolute(context)) return undefined;
      const rules = ignoreRulesOf(builder, context, name === "" && build);
      await hashContext(hash, context, rules, mentionsGit.test(text) || rules.hasException(mentionsGit));
    }
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).syscall) return undefined;
    throw error;
  }
  return hash.digest("hex");
}

/** A builder reads only the first of its ignore files that exists. @param build false for an additional context */
export function ignoreRulesOf(builder: Builder, context: string, build: ServiceBuild | false): DockerIgnore {
  const isPodman = builder === "podman";
  const dockerfile = build && builder !== "legacy" && dockerfilePath(build);
  const names = isPodman ? [".containerignore", ".dockerignore"] : [".dockerignore"];
  const files = [
    ...(dockerfile ? names.toReversed().map((name) => dockerfile + name) : []),
    ...(build || !isPodman ? names.map((name) => join(context, name)) : []),
  ];
  return new DockerIgnore(
    files.find((file) => existsSync(file)),
    builder !== "buildx",
  );
}

/** @param readsGit false if a repository counts only with its commit and tags, because its files differ between two clones */
async function hashContext(hash: Hash, root: string, rules: DockerIgnore, readsGit: boolean): Promise<void> {
  const hashRevision = (path: string): boolean => {
    const revision = !readsGit && basename(path) === ".git" && revisionOf(join(root, path, ".."));
    if (revision) hash.update(JSON.stringify([path, revision]));
    return Boolean(revision);
  };
  for (const path of rules.includedPaths(root, hashRevision)) {
    const file = join(root, path);
    const stats = lstatSync(file);
    // The group's write permission depends on the umask of the checkout.
    const mode = stats.isSymbolicLink() ? readlinkSync(file) : stats.mode & ~0o020;
    hash.update(JSON.stringify([path, mode, stats.isFile() && stats.size]));
    if (!stats.isFile()) continue;
    if (stats.size < 2 ** 20) hash.update(readFileSync(file));
    else for await (const chunk of createReadStream(file, { highWaterMark: 2 ** 20 })) hash.update(chunk as Buffer);
  }
}

/** Build tools such as Go and setuptools-scm read these from `.git` although the Dockerfile does not mention it. */
function revisionOf(checkout: string): string | undefined {
  const args = ["log", "-1", "--no-show-signature", "--format=%H %D", "--decorate=short", "--decorate-refs=refs/tags"];
  const revision = askGit(checkout, args);
  return revision.ok ? revision.value.replace(/\bgrafted(, )?/, "") : undefined;
}
