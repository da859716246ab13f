import { dirname } from "node:path";
import { AppendedFile } from "./appended-file.ts";
import { makeDirectory } from "./make-directory.ts";

const complainEveryMs = 60_000;

/**
 * Appends lines to a file, each written before the call returns: the last line before a crash is the one that matters.
 * @throws when the file can't be opened, unless the disk is full
 */
export function openLogFile(file: string, complain: (line: string) => void, nowMs: () => number): { write(line: string): void } {
  const appended = new AppendedFile(file, { mode: 0o644, nowMs, prepare: () => makeDirectory(dirname(file)) });
  let complainedMs = -Infinity;
  let endsInLine = false; // A full disk may have taken half a line.
  return {
    write: (line) => {
      try {
        const text = endsInLine ? `\n${line}` : line;
        endsInLine = true;
        endsInLine = !appended.write(text);
      } catch (error) {
        if (nowMs() - complainedMs < complainEveryMs) return;
        complainedMs = nowMs();
        complain(`cannot write to the log file ${file}: ${error instanceof Error ? error.message : String(error)}\n`);
      }
    },
  };
}
