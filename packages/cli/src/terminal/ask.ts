// oxlint-disable-next-line no-restricted-imports -- It reads what the user types at a prompt.
import { createInterface } from "node:readline/promises";
import { setImmediate } from "node:timers/promises";

export function isInteractive(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
}

/** Prompts for one line. Returns an empty string after Ctrl-C or Ctrl-D. */
export async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const closed = new Promise<string>((resolve) => terminal.once("close", () => resolve("")));
  const answer = await Promise.race([terminal.question(question).catch(() => ""), closed]);
  terminal.close();
  await setImmediate(); // Node stops reading on the next tick, which would also stop a prompt that had started by then.
  return answer.trim();
}
