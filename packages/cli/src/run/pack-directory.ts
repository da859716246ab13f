import { appendFileSync, closeSync, existsSync, openSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { errorMessage, type Result } from "@mesolite/base";
import { bytesOf, localNode, packTree, type TarEntry, writeTar } from "@mesolite/net/archive";
import ignore, { type Ignore } from "ignore";
import { DockerIgnore, type IgnoreMatch } from "../image/docker-ignore.ts";
import { CommandError } from "../report.ts";
import { ignoredByGit, type IsIgnored } from "./git-files.ts";

/** The logs of a task have the last two names. */
const alwaysIgnored = /(^|\/)\.git$|^std(out|err)$/;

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
  const problem = (text: string): CommandError => new CommandError(`--upload ${directory}: ${text}`);
  const filter = new UploadFilter(realpathSync.native(directory), problem);
  const pathOf = (raw: string): string => bytesOf(raw).toString().slice(2);
  const isExcluded = (raw: string, isDirectory: boolean): boolean =>
    alwaysIgnored.test(pathOf(raw)) || resolve(directory, pathOf(raw)) === archive || filter.excludes(pathOf(raw), isDirectory);
  const errors: string[] = [];
  let [files, bytes] = [0, 0];
  function* entries(): Generator<TarEntry> {
    const top = localNode(realpathSync.native(directory, "latin1"));
    let parents: TarEntry[] = [];
    for (const entry of packTree(top, ".", (message, isError) => isError && errors.push(message), isExcluded)) {
      if (entry.type === "file") [files, bytes] = [files + 1, bytes + entry.size];
      // The sandbox keeps its own mode.
      if (entry.path === ".") continue;
      parents = [...parents.filter(({ path }) => entry.path.startsWith(`${path}/`)), entry];
      if (filter.isOnlySearched(pathOf(entry.path))) continue;
      for (const one of parents.splice(0)) yield { ...one, path: one.path.slice(2) };
    }
  }
  const fd = openSync(archive, "wx", 0o600);
  try {
    for await (const chunk of writeTar(entries())) appendFileSync(fd, chunk);
  } finally {
    closeSync(fd);
  }
  if (filter.failure) throw filter.failure;
  if (errors.length > 0) throw problem(`${errors[0]}. To leave it out, list it in .mesoliteignore`);
  if (files === 0 && filter.ignored.length > 0)
    throw problem('all its files are ignored. To upload them, put the line "!*" into a file .mesoliteignore there');
  return { files, bytes, ignored: filter.ignored };
}

/** The rules for the entries of one directory. */
interface Rules {
  /** The `.mesoliteignore` files, which take precedence, so `!data/` uploads what Git or Docker ignores. */
  readonly own: Ignore;
  readonly docker: IgnoreMatch | undefined;
  /** Undefined outside a checkout, until there is a `.gitignore`. */
  readonly git: { readonly top: string; readonly ignores: IsIgnored } | undefined;
}

class UploadFilter {
  readonly ignored: string[] = [];
  /** `packTree` would report an exception as an unreadable file. */
  failure: CommandError | undefined;
  readonly #root: string;
  readonly #problem: (text: string) => CommandError;
  readonly #docker: DockerIgnore;
  /** By the directory's path, with a slash at the end. */
  readonly #rules = new Map<string, Rules>();
  #gitOfRoot: Rules["git"];

  /** @throws CommandError */
  constructor(root: string, problem: (text: string) => CommandError) {
    this.#root = root;
    this.#problem = problem;
    const file = join(root, ".dockerignore");
    try {
      this.#docker = new DockerIgnore(existsSync(file) ? file : undefined);
    } catch (error) {
      throw problem(`.dockerignore: ${errorMessage(error)}`);
    }
    let top = root;
    while (!existsSync(join(top, ".git")) && top !== dirname(top)) top = dirname(top);
    const git = top !== root && existsSync(join(top, ".git")) ? this.#askGit(top, "") : undefined;
    this.#enter("", { own: ignore(ignoreOptions), docker: undefined, git });
  }

  /** Call this for a directory before its entries. */
  excludes(name: string, isDirectory: boolean): boolean {
    const parent = this.#rules.get(name.replace(/[^/]+$/, ""));
    if (!parent || this.failure) return true;
    const path = isDirectory ? `${name}/` : name;
    const { ignored, unignored } = parent.own.test(path);
    const docker = this.#docker.match(name, parent.docker);
    const byDocker = docker.isExcluded && !(isDirectory && this.#docker.mayIncludeBelow(name, docker));
    const isExcluded = ignored || (!unignored && (byDocker || parent.git?.ignores(path) === true));
    if (isExcluded) this.ignored.push(path);
    else if (isDirectory)
      this.#enter(path, {
        own: parent.own,
        docker: unignored && docker.isExcluded ? undefined : docker,
        git: unignored && parent.git ? this.#askGit(parent.git.top, path) : parent.git,
      });
    return isExcluded;
  }

  /** Whether this is an excluded directory, which is uploaded only if an exception brings back something in it. */
  isOnlySearched(name: string): boolean {
    return this.#rules.get(`${name}/`)?.docker?.isExcluded === true;
  }

  #enter(path: string, { own, docker, git }: Rules): void {
    const directory = resolve(this.#root, path);
    const has = (name: string): boolean => existsSync(join(directory, name));
    if (has(".git")) git = this.#askGit(directory, path);
    else if (!git && has(".gitignore")) git = this.#gitOfRoot ??= this.#askGit(this.#root, "");
    if (has(".mesoliteignore"))
      own = ignore(ignoreOptions)
        .add(own)
        .add(ownRules(join(directory, ".mesoliteignore"), path));
    this.#rules.set(path, { own, docker, git });
  }

  /** Git runs when its answer is first needed. */
  #askGit(top: string, directory: string): Rules["git"] {
    let answer: Result<IsIgnored> | undefined;
    const ignores = (path: string): boolean => {
      answer ??= ignoredByGit(top, resolve(this.#root, directory));
      if (answer.ok) return answer.value(path.slice(directory.length));
      this.failure = this.#problem(`cannot find out which files Git ignores: ${answer.error}`);
      return true;
    };
    return { top, ignores };
  }
}

const ignoreOptions = { ignoreCase: false, allowRelativePaths: true };

/** Returns the rules of a file in a subdirectory, rewritten so that they are relative to the top. */
function ownRules(file: string, directory: string): readonly string[] {
  const escaped = directory.replace(/[*?[\]\\]/g, "\\$&");
  const lines = new TextDecoder().decode(readFileSync(file)).split(/\r?\n/);
  return lines
    .filter((line) => line.trim() !== "" && !line.startsWith("#"))
    .map((line) => {
      const pattern = line.replace(/^!/, "");
      const isAnchored = /\/./.test(pattern.trimEnd());
      return `${pattern === line ? "" : "!"}/${escaped}${isAnchored ? "" : "**/"}${pattern.replace(/^\.?\//, "")}`;
    });
}
