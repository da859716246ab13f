import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { realpathSync, statSync } from "node:fs";
import { hostname } from "node:os";
import type { ProjectOrigin } from "@mesolite/api";

/** Adds 4 KB to a request. */
const maxHistory = 100;

/**
 * Returns IDs by which Marathon recognizes a directory after it was renamed, checked out again, or cloned by a colleague. They are
 * hashes, because Marathon needs neither local paths nor the address of the repository.
 */
export function identifyCheckout(directory: string): Pick<ProjectOrigin, "checkout" | "repository" | "revision" | "history"> {
  const stats = statSync(directory, { bigint: true, throwIfNoEntry: false });
  if (!stats) return { checkout: [] };
  const git = (...args: readonly string[]): string | undefined => {
    const { status, stdout } = spawnSync("git", args, { cwd: directory, encoding: "utf8", timeout: 10_000 });
    return status === 0 ? stdout.trim() : undefined;
  };
  // The SSH and HTTPS addresses of a repository differ in their scheme, user, port and separator.
  const remote = git("config", "--local", "--get", "remote.origin.url")
    ?.replace(/^(\w+:\/\/)?([^@/]*@)?([^:/]*)(:\d+\/|:\/?|\/)/, "$3/")
    .replace(/(\.git)?\/*$/, "")
    .toLowerCase();
  // File systems reuse inode numbers, so one identifies a directory only together with its creation time.
  const inode = stats.birthtimeNs > 0n ? [idOf(stats.ino, stats.birthtimeNs)] : [];
  return {
    revision: revisionOf(
      git("--no-optional-locks", "status", "--porcelain=v2", "--branch", "--no-ahead-behind", "--", ".") ?? "",
    ),
    history: git("rev-list", `--max-count=${maxHistory}`, "HEAD", "--")?.split("\n"),
    checkout: [idOf(hostname(), realpathSync(directory)), ...inode],
    repository: remote === undefined ? undefined : idOf(remote, git("rev-parse", "--show-prefix") ?? ""),
  };
}

/** CI systems check out a commit without its branch, and name that in a variable. */
function revisionOf(status: string): ProjectOrigin["revision"] {
  const commit = /^# branch\.oid ([\da-f]+)$/m.exec(status)?.[1];
  const { GITHUB_HEAD_REF, GITHUB_REF_NAME, CI_COMMIT_REF_NAME } = process.env;
  const branch = [
    /^# branch\.head (?!\(detached\))(.+)$/m.exec(status)?.[1],
    GITHUB_HEAD_REF,
    GITHUB_REF_NAME,
    CI_COMMIT_REF_NAME,
  ].find(Boolean);
  return commit === undefined ? undefined : { commit, branch: branch?.slice(0, 200), hasChanges: /^[^#]/m.test(status) };
}

function idOf(...parts: readonly (string | bigint)[]): string {
  return hash("sha256", parts.join("\n")).slice(0, 16);
}
