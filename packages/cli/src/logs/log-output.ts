import { StringDecoder } from "node:string_decoder";
import type { Writable } from "node:stream";
import { openColourAt, print, terminalText } from "../terminal/print.ts";

/** A line that has no end is printed in pieces of this size. */
const maxLineChars = 65_536;

export interface LogOutput {
  /** @param label stands before each line; absent when nothing else is printed beside it */
  write(bytes: Uint8Array, label?: string): Promise<void>;
  /** Prints a last line that has no end. */
  end(label?: string): Promise<void>;
}

interface Options {
  readonly to: Writable;
  /** A terminal gets no control characters but colours: a log must not change how it works. */
  readonly isTerminal: boolean;
  readonly isRed: boolean;
}

/** Prints one log: byte for byte, unless it goes to a terminal or its lines stand between those of others. */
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
      // On a terminal the beginning of a colour waits for its end, between other logs every line does.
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
  return label === undefined ? text : text.replace(/^(?=[^])/gm, `${label} | `);
}
