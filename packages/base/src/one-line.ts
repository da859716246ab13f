/** As much of a stranger's text as goes into a message of ours. */
export const longestReason = 500;

/**
 * A stranger's text as part of a message: one line without control characters, which could fake another line or command a terminal.
 * @param most characters that are kept; a longer text ends with an ellipsis
 */
export function oneLine(text: string, most = longestReason): string {
  // No more is looked at than could be kept; whole characters, where a string has halves of some.
  const line = text.slice(0, 4 * most).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\s]+/gu, " ");
  const letters = [...line.trim()];
  return letters.length > most ? `${letters.slice(0, most - 1).join("")}…` : letters.join("");
}

/** Control characters other than tab and line feed, and the characters that reverse the direction of text. */
const unsafe = /(?![\t\n])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Makes text safe to print on a terminal. Each control character becomes its JSON escape, such as `\u001b`, so the reader can see it and
 * JSON text keeps its value. CRLF becomes LF.
 */
export function escapeControls(text: string): string {
  return text.replaceAll("\r\n", "\n").replace(unsafe, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
