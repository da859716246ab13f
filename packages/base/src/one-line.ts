/** The maximum length of untrusted text that is quoted in a message. */
export const maxReasonLength = 500;

/** Matches unless the text is printable ASCII with single spaces between its words, as nearly every cell of a table is. */
const mayNeedCleaning = /[^ -~]|^ | $| {2}/;

/**
 * Sanitizes untrusted text for use in a message. The result is one line without control characters, which could otherwise forge a
 * log line or control a terminal.
 * @param maxLength the maximum number of characters; longer text is truncated with an ellipsis
 */
export function oneLine(text: string, maxLength = maxReasonLength): string {
  if (text.length <= maxLength && !mayNeedCleaning.test(text)) return text;
  // Slice first to limit the work on huge input. Count code points, so that no surrogate pair is split.
  const line = text.slice(0, 4 * maxLength).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\s]+/gu, " ");
  const letters = [...line.trim()];
  return letters.length > maxLength ? `${letters.slice(0, maxLength - 1).join("")}…` : letters.join("");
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
