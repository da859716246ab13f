/** The context that the member daemon maintains on a machine that was set up by `init` or `join`. */
import { resolve } from "node:path";
import * as stored from "@mesolite/client/contexts";
import { type Context, forCommand, isBuiltIn, type StoredContext } from "./context.ts";
import { type ContextFile, freeName, readContextFile, updateContextFile, withContext, withoutContext } from "./context-file.ts";

export { machineDirOf } from "@mesolite/client/contexts";

/** @throws CommandError */
export function readMachineContext(dir: string): Context {
  return forCommand(() => stored.readMachineContext(dir));
}

/** Returns undefined if the directory has no context that this user can read. */
export function findMachineContext(dir: string): Context | undefined {
  return forCommand(() => stored.findMachineContext(dir));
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
