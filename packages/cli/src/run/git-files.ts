/** Asks Git which files of a directory belong to its checkout. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, sep } from "node:path";
import { ok, type Result } from "@mesolite/base";
import { askGit } from "../ask-git.ts";

/** Takes a path below the directory. A directory's ends with a slash. */
export type IsIgnored = (path: string) => boolean;

/**
 * The rules apply to the content of `directory` even if Git ignores the directory itself, because the user has named it.
 * @param top the top of the checkout. If Git cannot open a repository there, it still reads the `.gitignore` files below.
 */
export function ignoredByGit(top: string, directory: string): Result<IsIgnored> {
  const names = relative(top, directory).split(sep).filter(Boolean);
  const ofCheckout = list(top, names, []);
  if (ofCheckout.ok) return ofCheckout;
  const empty = mkdtempSync(join(tmpdir(), "mesolite-"));
  try {
    const created = askGit(empty, ["init", "--bare", "--template="]);
    return created.ok ? list(top, names, [`--git-dir=${empty}`, "--work-tree=."]) : created;
  } finally {
    rmSync(empty, { recursive: true, force: true });
  }
}

function list(top: string, names: readonly string[], options: readonly string[]): Result<IsIgnored> {
  const escaped = names.map((name) => name.replace(/[*?[\\]/g, "\\$&"));
  const exceptions = escaped.map((_, i) => `--exclude=!/${escaped.slice(0, i + 1).join("/")}/`);
  const prefix = names.map((name) => `${name}/`).join("");
  const common = [...options, "--literal-pathspecs", "ls-files", "-z", "--others", "--exclude-standard", ...exceptions];
  const [kept, ignored] = [["--cached"], ["--ignored", "--directory"]].map((more) =>
    askGit(top, [...common, ...more, "--", prefix || "."]),
  ) as [Result<string>, Result<string>];
  if (!kept.ok) return kept;
  if (!ignored.ok) return ignored;
  // Git for macOS reports composed characters, whatever the disk has.
  const [keptPaths, ignoredPaths] = [kept, ignored].map(({ value }) => new Set(value.normalize().split("\0"))) as [
    Set<string>,
    Set<string>,
  ];
  // Git also lists a directory that no rule matches if all its files are ignored, and then it lists these too.
  const searched = new Set([...ignoredPaths].map((path) => path.replace(/[^/]+\/?$/, "")));
  return ok((path) => {
    const full = (prefix + path).normalize();
    return path.endsWith("/") ? ignoredPaths.has(full) && !searched.has(full) : !keptPaths.has(full);
  });
}
