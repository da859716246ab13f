/**
 * All output of the commands goes through this file. Text may contain names and messages from any user of the cluster, so its control
 * characters are escaped. Bytes, which are the content of a file or the output of a process, are written unchanged.
 */
import { once } from "node:events";
import type { Writable } from "node:stream";
import { escapeControls, oneLine } from "@mesolite/base/one-line";

/** Writes, and waits while the reader's buffer is full: a log may be larger than the memory. */
export async function print(content: string | Uint8Array, to: Writable = process.stdout): Promise<void> {
  if (!to.write(typeof content === "string" ? escapeControls(content) : content)) await once(to, "drain");
}

/** Writes a short text to stdout. */
export function writeOut(text: string, ...written: [] | [() => void]): void {
  process.stdout.write(escapeControls(text), ...written);
}

/** Writes a short text to stderr. */
export function writeErr(text: string): void {
  process.stderr.write(escapeControls(text));
}

/** Ends the program quietly when nobody reads on, as `mesolite logs /web | head` does. Another fault of the output is told. */
export function endWithReader(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.setMaxListeners(0); // Many logs may wait for one reader.
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") process.stderr.write(`Cannot write the output: ${error.message}\n`);
      process.exit(error.code === "EPIPE" ? 0 : 1);
    });
  }
}

const escape = "\u001b";
/** What a terminal takes for a colour. */
const colour = new RegExp(`${escape}\\[[\\d;]{0,40}m`, "g");
/** Control characters that are neither a line end, a tab nor the beginning of a colour. */
const control = new RegExp(`(?![\\n\\r\\t]|${escape}\\[[\\d;]{0,40}m)\\p{Cc}`, "gu");
const openColour = new RegExp(`(${escape}(\\[[\\d;]{0,40})?)?$`);

/** A message may quote a whole output. */
const longestText = 1_000;

/** One line without colours and without what could move a terminal's cursor or ring its bell. */
export function cleanText(text: string): string {
  return oneLine(text.replace(colour, ""), longestText);
}

/** A log for a terminal: with its lines and colours, and without all else that would change how the terminal works. */
export function terminalText(text: string): string {
  return text.replace(control, "\uFFFD");
}

/** Where a colour begins whose end has not come yet; the text's length when there is none. */
export function openColourAt(text: string): number {
  return text.search(openColour);
}
