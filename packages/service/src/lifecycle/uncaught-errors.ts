import type { Log } from "@mesolite/runtime";
import { busyWith } from "./current-work.ts";

/** What a person does about a daemon that ended; master, agents and Marathon can all be away while tasks run. */
export const whatNow = "Tasks keep running; start it again";

/**
 * Has an exception that nobody caught, or a promise's rejection, end this program (or this thread) with one sentence as the log's last line:
 * who ended, while doing what, of which error, and what now. The stack stands before it.
 * @param end told the sentence without what now; must not return
 */
export function logUncaughtErrors(program: string, log: Log, end: (sentence: string) => never, next = whatNow): void {
  process.on("uncaughtException", (error: unknown) => {
    const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const sentence = `${program} ended by an exception while ${busyWith()}: ${message.split("\n")[0]}`;
    log.error("an exception that nobody caught", error instanceof Error ? { stack: error.stack } : {});
    log.error(`${sentence}. ${next}`);
    end(sentence);
  });
}
