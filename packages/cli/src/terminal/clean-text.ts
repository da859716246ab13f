import { oneLine } from "@mesolite/base/one-line";

const escape = "\u001b";
/** What a terminal takes for a colour. */
const colour = new RegExp(`${escape}\\[[\\d;]{0,40}m`, "g");
/** Control characters that are neither a line end, a tab nor the beginning of a colour. */
const control = new RegExp(`(?![\\n\\r\\t]|${escape}\\[[\\d;]{0,40}m)\\p{Cc}`, "gu");
const openColour = new RegExp(`(${escape}(\\[[\\d;]{0,40})?)?$`);

/** A message may quote a whole output. */
const longestText = 1_000;

/** One line without colours and without what could move a terminal's cursor or ring its bell. */
export function cleanText(text: string): string {
  return oneLine(text.replace(colour, ""), longestText);
}

/** A log for a terminal: with its lines and colours, and without all else that would change how the terminal works. */
export function terminalText(text: string): string {
  return text.replace(control, "\uFFFD");
}

/** Where a colour begins whose end has not come yet; the text's length when there is none. */
export function openColourAt(text: string): number {
  return text.search(openColour);
}
