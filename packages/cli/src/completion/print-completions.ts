import { report } from "../report.ts";
import { print, surviveOutputErrors } from "../terminal/print.ts";
import { complete, completionText } from "./complete.ts";

/** Limits the whole search, because finding a leader or Marathon's master has a longer timeout than a request for names. */
const deadlineMs = 5_000;

/** Runs `mesolite __complete WORD...`, which the completion scripts call. */
export function printCompletions(words: readonly string[]): Promise<void> {
  surviveOutputErrors();
  setTimeout(() => process.exit(1), deadlineMs).unref();
  return report(async () => print(completionText(await complete(words))));
}
