import { hash } from "node:crypto";
import { realpathSync, statSync } from "node:fs";
import { hostname } from "node:os";
import type { ProjectOrigin } from "@mesolite/api";
import { type Git, gitIn, linesOf } from "./git.ts";

/** Adds 4 KB to a request. */
const maxHistory = 100;

/**
 * Returns the state of a project's checkout, and IDs by which Marathon recognizes its directory after it was renamed, checked out
 * again, or cloned by a colleague. The IDs are hashes, because Marathon needs no local paths.
 * @param files the Compose files
 */
export function identifyCheckout(
  directory: string,
  files: readonly string[],
): Pick<ProjectOrigin, "checkout" | "repository" | "revision" | "history"> {
  const stats = statSync(directory, { bigint: true, throwIfNoEntry: false });
  if (!stats) return { checkout: [] };
  const git = gitIn(directory);
  // The SSH and HTTPS addresses of a repository differ in their scheme, user, port and separator.
  const remote = git("config", "--local", "--get", "remote.origin.url")
    ?.replace(/^(\w+:\/\/)?(.*@)?([^:/]*)(:\d+\/|:\/?|\/)/, "$3/")
    .replace(/(\.git)?\/*(\?.*)?$/, "")
    .toLowerCase();
  // File systems reuse inode numbers, so one identifies a directory only together with its creation time.
  const inode = stats.birthtimeNs > 0n ? [idOf(stats.ino, stats.birthtimeNs)] : [];
  const [commit, ...history] = linesOf(git("rev-list", `--max-count=${maxHistory}`, "HEAD", "--"));
  return {
    revision: commit === undefined ? undefined : revisionOf(git, commit, remote, files),
    history,
    checkout: [idOf(hostname(), realpathSync(directory)), ...inode],
    repository: remote === undefined ? undefined : idOf(remote, git("rev-parse", "--show-prefix") ?? ""),
  };
}

function revisionOf(git: Git, commit: string, remote: string | undefined, files: readonly string[]): ProjectOrigin["revision"] {
  const named = git("branch", "--show-current") || undefined;
  const ofJob = named === undefined ? branchOfJob(commit) : undefined;
  const branch = named ?? ofJob ?? branchWith(git, "--points-at") ?? branchWith(git, "--contains");
  return {
    commit,
    branch: branch?.slice(0, 200),
    // A build context can be outside the project's directory, and Git does not report a Compose file that it ignores.
    hasChanges:
      git("status", "--porcelain", "--untracked-files=normal", "--ignore-submodules=none") !== "" ||
      git("--literal-pathspecs", "ls-files", "--error-unmatch", "--", ...files) === undefined,
    isPushed: ofJob !== undefined || git("merge-base", "--is-ancestor", "HEAD", `refs/remotes/origin/${branch}`) !== undefined,
    repository: remote?.slice(0, 1000),
  };
}

/**
 * CI systems check out a commit without its branch, and name that in a variable. A pull request counts as a branch of its own, such
 * as `7/merge`, because it can come from a fork's `main`.
 */
function branchOfJob(commit: string): string | undefined {
  const { env } = process;
  if (env["GITHUB_SHA"] === commit && env["GITHUB_REF_TYPE"] !== "tag") return env["GITHUB_REF_NAME"] || undefined;
  if (env["CI_COMMIT_SHA"] === commit) return env["CI_MERGE_REQUEST_REF_PATH"]?.replace("refs/", "") || env["CI_COMMIT_BRANCH"];
  return undefined;
}

/** Returns the only branch that has the commit, or of several, the default branch. */
function branchWith(git: Git, filter: "--points-at" | "--contains"): string | undefined {
  const refs = linesOf(git("for-each-ref", `${filter}=HEAD`, "--format=%(refname)", "refs/remotes/origin", "refs/heads"));
  const names = new Set(refs.map((ref) => ref.replace(/^refs\/(heads|remotes\/origin)\//, "")));
  if (names.has("HEAD")) return git("symbolic-ref", "refs/remotes/origin/HEAD")?.replace("refs/remotes/origin/", "");
  return names.size === 1 ? [...names][0] : undefined;
}

function idOf(...parts: readonly (string | bigint)[]): string {
  return hash("sha256", parts.join("\n")).slice(0, 16);
}
