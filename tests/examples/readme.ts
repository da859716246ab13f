import { mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { repository, runProgram } from "../support/program.ts";

/** Returns the `sh` blocks of an example's README. */
export function commandsIn(text: string): readonly string[] {
  return [...text.matchAll(/^```sh\n(.*?)^```/gms)].map(([, block = ""]) => block);
}

/** Downloads the examples' dependencies once per machine, because a test cluster has no internet access. */
export async function download(...examples: readonly string[]): Promise<void> {
  const args = [join(repository, "examples/download.mjs"), ...examples];
  const { status, output } = await runProgram(process.execPath, args, { timeoutMs: 900_000 });
  if (status !== 0) throw new Error(output);
}

/** Returns the mount that gives a simulated machine the downloads of this one. */
export function downloadsOn(machine: string): Readonly<Record<string, string>> {
  const cache = join(homedir(), ".cache/mesolite-examples");
  mkdirSync(cache, { recursive: true });
  return { [`/home/${machine}/.cache/mesolite-examples`]: cache };
}
