/** Control characters other than tab and line feed, and the characters that reverse the direction of text. */
const unsafe = /(?![\t\n])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Makes text safe to print on a terminal. Each control character becomes its JSON escape, such as `\u001b`, so the reader can see it and
 * JSON text keeps its value. CRLF becomes LF.
 */
export function escapeControls(text: string): string {
  return text.replaceAll("\r\n", "\n").replace(unsafe, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
