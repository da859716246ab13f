/** The context that the member daemon maintains on a machine that was set up by `init` or `join`. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { defaultMachineDir, layoutOf } from "@mesolite/member-server/layout";
import { CommandError } from "../report.ts";
import { type Context, contextProblem, isBuiltIn, type StoredContext } from "./context.ts";
import { type ContextFile, freeName, readContextFile, updateContextFile, withContext, withoutContext } from "./context-file.ts";

/** @param typed the value of `--dir` */
export function machineDirOf(typed?: string): string {
  return resolve(typed ?? (process.env["MESOLITE_DIR"] || defaultMachineDir));
}

/** The directory has no context that this user can read. */
class NoMachineContextError extends CommandError {}

/** @throws CommandError */
export function readMachineContext(dir: string): Context {
  const path = layoutOf(dir).context;
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EACCES")
      throw new NoMachineContextError(`Cannot read ${path}: permission denied. Use sudo, or run "mesolite login URL"`);
    if (code !== undefined)
      throw new NoMachineContextError(
        `${dir} is not the directory of a machine that "mesolite init" or "mesolite join" has set up. Select another cluster with "mesolite context use NAME"`,
      );
  }
  const problem = value === undefined ? "it is not valid JSON" : contextProblem(value);
  if (problem !== undefined) throw new CommandError(`${path} is invalid: ${problem}. Restart the member daemon to rewrite it`);
  return value as Context;
}

/** Returns undefined instead of throwing `NoMachineContextError`. */
export function findMachineContext(dir: string): Context | undefined {
  try {
    return readMachineContext(dir);
  } catch (error) {
    if (error instanceof NoMachineContextError) return undefined;
    throw error;
  }
}

/**
 * Adds a machine's directory to the user's contexts. It becomes the current context, unless the current one already belongs to
 * the same cluster: an agent machine's credentials must not replace an administrator's.
 * @param name the preferred name. A number is appended if another context has it
 * @returns the name of the context
 * @throws CommandError
 */
export function registerMachineContext(dir: string, name: string): string {
  const machineDir = resolve(dir);
  let chosen = name;
  updateContextFile((file) => {
    chosen = nameOfDir(file, machineDir) ?? freeName(name, (each) => isBuiltIn(each) || file.contexts.has(each));
    const currentId = clusterIdOf(file.contexts.get(file.current ?? ""));
    const isSameCluster = currentId !== undefined && currentId === clusterIdOf({ machineDir });
    return { ...withContext(file, chosen, { machineDir }), current: isSameCluster ? file.current : chosen };
  });
  return chosen;
}

/** Removes the context of a machine's directory, if the user has one. @throws CommandError */
export function unregisterMachineContext(dir: string): void {
  const name = nameOfDir(readContextFile(), resolve(dir));
  if (name !== undefined) updateContextFile((file) => withoutContext(file, name));
}

function nameOfDir({ contexts }: ContextFile, machineDir: string): string | undefined {
  return [...contexts].find(([, context]) => "machineDir" in context && context.machineDir === machineDir)?.[0];
}

function clusterIdOf(context: StoredContext | undefined): string | undefined {
  return (context && "machineDir" in context ? findMachineContext(context.machineDir) : context)?.clusterId;
}
