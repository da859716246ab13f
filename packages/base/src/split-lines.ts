/** Splits user-written text into lines. Accepts LF, CRLF and CR line endings. */
export function splitLines(text: string): string[] {
  return text.split(/\r\n?|\n/);
}
