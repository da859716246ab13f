import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repository, runProgram } from "../support/program.ts";

/** Returns the `sh` blocks of an example's README. */
export function commandsOf(example: string): readonly string[] {
  const text = readFileSync(join(repository, "examples", example, "README.md"), "utf8");
  return [...text.matchAll(/^```sh\n(.*?)^```/gms)].map(([, block = ""]) => block);
}

/** Downloads the examples' dependencies once per machine, because a test cluster has no internet access. */
export async function download(...examples: readonly string[]): Promise<void> {
  const args = [join(repository, "examples/download.mjs"), ...examples];
  const { status, output } = await runProgram(process.execPath, args, { timeoutMs: 900_000 });
  if (status !== 0) throw new Error(output);
}
