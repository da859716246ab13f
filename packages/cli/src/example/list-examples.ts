import { readFileSync } from "node:fs";
import { join } from "node:path";

export interface Example {
  readonly name: string;
  readonly description: string;
}

/**
 * Reads the table of examples in `examples/README.md`.
 * @param root the directory of the package
 */
export function listExamples(root: string): readonly Example[] {
  const index = readFileSync(join(root, "examples/README.md"), "utf8");
  const rows = index.matchAll(/^\| \[([\w-]+)\]\(\1\/README\.md\) \| (.*?) \|/gm);
  return [...rows].map(([, name = "", description = ""]) => ({ name, description: description.replaceAll("`", "") }));
}
