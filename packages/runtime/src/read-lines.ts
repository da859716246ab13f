/** Splits UTF-8 streams at line feeds. `readline` also splits at CR, U+2028 and U+2029, and JSON leaves the last two unescaped. */
import type { Readable } from "node:stream";
import { StringDecoder } from "node:string_decoder";

/** Returns a function that takes the next chunk, or nothing at the end, and returns the lines that are now complete. */
function lineSplitter(): (chunk?: Buffer | string) => readonly string[] {
  const decoder = new StringDecoder("utf8");
  let rest = "";
  return (chunk) => {
    if (chunk === undefined) return [rest + decoder.end()].filter((line) => line !== "");
    const lines = decoder.write(chunk).split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    return lines;
  };
}

/** Yields the lines without their line feeds. @throws the error of the stream */
export async function* readLines(input: AsyncIterable<Buffer | string>): AsyncGenerator<string, undefined> {
  const split = lineSplitter();
  for await (const chunk of input) for (const line of split(chunk)) yield line;
  yield* split();
}

/** Calls `onLine` for each line before the stream closes. The stream may have other listeners. */
export function onLines(input: Readable, onLine: (line: string) => void): void {
  const split = lineSplitter();
  const take = (chunk?: Buffer | string): void => split(chunk).forEach((line) => onLine(line));
  input.on("data", take).on("end", take);
}
