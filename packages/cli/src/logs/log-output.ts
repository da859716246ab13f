import { StringDecoder } from "node:string_decoder";
import type { Writable } from "node:stream";
import { openColourAt, print, terminalText } from "../terminal/print.ts";

/** An unterminated line is flushed when it exceeds this length. */
export const maxLineChars = 65_536;

export interface LogOutput {
  /** @param label a prefix for each line; undefined if only one task's logs are printed */
  write(bytes: Uint8Array, label?: string): Promise<void>;
  /** Flushes an unterminated last line. */
  end(label?: string): Promise<void>;
}

interface Options {
  readonly to: Writable;
  /** On a terminal, control characters other than colours are replaced, so that a log cannot change the terminal's state. */
  readonly isTerminal: boolean;
  readonly isRed: boolean;
}

/** Prints one log. The bytes are unchanged unless they go to a terminal or are interleaved with other logs. */
export function logOutput({ to, isTerminal, isRed }: Options): LogOutput {
  const decoder = new StringDecoder("utf8");
  let rest = "";
  const show = (text: string): Promise<void> => {
    const shown = isTerminal ? terminalText(text) : text;
    return print(Buffer.from(isRed ? `\x1b[31m${shown}\x1b[39m` : shown), to);
  };
  return {
    write: async (bytes, label) => {
      if (label === undefined && !isTerminal && rest === "") return print(bytes, to);
      const text = rest + decoder.write(Buffer.from(bytes));
      // Buffer an incomplete colour sequence or, if logs are interleaved, an incomplete line.
      const end = label === undefined ? openColourAt(text) : text.lastIndexOf("\n") + 1;
      const until = end === 0 && text.length > maxLineChars ? text.length : end;
      rest = text.slice(until);
      if (until > 0) await show(labelled(text.slice(0, until), label));
    },
    end: async (label) => {
      const text = rest + decoder.end();
      rest = "";
      if (text !== "") await show(`${labelled(text, label)}\n`);
    },
  };
}

function labelled(text: string, label: string | undefined): string {
  // With the flag m, ^ would also match after U+2028.
  return label === undefined ? text : text.replace(/(?<=^|\n|\r(?!\n))(?=[^])/g, `${label} | `);
}
