/** The style of a piece of text: terminal colour codes (0 to 15), bold and faint. */
export interface TextStyle {
  readonly colour?: number | undefined;
  readonly background?: number | undefined;
  readonly isBold?: boolean;
  readonly isFaint?: boolean;
}

export interface Piece {
  readonly text: string;
  readonly style: TextStyle;
}

export const plain: TextStyle = {};

// Matches escape sequences: ESC [ … letter, ESC ] … terminated by BEL or ESC \, and some short forms. The log view only
// interprets colours.
// oxlint-disable-next-line no-control-regex -- escape sequences start with control characters
const sequence = /\u001b(?:\[([0-9;:?]*)([@-~])|\][^\u0007\u001b]*(?:\u0007|\u001b\\)|[@-Z\\^_=>]|[()][0-9A-Za-z])/g;

/**
 * Splits a line into uniformly styled pieces, as a terminal would display it.
 * @param before the style at the end of the previous line, because colours carry over line breaks
 */
export function terminalPieces(
  line: string,
  before: TextStyle,
): { readonly pieces: readonly Piece[]; readonly after: TextStyle } {
  const text = overwritten(line);
  if (!text.includes("\u001b")) return { pieces: [{ text, style: before }], after: before };
  const pieces: Piece[] = [];
  let style = before;
  let from = 0;
  for (const found of text.matchAll(sequence)) {
    if (found.index > from) pieces.push({ text: text.slice(from, found.index), style });
    from = found.index + found[0].length;
    if (found[2] === "m") style = styleAfter(found[1] ?? "", style);
  }
  if (from < text.length) pieces.push({ text: text.slice(from), style });
  return { pieces, after: style };
}

/** A progress bar rewrites its line with carriage returns, so only the last state is kept. */
function overwritten(line: string): string {
  const text = line.endsWith("\r") ? line.slice(0, -1) : line;
  return text.slice(text.lastIndexOf("\r") + 1);
}

function styleAfter(codes: string, before: TextStyle): TextStyle {
  let style = before;
  const numbers = codes.split(/[;:]/).map(Number);
  for (let i = 0; i < numbers.length; i++) {
    const code = numbers[i] ?? 0;
    if (code === 0) style = plain;
    else if (code === 1) style = { ...style, isBold: true };
    else if (code === 2) style = { ...style, isFaint: true };
    else if (code === 22) style = { ...style, isBold: false, isFaint: false };
    else if (code >= 30 && code <= 37) style = { ...style, colour: code - 30 };
    else if (code === 39) style = { ...style, colour: undefined };
    else if (code >= 40 && code <= 47) style = { ...style, background: code - 40 };
    else if (code === 49) style = { ...style, background: undefined };
    else if (code >= 90 && code <= 97) style = { ...style, colour: code - 82 };
    else if (code >= 100 && code <= 107) style = { ...style, background: code - 92 };
    else if (code === 38 || code === 48) {
      // These codes are followed by a 256-colour index or an RGB triple. Map it to the nearest of the 16 basic colours, which is
      // good enough for a log.
      const isOf256 = numbers[i + 1] === 5;
      const colour = isOf256 ? nearest256(numbers[i + 2] ?? 7) : nearestRgb(numbers.slice(i + 2, i + 5));
      style = code === 38 ? { ...style, colour } : { ...style, background: colour };
      i += isOf256 ? 2 : 4;
    }
  }
  return style;
}

function nearest256(index: number): number {
  if (index < 16) return index;
  if (index >= 232) return index < 244 ? 8 : 7;
  const cube = index - 16;
  return nearestRgb([Math.floor(cube / 36), Math.floor(cube / 6) % 6, cube % 6].map((part) => part * 51));
}

function nearestRgb([red = 0, green = 0, blue = 0]: readonly number[]): number {
  const max = Math.max(red, green, blue);
  if (max < 60) return 8;
  const isOn = (part: number): number => Number(part > max * 0.6);
  return isOn(red) + 2 * isOn(green) + 4 * isOn(blue) + (max > 200 ? 8 : 0);
}
