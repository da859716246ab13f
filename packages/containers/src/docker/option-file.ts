/** Files on the agent that options of `docker run` name: the command line tool reads them, not the engine. */
import { readFileSync, statSync } from "node:fs";
import { isAbsolute } from "node:path";
import { decodeText, err, ok, type Result, splitLines } from "@mesolite/base";

/** Profiles and lists of variables are far smaller. */
const maxBytes = 1024 * 1024;

export function readOptionFile(path: string): Result<string> {
  if (!isAbsolute(path)) return err("expected the absolute path of a file on the agent");
  try {
    const stat = statSync(path);
    if (!stat.isFile()) return err("it is not a file");
    if (stat.size > maxBytes) return err(`the file is larger than ${maxBytes} bytes`);
    return decodeText(readFileSync(path));
  } catch (error) {
    return err((error as Error).message);
  }
}

/** The text of a seccomp profile, in one line. */
export function readProfile(path: string): Result<string> {
  const text = readOptionFile(path);
  if (!text.ok) return text;
  try {
    return ok(JSON.stringify(JSON.parse(text.value)));
  } catch {
    // What JSON.parse says quotes the file, which may be nobody's business.
    return err("the file is not valid JSON");
  }
}

/** The lines of an `--env-file` or `--label-file`, without comments. Its text is never quoted: it may hold secrets. */
export function readPairsFile(path: string): Result<readonly string[]> {
  const text = readOptionFile(path);
  if (!text.ok) return text;
  const lines = splitLines(text.value).map((line) => line.trimStart());
  const bad = lines.findIndex((line) => !line.startsWith("#") && /^(=|[^=]*\s[^=]*(=|$))/.test(line));
  if (bad >= 0) return err(`line ${bad + 1} of the file has an empty name before "=", or a name that contains a space`);
  return ok(lines.filter((line) => line !== "" && !line.startsWith("#")));
}
