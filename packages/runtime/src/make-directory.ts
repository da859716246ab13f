import { mkdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/**
 * Creates a directory and its missing parents. This function avoids Node's `recursive` option, which loops forever if the kernel
 * returns ENOENT although the parent exists. That happens under /proc, for example.
 * @throws the file system error
 */
export function makeDirectory(path: string): void {
  const missing: string[] = [];
  for (let at = resolve(path); !statSync(at, { throwIfNoEntry: false }); at = dirname(at)) missing.push(at);
  for (const directory of missing.toReversed()) {
    try {
      mkdirSync(directory);
    } catch (error) {
      if ((error as { readonly code?: string }).code !== "EEXIST") throw error; // Another process created it first.
    }
  }
  if (!statSync(path).isDirectory()) throw new Error(`${path} is a file`);
}
