/** Reads `.dockerignore` for builds and uploads. `test/docker-ignore.docker.test.ts` compares the result with what the engines receive. */
import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

interface Rule {
  readonly isException: boolean;
  readonly glob: string;
  readonly pattern: RegExp;
}

export interface IgnoreMatch {
  readonly isExcluded: boolean;
  /** Whether each rule has matched the path or a directory above it. */
  readonly matched: readonly boolean[];
}

export class DockerIgnore {
  readonly #rules: readonly Rule[];
  readonly #isOld: boolean;

  /**
   * @param file undefined if there is none
   * @param isOld whether the builder may have an older matcher than buildx. A path that these disagree on is then included.
   * @throws SyntaxError for an invalid pattern, and for one that an older matcher may read in another way
   */
  constructor(file: string | undefined, isOld = false) {
    const lines = file === undefined ? [] : new TextDecoder().decode(readFileSync(file)).split("\n");
    this.#rules = lines.filter((line) => !line.startsWith("#") && line.trim() !== "").map((line) => ruleOf(line.trim()));
    this.#isOld = isOld;
    if (isOld && this.#rules.some(({ glob }) => /[(){}|+^]|[^/]\*\*|\*\*[^/]/.test(glob.replaceAll("[^", "["))))
      throw new SyntaxError("a pattern is ambiguous");
  }

  /** @param parent the result for the path's directory. Without it, no rule applies because of a directory above the path */
  match(path: string, parent?: IgnoreMatch): IgnoreMatch {
    let isExcluded = false;
    const matched = this.#rules.map(({ isException, pattern }, i) => {
      // Docker skips a rule that cannot change the result for a directory, and then does not apply it to the content either.
      const isTried = isException === isExcluded || (isException && this.#isOld);
      const isMatch = parent?.matched[i] === true || (isTried && pattern.test(path));
      if (isMatch) isExcluded = !isException;
      return isMatch;
    });
    return { isExcluded, matched };
  }

  /** Whether an exception may bring back something in an excluded directory. */
  mayIncludeBelow(directory: string, { matched }: IgnoreMatch): boolean {
    return this.#rules.slice(matched.lastIndexOf(true)).some(({ isException, glob }) => {
      const prefix = glob.replace(/[*?[\]\\].*/s, "");
      return isException && (prefix.startsWith(`${directory}/`) || (prefix !== glob && `${directory}/`.startsWith(prefix)));
    });
  }

  /** Lists each directory after its content, in a fixed order. @param isSkipped leaves out an included path with its content */
  *includedPaths(root: string, isSkipped?: (path: string) => boolean, directory = "", parent?: IgnoreMatch): Generator<string> {
    const entries = readdirSync(join(root, directory), { withFileTypes: true });
    for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const path = directory + entry.name;
      const match = this.match(path, parent);
      if (match.isExcluded ? !this.mayIncludeBelow(path, match) : isSkipped?.(path)) continue;
      if (entry.isDirectory()) yield* this.includedPaths(root, isSkipped, `${path}/`, match);
      if (!match.isExcluded) yield path;
    }
  }

  hasException(pattern: RegExp): boolean {
    return this.#rules.some(({ isException, glob }) => isException && pattern.test(glob));
  }
}

const wildcards: Readonly<Record<string, string>> = { "*": "[^/]*", "?": "[^/]" };

function ruleOf(line: string): Rule {
  const glob = posix.normalize(line.replace(/^!\s*/, "")).replace(/^\/|\/$/g, "");
  // Docker compares `**TEXT` with the end of the path, so there the wildcard also matches a part of a name.
  const isSuffix = /^\*\*[^/*?[\]\\][^*?[\]\\]*$/.test(glob);
  const source = glob.replace(/\*\*\/?|\[(\\.|[^\]])*\]|\\.|[^\w/]/gsu, (token, _, at: number) => {
    if (token.startsWith("**")) return isSuffix || at + token.length === glob.length ? ".*" : "(.*/)?";
    if (token.startsWith("[")) return token.replace(/\\(.)/gsu, (__, character: string) => literal(character));
    return wildcards[token] ?? literal(token.replace(/^\\(?=.)/s, ""));
  });
  try {
    return { isException: line.startsWith("!"), glob, pattern: new RegExp(`^${source}$`, "su") };
  } catch {
    throw new SyntaxError(`the pattern ${line} is invalid`);
  }
}

function literal(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`;
}
