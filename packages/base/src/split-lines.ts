/** Splits text that a user wrote into lines, with the line ends of any editor: LF, CRLF or CR. */
export function splitLines(text: string): string[] {
  return text.split(/\r\n?|\n/);
}
