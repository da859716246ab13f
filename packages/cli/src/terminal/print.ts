/**
 * All output of the commands goes through this module. Text may contain names and messages from any user of the cluster, so its
 * control characters are escaped. Byte arrays, which hold file contents or process output, are written unchanged.
 */
import { once } from "node:events";
import { escapeControls, oneLine } from "@mesolite/base/one-line";

/** The terminal on which a status line is visible. */
let statusTerminal: NodeJS.WritableStream | undefined;

/** Shows a line that the next output of any kind erases. @param line must be clean, and shorter than the terminal's width */
export function showStatusLine(line: string, terminal: NodeJS.WritableStream): void {
  terminal.write(`\r${line}\u001b[K`);
  statusTerminal = terminal;
}

export function eraseStatusLine(): void {
  statusTerminal?.write("\r\u001b[K");
  statusTerminal = undefined;
}

/** Writes, and waits while the stream's buffer is full, because a log may not fit in memory. */
export async function print(content: string | Uint8Array, to: NodeJS.WritableStream = process.stdout): Promise<void> {
  eraseStatusLine();
  if (to.write(typeof content === "string" ? escapeControls(content) : content)) return;
  await once(to, "drain").catch(() => {}); // `surviveOutputErrors` reports the error.
}

/** Writes a short text to stdout. */
export function writeOut(text: string, ...written: [] | [(error?: Error | null) => void]): void {
  eraseStatusLine();
  process.stdout.write(escapeControls(text), ...written);
}

/** Writes a short text to stderr. */
export function writeErr(text: string): void {
  eraseStatusLine();
  process.stderr.write(escapeControls(text));
}

/**
 * Keeps the program running if its output fails, so that a change is completed and a daemon survives its terminal. The failed text
 * is lost. A closed pipe is not an error, because its reader has what it wanted.
 */
export function surviveOutputErrors(): void {
  // Remove the listener limit, because the output of many logs may be waiting for the same stream to drain.
  for (const stream of [process.stdout, process.stderr])
    stream.setMaxListeners(0).off("error", onOutputError).on("error", onOutputError);
}

let hasOutputFailed = false;

function onOutputError({ code, message }: NodeJS.ErrnoException): void {
  if (code === "EPIPE" || hasOutputFailed) return;
  hasOutputFailed = true;
  process.exitCode ||= 1;
  process.stderr.write(`Cannot write the output: ${message}\n`);
}

/** For a command that changes nothing and may print without end: exits when the output fails, as in `mesolite logs /web | head`. */
export function exitOnBrokenPipe(streams: readonly NodeJS.WriteStream[] = [process.stdout, process.stderr]): void {
  surviveOutputErrors();
  for (const stream of streams) stream.on("error", () => process.exit());
}

const escape = "\u001b";
/** Matches an ANSI colour sequence. */
const colour = new RegExp(`${escape}\\[[\\d;]{0,40}m`, "g");
/** Matches control characters other than line breaks, tabs and the start of a colour sequence. */
const control = new RegExp(`(?![\\n\\r\\t]|${escape}\\[[\\d;]{0,40}m)\\p{Cc}`, "gu");
const openColour = new RegExp(`(${escape}(\\[[\\d;]{0,40})?)?$`);

/** The maximum length of a message. The limit is needed because a message may quote a task's entire output. */
const maxTextLength = 1_000;

/** Converts text to one line without colours or control characters. */
export function cleanText(text: string): string {
  return oneLine(text.replace(colour, ""), maxTextLength);
}

/** Prepares a log for a terminal. Keeps line breaks, tabs and colours, and replaces all other control characters. */
export function terminalText(text: string): string {
  return text.replace(control, "\uFFFD");
}

/** Returns the offset of an incomplete colour sequence at the end of the text, or the text's length if there is none. */
export function openColourAt(text: string): number {
  return text.search(openColour);
}
