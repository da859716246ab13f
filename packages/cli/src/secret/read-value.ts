import { createReadStream } from "node:fs";
import type { Readable } from "node:stream";
import type { ReadStream } from "node:tty";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";

/**
 * The maximum number of bytes to read. It is higher than Marathon's limit, so that the error for an oversized value comes from
 * Marathon and states the actual limit.
 */
const maxBytes = 2 ** 20;

/** Reads a secret's value from a file, a prompt or a pipe. */
export async function readValue(name: string, file: string | undefined): Promise<Buffer> {
  if (file === undefined && process.stdin.isTTY) return readHidden(`Value of ${name} (input is hidden): `, process.stdin);
  const value = await readAll(file === undefined ? process.stdin : createReadStream(file)).catch((error: Error) => {
    throw new CommandError(`Cannot read ${file ?? "standard input"}: ${error.message}`);
  });
  return withoutBreak(value);
}

async function readAll(input: Readable): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of input as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxBytes) break;
  }
  return Buffer.concat(chunks);
}

/**
 * Removes the trailing line break that `echo` and editors add, because it would make a password invalid. Multi-line values are
 * unchanged.
 */
export function withoutBreak(value: Buffer): Buffer {
  const end = value.indexOf("\n");
  if (end === -1 || end !== value.length - 1) return value;
  return value.subarray(0, value[end - 1] === 0x0d ? end - 1 : end);
}

const [enter, newLine, erase, backspace, interrupt, endOfInput] = ["\r", "\n", "\x7f", "\b", "\x03", "\x04"];

export async function readHidden(
  prompt: string,
  terminal: ReadStream,
  cancelled = "Cancelled. The secret was not set.",
): Promise<Buffer> {
  terminal.setRawMode(true);
  writeErr(prompt);
  terminal.setEncoding("utf8");
  let typed: string[] = [];
  try {
    for await (const text of terminal as AsyncIterable<string>) {
      for (const letter of text) {
        if (letter === interrupt) throw new CommandError(cancelled, 130);
        if (letter === enter || letter === newLine || letter === endOfInput) return Buffer.from(typed.join(""));
        if (letter === erase || letter === backspace) typed = typed.slice(0, -1);
        else typed.push(letter);
      }
    }
    return Buffer.from(typed.join(""));
  } finally {
    terminal.setRawMode(false);
    writeErr("\n");
  }
}
