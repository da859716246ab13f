import type { ScriptRunner } from "../process/script-runner.ts";
import { systemPath } from "../process/system-program.ts";

/** The timeout for creating a FIFO or setting a terminal's size. */
const timeoutMs = 10_000;

/**
 * Runs a small program as the agent's own user.
 * @throws if it fails
 */
export async function runAsAgent(runner: ScriptRunner, argv: readonly [string, ...string[]]): Promise<void> {
  const [file] = argv;
  const tool = { command: { kind: "exec", file, argv }, environment: { PATH: systemPath() }, cwd: "/" } as const;
  const outcome = await runner.runTool(tool, AbortSignal.timeout(timeoutMs));
  if (outcome.kind === "aborted") throw new Error(`${file} timed out`);
  if (outcome.status !== 0) throw new Error(outcome.output.trim() || `${file} failed with exit status ${outcome.status}`);
}
