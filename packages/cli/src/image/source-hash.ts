/**
 * Hashes the inputs of a build. An engine with an empty cache produces a new image from the same source, so without this hash,
 * every CI job and every colleague would restart the services.
 */
import { createHash, type Hash } from "node:crypto";
import { createReadStream, existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { isAbsolute, join, posix, resolve } from "node:path";
import type { ServiceBuild } from "@mesolite/compose";

/** Returns undefined for an inline or remote Dockerfile. */
export function dockerfilePath({ context, dockerfile, inline }: ServiceBuild): string | undefined {
  if (inline !== undefined || !isAbsolute(context)) return undefined;
  const paths = (dockerfile ? [dockerfile] : ["Dockerfile", "dockerfile", "Containerfile"]).map((name) => resolve(context, name));
  return paths.find((path) => existsSync(path)) ?? paths[0];
}

function dockerfileText(build: ServiceBuild): string {
  const path = dockerfilePath(build);
  return path === undefined ? (build.inline ?? "") : readFileSync(path, "utf8");
}

/** Returns the images that a build starts or copies from. */
export function baseImagesOf(build: ServiceBuild): readonly string[] {
  const text = dockerfileText(build)
    .replace(/^\s*#.*/gm, "")
    .replace(/\\\r?\n/g, " ");
  const all = (pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, value = ""]) => value);
  const defaults = [...text.matchAll(/^\s*ARG\s+(\w+)=["']?([^\s"']*)/gim)].map(([, name, value]) => [name, value] as const);
  const args = new Map([...defaults.toReversed(), ...Object.entries(build.args)]);
  const stages = new Set(["scratch", ...all(/^\s*FROM\s.*\sAS\s+(\S+)/gim), ...Object.keys(build.contexts)]);
  const used = [...all(/^\s*FROM\s+(?:--\S+\s+)*(\S+)/gim), ...all(/[-,=]from=([^\s,]+)/g)]
    .map((name) => name.replace(/\$\{?(\w+)(?::?-([^}]*)(?=\}))?\}?/g, (_, key: string, other = "") => args.get(key) || other))
    .filter((name) => !stages.has(name) && !/^\d*$/.test(name));
  const ofContexts = Object.values(build.contexts).flatMap((context) => /^docker-image:\/\/(.*)/.exec(context)?.[1] ?? []);
  return [...new Set([...used, ...ofContexts])];
}

/**
 * The hash does not depend on the project's directory, on file times or on owners.
 * @param others the further inputs, such as the platforms
 * @returns undefined if a part of the source is remote or unreadable, so that only the engine can tell whether it has changed
 */
export async function sourceHash(build: ServiceBuild, others: unknown): Promise<string | undefined> {
  const text = dockerfileText(build);
  const hash = createHash("sha256").update(
    JSON.stringify([text, build.args, build.options, build.secrets.map(({ id }) => id), others]),
  );
  // The content of .git differs between two clones of one commit.
  const usesGit = /\.git\b|\bgit\s+(-C|describe|rev-parse|rev-list|log|show)\b/.test(text);
  try {
    for (const [name, context] of [["", build.context] as const, ...Object.entries(build.contexts)]) {
      hash.update(JSON.stringify([name, isAbsolute(context) || context]));
      if (/^(service:|docker-image:)/.test(context)) continue;
      if (!isAbsolute(context)) return undefined;
      const rules = ignoreRules(context, name === "" ? dockerfilePath(build) : undefined);
      await hashDirectory(hash, context, "", usesGit ? rules : [...rules, ruleOf("**/.git")]);
    }
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).syscall) return undefined;
    throw error;
  }
  return hash.digest("hex");
}

interface Rule {
  readonly isException: boolean;
  /** Matches a path and everything below it. */
  readonly pattern: RegExp;
  /** The text before the first wildcard. */
  readonly prefix: string;
}

function ignoreRules(context: string, dockerfile: string | undefined): readonly Rule[] {
  const own = dockerfile === undefined ? [] : [`${dockerfile}.dockerignore`];
  const path = [...own, join(context, ".dockerignore"), join(context, ".containerignore")].find((one) => existsSync(one));
  const lines = path === undefined ? [] : readFileSync(path, "utf8").split("\n");
  return lines.filter((line) => !line.startsWith("#") && line.trim() !== "").map((line) => ruleOf(line.trim()));
}

const wildcards: Readonly<Record<string, string>> = { "**/": "(.*/)?", "*": "[^/]*", "?": "[^/]" };

function ruleOf(line: string): Rule {
  const glob = posix.normalize(line.replace(/^!\s*/, "")).replace(/^\/|\/$/g, "");
  const source = glob.replace(/\*\*\/?|\[[^\]]*\]|\\.|[^\w/]/g, (token, at: number) => {
    if (token === "**") return at + 2 === glob.length ? ".*" : "(.*/)?";
    return wildcards[token] ?? (token.startsWith("[") ? token : token.slice(-1).replace(/\W/, "\\$&"));
  });
  return { isException: line.startsWith("!"), pattern: new RegExp(`^${source}(/|$)`), prefix: glob.replace(/[*?[\\].*/, "") };
}

async function hashDirectory(hash: Hash, root: string, directory: string, rules: readonly Rule[]): Promise<void> {
  for (const name of readdirSync(join(root, directory)).sort()) {
    const path = directory + name;
    const file = join(root, path);
    const last = rules.findLastIndex(({ pattern }) => pattern.test(path));
    const isIgnored = rules[last]?.isException === false;
    const mayMatchBelow = ({ isException, prefix }: Rule): boolean =>
      isException && (prefix.startsWith(path) || path.startsWith(prefix));
    if (isIgnored && !rules.slice(last).some(mayMatchBelow)) continue;
    const stats = lstatSync(file);
    if (stats.isDirectory()) await hashDirectory(hash, root, `${path}/`, rules);
    if (isIgnored) continue;
    // The group's write permission depends on the umask of the checkout.
    const mode = stats.isSymbolicLink() ? readlinkSync(file) : stats.mode & ~0o020;
    hash.update(JSON.stringify([path, mode, stats.isFile() && stats.size]));
    if (!stats.isFile()) continue;
    if (stats.size < 2 ** 20) hash.update(readFileSync(file));
    else for await (const chunk of createReadStream(file, { highWaterMark: 2 ** 20 })) hash.update(chunk as Buffer);
  }
}
