/** Gives the Compose reader the environment of the command, its env files, and access to other files. */
import { closeSync, openSync, readFileSync, readSync, realpathSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { err, errorMessage, ok, type Result } from "@mesolite/base";
import type { ComposeInput } from "@mesolite/compose";
import { CommandError } from "../report.ts";
import { gitIn } from "./git.ts";
import type { ProjectOptions } from "./project-options.ts";

/** The largest env file, secret, included or extended file that is read. */
const maxFileBytes = 4 * 2 ** 20;
const tooLarge = `it is larger than ${maxFileBytes / 2 ** 20} MiB`;

type Sources = Pick<ComposeInput, "environment" | "envFiles" | "readFile" | "isCommitted">;

/** A command converts its project several times, but a pipe such as `--env-file <(sops -d live.env)` can be read only once. */
const ofCommands = new WeakMap<ProjectOptions, Sources>();

/** @throws CommandError if an env file cannot be read */
export function variableSourcesOf(options: ProjectOptions): Sources {
  const known = ofCommands.get(options);
  if (known) return known;
  const envFiles = (options.envFile ?? process.env["COMPOSE_ENV_FILES"]?.split(",") ?? []).filter((file) => file !== "");
  const origin = options.envFile ? "--env-file" : "COMPOSE_ENV_FILES";
  const contents = new Map(envFiles.map((file) => [file, ok(readEnvFile(file, origin))]));
  const committed = new Map<string, boolean>();
  const sources: Sources = {
    environment: process.env,
    envFiles,
    readFile: (path) => contents.get(path) ?? readFile(path),
    isCommitted: (path) => committed.get(path) ?? committed.set(path, isCommitted(path)).get(path)!,
  };
  ofCommands.set(options, sources);
  return sources;
}

/** Git tags a tracked file with H, and lists it again if it was modified. A link counts as the file that it points to. */
function isCommitted(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return false;
  const file = realpathSync(path);
  const args = ["--literal-pathspecs", "ls-files", "-v", "--cached", "--modified", "--", basename(file)];
  return /^H .*$/.test(gitIn(dirname(file))(...args) ?? "");
}

function readEnvFile(path: string, origin: string): Uint8Array {
  const buffer = Buffer.alloc(maxFileBytes + 1);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, "r");
    for (let length = 0; length < buffer.length;) {
      const count = readSync(descriptor, buffer, length, buffer.length - length, null);
      if (count === 0) return buffer.subarray(0, length);
      length += count;
    }
  } catch (error) {
    throw new CommandError(`${origin}: cannot read ${path}: ${errorMessage(error)}`);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
  throw new CommandError(`${origin}: cannot read ${path}: ${tooLarge}`);
}

/** Returns undefined if the file does not exist. */
export function readFile(path: string): Result<Uint8Array> | undefined {
  if (path === "/dev/null") return ok(new Uint8Array());
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    // A directory named .env is usually a Python virtual environment.
    if (!stats || (stats.isDirectory() && basename(path) === ".env")) return undefined;
    if (!stats.isFile()) return err("it is not a regular file");
    return stats.size > maxFileBytes ? err(tooLarge) : ok(readFileSync(path));
  } catch (error) {
    return err(errorMessage(error));
  }
}
