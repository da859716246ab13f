import { type TextStyle, type Piece, plain, terminalPieces } from "./terminal-text.ts";

/** Lines are rendered in blocks of this size, so that only the last block changes when a log grows. */
const blockLines = 200;
/** The maximum number of blocks in the view. Older lines are dropped, but are still included in the download. */
const maxBlocks = 100;

export interface Block {
  /** The number of the block's first line, counted from the first line that was read. */
  readonly from: number;
  readonly lines: readonly (readonly Piece[])[];
}

/** The lines of a growing log. It is immutable, and unchanged blocks keep their identity. */
export interface LogText {
  readonly blocks: readonly Block[];
  /** The incomplete line after the last line break. */
  readonly rest: string;
  readonly style: TextStyle;
}

export const noText: LogText = { blocks: [], rest: "", style: plain };

/**
 * The maximum line length. Longer lines are truncated, because a file without line breaks would otherwise become one line of
 * several megabytes.
 */
export const maxLineChars = 20_000;

export function appendText(log: LogText, text: string, maxChars = maxLineChars): LogText {
  const lines = (log.rest + text).split("\n");
  const rest = lines.pop() ?? "";
  if (rest.length > maxLineChars) lines.push(rest);
  const blocks = [...log.blocks];
  let { style } = log;
  for (let i = 0; i < lines.length;) {
    const last = blocks.at(-1);
    const isFull = last === undefined || last.lines.length >= blockLines;
    const capacity = isFull ? blockLines : blockLines - last.lines.length;
    const added = lines.slice(i, i + capacity).map((line) => {
      const { pieces, after } = terminalPieces(line.slice(0, maxChars), style);
      style = after;
      return pieces;
    });
    i += capacity;
    if (isFull) blocks.push({ from: last ? last.from + last.lines.length : 0, lines: added });
    else blocks[blocks.length - 1] = { from: last.from, lines: [...last.lines, ...added] };
  }
  return { blocks: blocks.slice(-maxBlocks), rest: rest.length > maxLineChars ? "" : rest, style };
}

export function lineText(pieces: readonly Piece[]): string {
  return pieces.length === 1 ? (pieces[0]?.text ?? "") : pieces.map(({ text }) => text).join("");
}

/** Returns the numbers of the lines that contain the text, ignoring case. */
export function linesWith({ blocks }: LogText, wanted: string): readonly number[] {
  const needle = wanted.toLowerCase();
  if (needle === "") return [];
  const found: number[] = [];
  for (const { from, lines } of blocks)
    for (const [i, line] of lines.entries()) if (lineText(line).toLowerCase().includes(needle)) found.push(from + i);
  return found;
}
