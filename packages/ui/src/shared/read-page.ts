import { messages } from "./file-messages.ts";
import { bytes } from "./format.ts";
import type { SandboxFiles } from "./sandbox.ts";

/** The maximum number of bytes that the agent returns in one response. */
export const pageBytes = 65_536;

export interface Page {
  readonly text: string;
  /** The offset of the text. It is greater than the requested one if log rotation has deleted the bytes in between. */
  readonly offset: number;
  readonly next: number;
  /** The time of each line in `text`, if it was requested and the agent records times. */
  readonly times?: readonly (number | null)[] | undefined;
}

/**
 * Reads one page starting at `offset`. The response is text and does not state how many bytes it covers. The request therefore
 * never extends past `size`, the known size of the file. That way the agent returns exactly the requested number of bytes.
 */
export async function readPage(
  files: SandboxFiles,
  path: string,
  offset: number,
  size: number,
  signal: AbortSignal,
  times?: true,
): Promise<Page> {
  const length = Math.min(pageBytes, size - offset);
  const page = await files.read(path, offset, length, signal, times);
  if (page.offset > offset) return { text: "", offset: page.offset, next: page.offset };
  if (page.data === "") return { text: "", offset, next: offset };
  // If the page ends in the middle of a character, leave that character for the next page.
  const whole = page.data.replace(/\uFFFD$/, "");
  const cutBytes = length - new TextEncoder().encode(whole).length;
  const isCut = whole !== "" && whole !== page.data && cutBytes > 0 && cutBytes < 4;
  return { text: isCut ? whole : page.data, offset, next: offset + length - (isCut ? cutBytes : 0), times: page.times };
}

/** Returns the line that a log view shows in place of deleted output. */
export function deletedLine(deletedBytes: number): string {
  return `\n[${messages.deletedByRotation(bytes(deletedBytes))}]\n`;
}
