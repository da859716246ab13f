import { appendFileSync, closeSync, existsSync, openSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { bytesOf, localNode, packTree, type TarEntry, writeTar } from "@mesolite/net/archive";
import ignore, { type Ignore } from "ignore";
import { CommandError } from "../report.ts";

/** Later files take precedence, so `!data/` in the last one uploads what Git ignores. */
const ignoreFiles = [".dockerignore", ".gitignore", ".mesoliteignore"];
/** The logs of a task have the last two names. */
const alwaysIgnored = [".git", "/stdout", "/stderr"];

export interface Packed {
  readonly files: number;
  readonly bytes: number;
  /** The paths that ignore files have excluded. */
  readonly ignored: readonly string[];
}

/** Writes the content of a directory to a tar archive. @throws CommandError */
export async function packDirectory(directory: string, archive: string): Promise<Packed> {
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory())
    throw new CommandError(`--upload ${directory}: no such directory on this computer. For a single file, use --fetch`);
  const rules = ignore({ ignoreCase: false, allowRelativePaths: true });
  const never = ignore({ ignoreCase: false, allowRelativePaths: true }).add(alwaysIgnored);
  addRules(rules, directory, "");
  const ignored: string[] = [];
  const isExcluded = (raw: string, isDirectory: boolean): boolean => {
    const path = bytesOf(raw).toString().slice(2) + (isDirectory ? "/" : "");
    if (never.ignores(path) || resolve(directory, path) === archive) return true;
    const isIgnored = rules.ignores(path);
    if (isIgnored) ignored.push(path);
    else if (isDirectory) addRules(rules, directory, path);
    return isIgnored;
  };
  const errors: string[] = [];
  let [files, bytes] = [0, 0];
  function* entries(): Generator<TarEntry> {
    const top = localNode(realpathSync.native(directory, "latin1"));
    for (const entry of packTree(top, ".", (message, isError) => isError && errors.push(message), isExcluded)) {
      if (entry.type === "file") [files, bytes] = [files + 1, bytes + entry.size];
      // The sandbox keeps its own mode.
      if (entry.path !== ".") yield { ...entry, path: entry.path.slice(2) };
    }
  }
  const fd = openSync(archive, "wx", 0o600);
  try {
    for await (const chunk of writeTar(entries())) appendFileSync(fd, chunk);
  } finally {
    closeSync(fd);
  }
  if (errors.length > 0)
    throw new CommandError(`--upload ${directory}: ${errors[0]}. To leave it out, list it in .mesoliteignore`);
  return { files, bytes, ignored };
}

/** Adds the ignore files of a subdirectory, rewritten so that they are relative to the top. */
function addRules(rules: Ignore, top: string, prefix: string): void {
  const escaped = prefix.replace(/[*?[\]\\]/g, "\\$&");
  for (const name of ignoreFiles.filter((one) => existsSync(join(top, prefix, one)))) {
    const isDocker = name === ".dockerignore";
    if (isDocker && prefix !== "") continue;
    const lines = readFileSync(join(top, prefix, name), "utf8")
      .replace(/^\uFEFF/, "")
      .split(/\r?\n/);
    for (const line of lines.filter((one) => one.trim() !== "" && !one.startsWith("#"))) {
      const pattern = line.replace(/^!/, "");
      const isAnchored = isDocker || /\/./.test(pattern.trimEnd());
      rules.add(`${pattern === line ? "" : "!"}/${escaped}${isAnchored ? "" : "**/"}${pattern.replace(/^\.?\//, "")}`);
    }
  }
}
