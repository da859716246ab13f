import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { inheritedVariables } from "./child-runner.ts";
import type { ProcessSpec } from "./process-spec.ts";

const timeoutMs = 30_000;

/** Publishes the name server of tasks, because the agent may launch a task before the DNS server has started. Never rejects. */
export async function prepareResolver({ command, args, env }: ProcessSpec): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const options = { env: { ...inheritedVariables(), ...env }, timeout: timeoutMs };
  // The DNS server repeats these steps, and logs their failure.
  await promisify(execFile)(command, [...args, "--prepare"], options).catch(() => {});
}
