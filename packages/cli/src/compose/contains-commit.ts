/** Asks Git whether a checkout has the work of a deployed commit, also after a rebase or a squash, and in a shallow clone. */
import type { Revision } from "@mesolite/api";
import { writeErr } from "../terminal/print.ts";
import { type Git, gitIn, linesOf } from "./git.ts";

/** How many commits, and how many entries of the reflog, are searched for a rewritten commit. */
const maxSearched = "--max-count=200";

/** May fetch commits from `origin`, but changes no branch and no file. */
export function containsCommit(directory: string, own: Revision, deployed: Revision): boolean {
  const [git, { commit }] = [gitIn(directory), deployed];
  if (!/^[\da-f]{40,64}$/.test(commit)) return false;
  if (hasWorkOf(git, commit) || isNewestOfBranch(git, own, deployed)) return true;
  const isShallow = git("rev-parse", "--is-shallow-repository") === "true";
  const isMissing = (): boolean => git("cat-file", "-e", commit) === undefined;
  if (!isShallow && !isMissing()) return false;
  const fetch = (...args: readonly string[]): string | undefined =>
    git("fetch", "--no-tags", "--no-write-fetch-head", "--no-recurse-submodules", "--no-auto-gc", ...args);
  if (isShallow && fetch("--unshallow", "origin", ...linesOf(git("rev-list", "--max-parents=0", "HEAD", "--"))) === undefined)
    writeErr("This clone is shallow, and Git cannot fetch its history from origin. Give it access, or make a full clone\n");
  if (isMissing()) fetch("origin", commit);
  return hasWorkOf(git, commit);
}

function hasWorkOf(git: Git, commit: string): boolean {
  const isAncestor = (one: string, other: string): boolean => git("merge-base", "--is-ancestor", one, other) !== undefined;
  // A shallow clone hides the parents of its commit, but the object names them.
  const [header = ""] = git("cat-file", "commit", "HEAD")?.split("\n\n") ?? [];
  if (isAncestor(commit, "HEAD") || linesOf(header).includes(`parent ${commit}`)) return true;
  return !isAncestor("HEAD", commit) && (wasRewrittenHere(git, commit) || wasMerged(git, commit));
}

/** Whether the local branch had the commit, and has since been amended or rebased rather than moved elsewhere. */
function wasRewrittenHere(git: Git, commit: string): boolean {
  const branch = git("symbolic-ref", "--quiet", "HEAD");
  const entries = linesOf(branch && git("log", "--walk-reflogs", maxSearched, "--format=%H %gs", branch, "--"));
  const move = entries.findIndex(
    (line) => !/^\w+ (commit|rebase|pull|merge|cherry-pick|revert|reset: moving to HEAD[~^])/.test(line),
  );
  const tips = entries.slice(0, move < 0 ? undefined : move + 1).map((line) => line.replace(/ .*/, ""));
  return git("rev-list", "--max-count=1", commit, "--not", ...tips, "--") === "";
}

/** Whether a squash or a rebase has brought in the changes of the commit, so that merging it at that point would add nothing. */
function wasMerged(git: Git, commit: string): boolean {
  if (git("diff", "--quiet", "--no-relative", `HEAD...${commit}`, "--") !== undefined) return false;
  return linesOf(git("log", maxSearched, "--no-show-signature", "--format=%H %T", `${commit}..HEAD`, "--")).some((line) => {
    const [candidate = "", tree] = line.split(" ");
    return git("merge-tree", "--write-tree", candidate, commit) === tree;
  });
}

/** The tip of a branch supersedes every commit that was pushed to it, also after a forced push. */
function isNewestOfBranch(git: Git, { commit, branch, repository }: Revision, deployed: Revision): boolean {
  if (!deployed.isPushed || branch === undefined || branch !== deployed.branch || repository !== deployed.repository)
    return false;
  const refs = ["refs/heads", "refs/pull", "refs"].map((prefix) => `${prefix}/${branch}`);
  return linesOf(git("ls-remote", "origin", ...refs)).some((line) => line.startsWith(commit));
}
