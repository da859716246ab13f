/** Finds system programs, which distributions install in different directories. A task's PATH is never used for this. */
import { accessSync, constants, statSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { defaultPath } from "@mesolite/base";

/**
 * Returns the standard directories followed by the agent's PATH. Relative entries are omitted, because scripts run in sandboxes.
 */
export function systemPath(agentPath = process.env["PATH"] ?? ""): string {
  return [...new Set([...defaultPath.split(":"), ...agentPath.split(":").filter((directory) => isAbsolute(directory))])].join(
    ":",
  );
}

/** Returns the absolute path of a program, or undefined if it is not installed. */
export function findProgram(name: string, path = systemPath()): string | undefined {
  return path
    .split(":")
    .map((directory) => join(directory, name))
    .find(isExecutable);
}

const found = new Map<string, string>();

/**
 * Returns the absolute path of a program. If it is not installed, returns the usual path, so that running it fails with a message
 * that names it.
 */
export function systemProgram(name: string): string {
  const path = found.get(name) ?? findProgram(name);
  if (path === undefined) return `/usr/bin/${name}`;
  found.set(name, path);
  return path;
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
